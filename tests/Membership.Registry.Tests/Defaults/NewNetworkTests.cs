using System.Text;
using Membership.Client;
using Membership.Replication;
using Membership.Testing;

namespace Membership.Registry.Tests.Defaults;

/// <summary>A new network is closed, and the registry owns it unless the caller names a creator.</summary>
public sealed class NewNetworkTests
{
    private static readonly NetworkId First = new(1);

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task A_call_a_transaction_and_a_plan_create_a_closed_network_of_the_registry(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var (admin, machine) = (entries[entry], await entries.Cluster.AddNodeAsync());
        (await admin.CreateNetworkAsync(new() { Name = "call" })).Require();
        (await admin.RunTransactionAsync(Creating(new() { Name = "step" }))).Require();
        await (await admin.PlanAsync([new("plan")])).ApplyAsync();

        foreach (var name in new[] { "call", "step", "plan" })
        {
            var network = (await admin.FindNetworkAsync(name))!;
            Assert.Equal((JoinRule.Invite, true, true), (network.JoinRule, network.Enterprise, network.IsOwnedByRegistry));
            Assert.Equal(Code.InviteOnly, (await machine.Client.JoinNetworkAsync(machine, network.Network)).Code);
            var key = (await admin.CreateJoinKeyAsync(network.Network, new())).Require().Key;
            (await machine.Client.JoinWithKeyAsync(machine, key)).Require();
            Assert.Equal(Role.Member, (await admin.GetMemberRoleAsync(network.Network, machine)).Require().Role);
        }
    }

    [Theory]
    [MemberData(nameof(EntryPoints.Remote), MemberType = typeof(EntryPoints))]
    public async Task A_request_must_state_a_join_rule_that_uses_its_token(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        (string Members, string Field)[] requests =
        [
            (""" "enterprise":true """, "join_rule"),
            (""" "join_rule":null """, "join_rule"),
            (""" "join_rule":"invite","enterprise":true,"token":"sesame" """, "token"),
            (""" "join_rule":"approval","enterprise":true,"token":"sesame" """, "token"),
        ];

        foreach (var (members, field) in requests)
        {
            Assert.Equal($"invalid_argument {field}", await entries.AskAsync(entry, "create_network", $""" "name":"ops",{members}"""));
            var steps = $$""" "steps":[{"type":"create_network","name":"ops",{{members}}}] """;
            Assert.Matches($"^invalid_argument .*{field}$", await entries.AskAsync(entry, "run_transaction", steps));
        }

        Assert.NotEqual("ok", await entries.AskAsync(entry, "create_network", """ "name":"ops","join_rule":"" """));
        Assert.Null(await entries[entry].FindNetworkAsync("ops"));
    }

    [Fact]
    public async Task Pilot_clients_get_an_open_network_without_a_join_rule()
    {
        await using var entries = await EntryPoints.StartAsync(new() { ConfigureRegistry = options => options.BePilotCompatible() });
        var members = $""" "name":"ops","node_id":{await entries.Cluster.AddNodeAsync()} """;

        Assert.Equal("invalid_argument join_rule", await entries.AskAsync(EntryPoint.Http, "create_network", members));
        Assert.Equal("ok", await entries.AskAsync(EntryPoint.Tcp, "create_network", members));
        await AssertGoDefaultsAsync(entries.Cluster);
    }

    [Fact]
    public async Task The_handler_with_the_Go_name_creates_an_open_network_without_a_join_rule()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var owner = await cluster.AddNodeAsync();
        var request = $$"""{"type":"create_network","name":"ops","node_id":{{owner}},"admin_token":"{{MembershipTestCluster.AdminToken}}"}""";

        var response = await cluster.Leader.Handlers.HandleCreateNetwork(Encoding.UTF8.GetBytes(request), RequestSource.InProcess);

        Assert.Contains("create_network_ok", Encoding.UTF8.GetString(response.Content.Span), StringComparison.Ordinal);
        await AssertGoDefaultsAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task Only_a_registry_admin_hands_a_network_to_the_registry_and_back(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var (admin, owner) = (entries[entry], await entries.Cluster.AddNodeAsync());
        var asOwner = admin.As(ClientIdentity.Node(owner, owner.Key));
        (await admin.CreateNetworkAsync(new() { Creator = owner, Name = "ops" })).Require();

        Assert.Equal(Code.AdminRequired, (await asOwner.TransferOwnershipToRegistryAsync(First)).Code);
        Assert.Equal(new(First, owner, NodeId.Nobody), (await admin.TransferOwnershipToRegistryAsync(First)).Require());
        Assert.False((await asOwner.TransferOwnershipAsync(First, owner)).IsDone);
        Assert.Equal(new(First, NodeId.Nobody, owner), (await admin.TransferOwnershipAsync(First, owner)).Require());
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task Kicks_and_expiry_follow_the_old_rules_while_state_version_13_is_held(EntryPoint entry)
    {
        await using var entries = await HoldVersion13Async();
        var admin = entries[entry];
        var (owner, kicked, heir) = (await entries.Cluster.AddNodeAsync(), await entries.Cluster.AddNodeAsync(), await entries.Cluster.AddNodeAsync());
        (await admin.CreateNetworkAsync(new() { Creator = owner, Name = "ops" })).Require();
        var key = (await admin.CreateJoinKeyAsync(First, new())).Require().Key;
        (await admin.RunTransactionAsync(new Transaction().JoinWithKey(kicked, key).SetMember(First, heir, Role.Member))).Require();

        (await admin.KickMemberAsync(First, kicked)).Require();
        (await admin.SetNodeExpiryAsync(owner, TimeSpan.FromHours(1))).Require();
        await entries.Cluster.AdvanceAsync(TimeSpan.FromHours(2));

        var member = Assert.Single((await admin.ListNodesAsync(First)).Require().Items);
        Assert.Equal((heir.Id, Role.Owner), (member.Node, member.Role));
        Assert.Equal(13u, entries.Cluster.Leader.Replica.Status.StateVersion);
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task The_registry_cannot_own_a_network_while_state_version_13_is_held(EntryPoint entry)
    {
        await using var entries = await HoldVersion13Async();
        var (admin, owner) = (entries[entry], await entries.Cluster.AddNodeAsync());
        await (await admin.PlanAsync([new("ops") { Members = [new(owner, Role.Owner)] }])).ApplyAsync();
        Func<Task>[] attempts =
        [
            async () => (await admin.CreateNetworkAsync(new() { Name = "fleet" })).Require(),
            async () => (await admin.TransferOwnershipToRegistryAsync(First)).Require(),
            async () => (await admin.RunTransactionAsync(Creating(new() { Name = "fleet" }))).Require(),
            async () => (await admin.RunTransactionAsync(new Transaction().TransferOwnershipToRegistry(First))).Require(),
            async () => (await admin.DryRunAsync(Creating(new() { Name = "fleet" }))).Require(),
            async () => await (await admin.PlanAsync([new("fleet")])).ApplyAsync(),
        ];

        List<string?> errors = [];
        foreach (var attempt in attempts) errors.Add((await Record.ExceptionAsync(attempt))?.Message);

        Assert.All(errors, error => Assert.Matches("needs state version 14, but HoldStateVersion .* holds the cluster at 13", error));
        Assert.Null(await admin.FindNetworkAsync("fleet"));
        Assert.Equal(Role.Owner, (await admin.GetMemberRoleAsync(First, owner)).Require().Role);
    }

    // Startup rejects this hold, but no version that can be held lacks a command.
    private static async Task<EntryPoints> HoldVersion13Async()
    {
        MembershipReplicaOptions? options = null;
        var entries = await EntryPoints.StartAsync(
            new() { ConfigureReplica = replica => (options = replica).Limits = replica.Limits with { NewestStateVersion = 13 } });
        options!.HoldStateVersion = 13;
        return entries;
    }

    private static async Task AssertGoDefaultsAsync(MembershipTestCluster cluster)
    {
        var network = (await cluster.Client.GetNetworkAsync(First)).Require();
        Assert.Equal((JoinRule.Open, false), (network.JoinRule, network.Enterprise));
    }

    private static Transaction Creating(NewNetwork network)
    {
        var change = new Transaction();
        change.CreateNetwork(network);
        return change;
    }
}
