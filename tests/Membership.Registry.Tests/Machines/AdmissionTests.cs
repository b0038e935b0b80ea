using Membership.Client;
using Membership.Queries;
using Membership.Web;

namespace Membership.Registry.Tests.Machines;

/// <summary>What a machine gets when it is admitted: its name, its person, an approval and the host's enrolment steps.</summary>
public sealed class AdmissionTests
{
    private const string Zone = "zone";

    private static readonly NewJoinKey Approval = new() { RequiresApproval = true, Label = "laptops" };

    private static MachineRouteOptions WithSteps =>
        new() { AddEnrolmentSteps = (change, node, _) => change.SetValue(node, Zone, $"{change.AdmittedBy!.Label}") };

    [Fact]
    public async Task A_rename_outlasts_later_claims_and_a_departure_frees_the_name()
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var network = await world.AddNetworkAsync("red");
        await world.EnrolAsync(0, network, "web", Approval);
        var first = await world.EnrolAsync(1, network, "Web.example.com");
        var second = await world.EnrolAsync(2, network, "web");
        Assert.Equal([null, "web", $"web-{second}"], (await world.MembersAsync(network)).Select(member => member.Name));

        (await world.Admin.RenameMemberAsync(network, second, "db")).Require();
        await world.EnrolAsync(2, network, "other");
        await world.SeeAsync(2, state => state.StoredHostName == "other");
        (await world.Admin.KickMemberAsync(network, first)).Require();
        await world.EnrolAsync(3, network, "web");

        Assert.Equal([null, "db", "web"], (await world.MembersAsync(network)).Select(member => member.Name));
    }

    [Fact]
    public async Task A_machine_without_a_join_key_gets_a_name_and_returns_after_each_sign_in()
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var network = await world.AddNetworkAsync("red");
        await SignInAsync();
        await world.RunAsync(0, joinKey: null, "laptop");
        await world.SeeAsync(0, state => state.Networks is [{ MemberName: "laptop" }]);

        await world[0].LeaveAsync();
        await SignInAsync();

        await world.SeeAsync(0, state => state is { Status: MachineStatus.Member, Networks: [{ MemberName: "laptop", Address: not null }] });

        async Task SignInAsync()
        {
            var change = new Transaction();
            (await world.Admin.RunTransactionAsync(change.SetMember(network, change.RegisterNewNode(InventoryWorld.KeyOf(0)), Role.Member))).Require();
        }
    }

    [Fact]
    public async Task An_approver_sees_who_is_waiting_and_an_approval_lifts_no_suspension()
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var network = await world.AddNetworkAsync("red");
        var node = await world.EnrolAsync(0, network);
        (await world.Admin.KickMemberAsync(network, node)).Require();
        await world.RunAsync(0, await world.CreateKeyAsync(network, Approval), "<b>stolen</b>");
        Assert.Equal(node, (await world.SeeAsync(0, state => state.Status is MachineStatus.AwaitingApproval)).Node);

        var waiting = Assert.Single(await world.MembersAsync(network));
        Assert.Equal((MemberStatus.Waiting, "<b>stolen</b>", "laptops"), (waiting.Status, waiting.ClaimedName, waiting.AdmittedBy!.Label));
        Assert.Equal(world[0].PublicKey.Fingerprint, waiting.PublicKey!.Value.Fingerprint);
        Assert.NotNull(waiting.EarlierRemoval);

        (await world.Admin.SetMemberSuspendedAsync(network, node, suspended: true)).Require();
        Assert.Equal(Code.Suspended, (await world.Admin.ApproveMemberAsync(network, node)).Code);
    }

    [Fact]
    public async Task Offboarding_finds_a_machine_by_its_keys_external_id_and_a_stopped_one_by_its_last_renewal()
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var network = await world.AddNetworkAsync("red");
        var node = await world.EnrolAsync(0, network, terms: new() { ExternalId = "ada" });

        await world.RunAsync(0, joinKey: null);
        var seen = (await Wait.ForAsync(() => world.Admin.GetNodeAsync(node), found => found.Require().LastSeen is not null, "a renewal")).Require();

        Assert.Equal([node], await SelectAsync(new("ada")));
        Assert.Equal([node], await SelectAsync(NodeSelection.All with { NotSeenSince = seen.LastSeen!.Value.AddHours(1) }));
        Assert.Empty(await SelectAsync(NodeSelection.All with { NotSeenSince = seen.LastSeen }));
        Assert.Empty(await SelectAsync(NodeSelection.All with { LeaseOverdue = true }));

        ValueTask<List<NodeId>> SelectAsync(NodeSelection selection) => world.Admin.EnumerateNodesAsync(selection).Select(one => one.Node).ToListAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_steps_run_once_even_if_the_machine_drops_its_join_key(bool needsApproval)
    {
        await using var world = await new InventoryWorld(WithSteps, WithSteps, WithSteps).StartAsync();
        var network = await world.AddNetworkAsync("red");
        var joinKey = await world.CreateKeyAsync(network, Approval with { RequiresApproval = needsApproval, Uses = 5 });
        await world.RunAsync(0, joinKey, host: 1);
        var node = (await world.SeeAsync(0, state => state.IsCurrent)).Node!.Value;

        await world.RunAsync(0, joinKey: null, host: 2);
        (await world.Admin.ApproveMemberAsync(network, node)).Require();
        await world.SeeAsync(0, state => state.Networks is [{ Address: not null }]);
        Assert.Equal("laptops", await ZoneOfAsync(world, node));

        (await world.Admin.SetValueAsync(node, Zone, "moved")).Require();
        await world.RestartAsync();
        await world.RunAsync(0, joinKey);
        await world.RunAsync(1, joinKey);
        await world.SeeAsync(0, state => state is { IsCurrent: true, Enrolment: not null });
        await world.SeeAsync(1, state => state.IsCurrent);
        Assert.Equal("moved", await ZoneOfAsync(world, node));
    }

    [Fact]
    public async Task The_steps_run_for_a_machine_that_was_waiting_at_the_upgrade_and_for_no_other()
    {
        await using var world = await new InventoryWorld(WithSteps).StartAsync(InventoryWorld.FormerFleet);
        await world.EnrolAsync(1, new(1));
        await world.RunAsync(5, joinKey: null);
        var waiting = Assert.Single(await world.MembersAsync(new(3))).Node;

        (await world.Admin.ApproveMemberAsync(new NetworkId(3), waiting)).Require();

        await world.SeeAsync(5, state => state.Status is MachineStatus.Member);
        Assert.NotNull(await ZoneOfAsync(world, waiting));
        Assert.Null(await ZoneOfAsync(world, world[1].Current.Node!.Value));
    }

    [Fact]
    public async Task A_member_whose_steps_are_rejected_has_no_address_and_no_peers_and_the_log_says_why()
    {
        var host = new MachineRouteOptions { AddEnrolmentSteps = (change, _, _) => change.RenameNetwork(new NetworkId(999), "missing") };
        await using var world = await new InventoryWorld(host).StartAsync();
        var network = await world.AddNetworkAsync("red");
        var node = await world.EnrolAsync(0, network, terms: Approval);

        (await world.Admin.ApproveMemberAsync(network, node)).Require();

        await Wait.UntilAsync(() => world.Log.Text.Contains("network_not_found", StringComparison.Ordinal), "the warning");
        var member = Assert.Single(await world.MembersAsync(network));
        Assert.Equal((MemberStatus.Enrolling, null), (member.Status, member.IpAddress));
        Assert.Equal(MachineStatus.AwaitingApproval, world[0].Current.Status);
    }

    private static async Task<string?> ZoneOfAsync(InventoryWorld world, NodeId node) =>
        await world.Admin.GetValueAsync(node, Zone) is { IsDone: true } found ? $"{found.Require().Content}" : null;
}
