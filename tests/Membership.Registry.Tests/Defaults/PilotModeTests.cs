using System.Reflection;
using Membership.Client;
using Membership.Queries;
using Membership.Testing;

namespace Membership.Registry.Tests.Defaults;

/// <summary>Pilot mode only changes defaults, and a restriction that stock clients ignore needs the caller's confirmation.</summary>
public sealed class PilotModeTests
{
    private const string Reason = "ticket 7, Stock clients ignore this.";

    private static readonly PeerRules Restrictive = new(new TagPair("server", "*"));
    private static readonly PeerRules Everyone = new(new TagPair("*", "*"));
    private static readonly MembershipTestClusterOptions PilotMode = new() { ConfigureRegistry = options => options.BePilotCompatible() };

    [Fact]
    public void The_mode_changes_four_defaults_and_leaves_the_directory_private()
    {
        var (usual, pilot) = (new RegistryOptions(), PilotDefaults());
        var changed = Switches().Where(option => !Equals(option.GetValue(usual), option.GetValue(pilot)));
        Assert.Equal(
            ["LegacySignatures=True", "NetworkAdminCountsAsOwner=True", "Registration=Proof", "StockWords=True"],
            changed.Select(option => $"{option.Name}={option.GetValue(pilot)}").Order(StringComparer.Ordinal));
        Assert.Equal(DirectoryAccess.Members, pilot.DirectoryAccess);
    }

    [Fact]
    public void Every_explicit_option_wins_in_either_order()
    {
        foreach (var option in Switches())
        {
            foreach (var value in option.PropertyType.IsEnum ? Enum.GetValues(option.PropertyType) : new[] { true, false })
            {
                var (before, after) = (new RegistryOptions(), PilotDefaults());
                option.SetValue(before, value);
                before.BePilotCompatible();
                option.SetValue(after, value);
                Assert.Equal((option.Name, value, value), (option.Name, option.GetValue(before), option.GetValue(after)));
            }
        }
    }

    [Fact]
    public async Task A_stranger_cannot_read_the_directory()
    {
        await using var entries = await EntryPoints.StartAsync(PilotMode);
        var (network, node) = await CreateAsync(entries);
        var nodes = await entries.SendAsync(EntryPoint.Tcp, "list_nodes", $$"""{"type":"list_nodes","network_id":{{network}}}""");
        var one = await entries.SendAsync(EntryPoint.Tcp, "get_node", $$"""{"type":"get_node","node_id":{{node}}}""");
        Assert.Equal(("network_not_found", "node_not_found"), ($"{nodes.GetProperty("code")}", $"{one.GetProperty("code")}"));
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task A_restriction_needs_the_confirmation_and_lifting_it_does_not(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync(PilotMode);
        var (admin, (network, node)) = (entries[entry], await CreateAsync(entries));
        Func<IMembership, bool, Task<Code?>>[] writes =
        [
            async (client, on) => (await client.SetNodeSuspendedAsync(node, on)).Code,
            async (client, on) => (await client.SetMemberSuspendedAsync(network, node, on)).Code,
            async (client, on) => (await client.SetPeerRulesAsync(network, on ? Restrictive : Everyone)).Code,
            async (client, on) => (await client.SetPeerRulesAsync(network, on ? new() : Everyone)).Code,
            (client, on) => RunAsync(client, steps => steps.SetNodeSuspended(node, on)),
            (client, on) => RunAsync(client, steps => steps.SetMemberSuspended(network, node, on)),
            (client, on) => RunAsync(client, steps => steps.SetPeerRules(network, on ? Restrictive : Everyone)),
        ];

        foreach (var write in writes)
        {
            Assert.Equal(Code.InvalidArgument, await write(admin, true));
            Assert.Equal(Code.InvalidArgument, await write(admin.WithAuditReason("ticket 7"), true));
            Assert.True(await HasPeersAsync(admin, node));
            Assert.Equal(Code.Ok, await write(admin.WithAuditReason(Reason), true));
            Assert.False(await HasPeersAsync(admin, node));
            Assert.Equal(Code.Ok, await write(admin, false));
            Assert.True(await HasPeersAsync(admin, node));
        }

        Assert.Equal(Code.Ok, (await admin.DryRunAsync(new Transaction().SetNodeSuspended(node, true).SetPeerRules(network, Restrictive))).Code);

        async Task<Code?> RunAsync(IMembership client, Func<Transaction, Transaction> add) =>
            (await client.RunTransactionAsync(add(new Transaction().SetTaskExec(node, true)))).Code;
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task A_plan_needs_the_confirmation_only_to_restrict(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync(PilotMode);
        var (admin, (network, node)) = (entries[entry], await CreateAsync(entries));
        NetworkDescription open = new("ops") { PeerRules = Everyone, Members = [new(node)] };
        foreach (var restricted in new[] { open with { PeerRules = Restrictive }, open with { Members = [new(node) { IsSuspended = true }] } })
        {
            var unconfirmed = await admin.PlanAsync([restricted]);
            var error = await Assert.ThrowsAnyAsync<Exception>(() => unconfirmed.ApplyAsync());
            Assert.Contains("stock clients ignore this", error.Message, StringComparison.Ordinal);
            Assert.True(await HasPeersAsync(admin, node));

            await (await admin.WithAuditReason(Reason).PlanAsync([restricted])).ApplyAsync();
            Assert.False(await HasPeersAsync(admin, node));

            // A plan never resumes a member.
            (await admin.SetMemberSuspendedAsync(network, node, suspended: false)).Require();
            await (await admin.PlanAsync([open])).ApplyAsync();
            Assert.True(await HasPeersAsync(admin, node));
        }
    }

    private static RegistryOptions PilotDefaults()
    {
        var options = new RegistryOptions();
        options.BePilotCompatible();
        return options;
    }

    private static IEnumerable<PropertyInfo> Switches() =>
        typeof(RegistryOptions).GetProperties().Where(option => option.CanWrite && (option.PropertyType.IsEnum || option.PropertyType == typeof(bool)));

    private static async Task<bool> HasPeersAsync(IMembership admin, NodeId node) => (await admin.ArePeersAsync(new(1), node)).Require();

    // Node 1 owns the network.
    private static async Task<(NetworkId Network, NodeId Member)> CreateAsync(EntryPoints entries)
    {
        var (admin, nodes) = (entries.Cluster.Client, await entries.Cluster.AddNodesAsync(2));
        var network = (await admin.CreateNetworkAsync(new() { Creator = nodes[0], Name = "ops" })).Require().Network;
        (await admin.SetMemberAsync(network, nodes[1], Role.Member)).Require();
        return (network, nodes[1]);
    }
}
