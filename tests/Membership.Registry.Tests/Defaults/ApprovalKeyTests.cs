using Membership.Client;

namespace Membership.Registry.Tests.Defaults;

/// <summary>A machine that a key admits after approval has no access until then, and no request turns such a key into a plain one.</summary>
public sealed class ApprovalKeyTests
{
    private static readonly NewJoinKey ApprovalKey = new() { Enrols = true, RequiresApproval = true, Uses = 5, Tags = ["prod"] };

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task A_machine_waits_until_it_is_resumed(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var admin = entries[entry];
        var network = await CreateNetworkAsync(entries);
        var key = (await admin.CreateJoinKeyAsync(network, ApprovalKey)).Require();
        Assert.True(key is { Enrols: true, RequiresApproval: true });
        Assert.True((await admin.ListJoinKeysAsync(network)).Require() is [{ Enrols: true, RequiresApproval: true }]);

        var pair = entries.Cluster.NewKey();
        var waiting = (await admin.As(ClientIdentity.NewKey(pair)).EnrolNodeAsync(pair, key.Key)).Require();
        Assert.True(waiting is { AwaitsApproval: true, IsSuspended: true, KeyNotApplied: false });
        Assert.True(await FindAsync(admin, network, waiting.Node) is { AwaitsApproval: true, IsSuspended: true });
        Assert.False((await admin.ArePeersAsync(new(1), waiting.Node)).Require());

        (await admin.SetMemberSuspendedAsync(network, waiting.Node, suspended: false)).Require();

        var approved = (await admin.As(ClientIdentity.NewKey(pair)).EnrolNodeAsync(pair, key.Key)).Require();
        Assert.True(approved is { AwaitsApproval: false, IsSuspended: false, KeyNotApplied: false, Existing: true });
        Assert.True((await admin.ArePeersAsync(new(1), waiting.Node)).Require());
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task No_step_follows_the_enrolment_of_a_waiting_machine(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var admin = entries[entry];
        var network = await CreateNetworkAsync(entries);
        var key = (await admin.CreateJoinKeyAsync(network, ApprovalKey)).Require().Key;
        var enrolment = Enrolment.Create(entries.Cluster.NewKey(), key, entries.Cluster.ClusterId, entries.Cluster.Time.GetUtcNow());

        var change = new Transaction();
        var (node, _) = change.EnrolNode(enrolment);
        Assert.Equal(Code.ApprovalPending, (await admin.RunTransactionAsync(change.SetValue(node, "address", "1"))).Code);
        Assert.Equal(0u, (await admin.ListJoinKeysAsync(network)).Require()[0].Used);

        var bare = new Transaction();
        bare.EnrolNode(enrolment);
        Assert.True((await admin.RunTransactionAsync(bare)).Require().Steps is [EnrolledNode { AwaitsApproval: true }]);
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task State_version_13_rejects_only_the_approval(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync(
            new() { ConfigureReplica = replica => replica.Limits = replica.Limits with { NewestStateVersion = 13 } });
        var admin = entries[entry];
        var network = await CreateNetworkAsync(entries);

        var rejected = Assert.IsType<Rejected<CreatedJoinKey>>(await admin.CreateJoinKeyAsync(network, ApprovalKey));
        Assert.Equal((Code.InvalidArgument, "state_version"), (rejected.Code, rejected.Field));
        Assert.Equal(Code.InvalidArgument, (await admin.RunTransactionAsync(new Transaction().CreateJoinKey(network, ApprovalKey))).Code);
        Assert.Empty((await admin.ListJoinKeysAsync(network)).Require());
        (await admin.CreateJoinKeyAsync(network, ApprovalKey with { RequiresApproval = false })).Require();
    }

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task Approval_needs_a_key_that_enrols(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var network = await CreateNetworkAsync(entries);

        var rejected = Assert.IsType<Rejected<CreatedJoinKey>>(await entries[entry].CreateJoinKeyAsync(network, ApprovalKey with { Enrols = false }));

        Assert.Equal((Code.InvalidArgument, "enrols"), (rejected.Code, rejected.Field));
    }

    [Theory]
    [MemberData(nameof(EntryPoints.Remote), MemberType = typeof(EntryPoints))]
    public async Task On_the_wire_only_one_word_asks_for_approval(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync(new() { ConfigureRegistry = options => options.StockWords = true });
        var network = await CreateNetworkAsync(entries);

        Assert.Equal("invalid_argument requires_approval", await CreateAsync(""" "enrols":true,"requires_approval":true """));
        Assert.Equal("invalid_argument enrols", await CreateAsync(""" "enrols":"approval" """));
        Assert.Equal("ok", await CreateAsync(""" "enrols":"after_approval","audit_reason":"stock clients ignore this" """));
        Assert.True((await entries[entry].ListJoinKeysAsync(network)).Require() is [{ RequiresApproval: true }]);

        Task<string> CreateAsync(string members) => entries.AskAsync(entry, "create_join_key", $"\"network_id\":{network.Value},{members}");
    }

    [Fact]
    public async Task Pilot_mode_needs_the_confirmation_that_stock_clients_ignore_the_wait()
    {
        await using var entries = await EntryPoints.StartAsync(new() { ConfigureRegistry = options => options.BePilotCompatible() });
        var admin = entries.Cluster.Client;
        var network = await CreateNetworkAsync(entries);

        Assert.Equal(Code.InvalidArgument, (await admin.CreateJoinKeyAsync(network, ApprovalKey)).Code);
        (await admin.WithAuditReason("stock clients ignore this").CreateJoinKeyAsync(network, ApprovalKey)).Require();
    }

    [Fact]
    public async Task No_plan_decides_about_a_waiting_member()
    {
        await using var entries = await EntryPoints.StartAsync();
        var admin = entries.Cluster.Client;
        var network = await CreateNetworkAsync(entries);
        var key = (await admin.CreateJoinKeyAsync(network, ApprovalKey)).Require().Key;
        var pair = entries.Cluster.NewKey();
        var node = (await admin.As(ClientIdentity.NewKey(pair)).EnrolNodeAsync(pair, key)).Require().Node;

        var exported = Assert.Single(await admin.ExportAsync());
        var owner = Assert.Single(exported.Members!);
        MemberDescription[][] files = [[owner], [owner, new(node)], [owner, new(node, Role.Admin)], [owner, new(node) { IsSuspended = true }]];
        foreach (var members in files)
        {
            await (await admin.PlanAsync([exported with { Members = members }], prune: true)).ApplyAsync();
            Assert.True((await FindAsync(admin, network, node)).AwaitsApproval);
        }
    }

    private static async Task<NetworkId> CreateNetworkAsync(EntryPoints entries) =>
        (await entries.Cluster.Client.CreateNetworkAsync(new() { Creator = await entries.Cluster.AddNodeAsync(), Name = "fleet" })).Require().Network;

    private static async Task<MemberInfo> FindAsync(IMembership admin, NetworkId network, NodeId node) =>
        await admin.EnumerateNodesAsync(network).SingleAsync(member => member.Node == node);
}
