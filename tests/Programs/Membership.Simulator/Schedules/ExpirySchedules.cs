using Membership.Queries;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Lifetimes that are longer than a random run.</summary>
internal static class ExpirySchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("an invite ends after 30 days on all replicas", ExpireInviteAsync),
        new("a subscriber's table loses a held member when the hold is released", ReleaseHeldMemberAsync),
    ];

    private static async Task ExpireInviteAsync(Stage stage)
    {
        var (rules, client, keys) = (new GuestRules(stage.Cluster, new(stage.Cluster)), new Actors.Client(stage.Cluster, number: 1, new()), new Keys());
        await stage.FoundAsync(3);
        var (host, guest) = ((await client.ChangeAsync(new RegisterNode(keys.Next()))).Node, (await client.ChangeAsync(new RegisterNode(keys.Next()))).Node);
        var creation = new CreateNetwork { Creator = host, Name = GuestRules.NetworkName, JoinRule = JoinRule.Invite, Enterprise = true };
        var network = (await client.ChangeAsync(creation)).Network;
        await client.ChangeAsync(new InviteToNetwork(network, host, guest));

        await RequireInvitesAsync(TimeSpan.FromDays(30) - TimeSpan.FromMinutes(1), count: 1);
        await RequireInvitesAsync(TimeSpan.FromDays(30), count: 0);

        // An operator confirms the clock jump.
        async Task RequireInvitesAsync(TimeSpan later, int count)
        {
            await JumpAsync(stage, later);
            await client.ChangeAsync(new CorrectClusterTime { Confirms = true });
            await stage.ServeAsync(stage.Voters);
            foreach (var state in stage.Voters.Select(machine => machine.Life!.Replica.State))
            {
                rules.Check(state);
                Require(new Viewer(state, Actor.Admin()).ListInvites(network).Answer!.Items.Length == count, $"each replica has {count} invites");
            }
        }
    }

    private static async Task ReleaseHeldMemberAsync(Stage stage)
    {
        var (record, client, keys) = (new EventRecord(stage.Cluster), new Actors.Client(stage.Cluster, number: 1, new()), new Keys());
        var subscribers = new Subscribers(stage.Cluster, record, new(stage.Cluster, record));
        stage.Cluster.Starting += life => stage.Cluster.RunBeside(() => subscribers.RunAsync(life));
        await stage.FoundAsync(3);
        await stage.UntilAsync(() => subscribers.Handled > 0, "the subscription begins");
        var host = (await client.ChangeAsync(new RegisterNode(keys.Next()))).Node;
        var guest = (await client.ChangeAsync(new RegisterNode(keys.Next()))).Node;
        var network = (await client.ChangeAsync(new CreateNetwork { Creator = host, Name = "held", JoinRule = JoinRule.Open, Enterprise = false })).Network;
        await client.ChangeAsync(new JoinNetwork(guest, network));
        await client.ChangeAsync(new SetMemberExpiry(network, guest, TimeSpan.FromHours(1)));
        await CompareAsync(isHeld: false, members: 2);

        await JumpAsync(stage, TimeSpan.FromHours(2));
        await CompareAsync(isHeld: true, members: 1);

        await client.ChangeAsync(new CorrectClusterTime { Confirms = true });
        await stage.ServeAsync(stage.Voters);
        await CompareAsync(isHeld: false, members: 1);

        async Task CompareAsync(bool isHeld, int members)
        {
            var state = await client.ReadAsync();
            await stage.UntilAsync(() => subscribers.Handled >= record.PositionOf(state.Revision + 1), "the subscriber catches up");
            Require(state.HoldsRecords == isHeld, "only the clock jump causes a hold");
            Require(new Viewer(state, Actor.Admin()).ListNodes(network).Answer!.Items.Length == members, $"the network has {members} members");
            subscribers.Table.Require(state);
        }
    }

    // A new leader takes the time from its clock at once. The former one is down meanwhile.
    private static async Task JumpAsync(Stage stage, TimeSpan later)
    {
        var leader = await stage.AgreeAsync(stage.Voters);
        leader.Crash();
        foreach (var machine in stage.Voters) machine.ClockError = later;
        await stage.ServeAsync([.. stage.Voters.Except([leader])]);
        leader.Start();
        await stage.ServeAsync(stage.Voters);
    }
}
