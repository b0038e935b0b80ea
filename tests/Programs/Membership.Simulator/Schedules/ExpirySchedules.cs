using Membership.Queries;
using Membership.Simulator.Actors;
using Membership.Simulator.Rules;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Lifetimes that are longer than a random run.</summary>
internal static class ExpirySchedules
{
    public static IEnumerable<Schedule> All => [new("an invite ends after 30 days on all replicas", ExpireInviteAsync)];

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

        // A new leader takes the time from its clock at once. The former one is down meanwhile. An operator confirms the leap.
        async Task RequireInvitesAsync(TimeSpan later, int count)
        {
            var leader = await stage.AgreeAsync(stage.Voters);
            leader.Crash();
            foreach (var machine in stage.Voters) machine.ClockError = later;
            await stage.ServeAsync([.. stage.Voters.Except([leader])]);
            leader.Start();
            await stage.ServeAsync(stage.Voters);
            await client.ChangeAsync(new CorrectClusterTime { Confirms = true });
            await stage.ServeAsync(stage.Voters);
            foreach (var state in stage.Voters.Select(machine => machine.Life!.Replica.State))
            {
                rules.Check(state);
                Require(new Viewer(state, Actor.Admin()).ListInvites(network).Answer!.Items.Length == count, $"each replica has {count} invites");
            }
        }
    }
}
