using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;
using Membership.Testing;
using Membership.Testing.Rules;

namespace Membership.Registry.Tests.Defaults;

/// <summary>Two tenants that run random operations with default arguments. Each call goes through a random entry point.</summary>
internal sealed class TwoTenants(Random random) : IAsyncDisposable
{
    private EntryPoints _entries = null!;
    private ulong _lastNumber;

    public MembershipTestCluster Cluster => _entries.Cluster;

    /// <summary>The machines that have been in a network. Each has been in only one.</summary>
    public List<Machine> Machines { get; } = [];

    /// <summary>The operations that have succeeded.</summary>
    public List<(string Operation, Machine Subject)> History { get; } = [];

    /// <summary>The kicks that a registry admin could not carry out.</summary>
    public List<string> FailedKicks { get; } = [];

    /// <summary>The operations on one member, by name. Each returns true if it has succeeded.</summary>
    public (string Name, Func<Machine, Task<bool>> RunAsync)[] Operations =>
    [
        ("enrol", member => EnrolAsync(member.Network)),
        ("admit with a member's key", AdmitAsync),
        ("promote", async member => (await Admin.PromoteMemberAsync(member.Network.Id, member.Id)).IsDone),
        ("transfer", async member => (await Admin.TransferOwnershipAsync(member.Network.Id, member.Id)).IsDone),
        ("create a key", member => CreateKeyAsync(member, member.Identity)),
        ("create a key with a token", CreateKeyWithTokenAsync),
        ("set the admin token", SetAdminTokenAsync),
        ("set a join token", SetJoinTokenAsync),
        ("leave", async member => (await As(member.Identity).LeaveNetworkAsync(member.Id, member.Network.Id)).IsDone),
        ("expire", ExpireAsync),
        ("suspend", member => SuspendAsync(member, suspended: true)),
        ("resume", member => SuspendAsync(member, suspended: false)),
        ("kick", KickAsync),
        ("hand over and kick", HandOverAndKickAsync),
    ];

    private IMembership Admin => As(ClientIdentity.AdminToken(MembershipTestCluster.AdminToken));

    public async Task StartAsync()
    {
        _entries = await EntryPoints.StartAsync();
        for (var tenant = 0; tenant < 2; tenant++) await CreateNetworkAsync(tenant);
    }

    public T Any<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    public IMembership As(ClientIdentity identity) => _entries[Any(Enum.GetValues<EntryPoint>())].As(identity);

    public async Task StepAsync()
    {
        var members = await FindMembersAsync();
        if (members.Count == 0 || random.Next(15) == 0)
        {
            await CreateNetworkAsync(random.Next(2));
            return;
        }

        // Most operations need a manager, and a machine that has just acted is the one that knows secrets.
        var subject = Any([Any(members), Any(members), members.Find(member => member == History[^1].Subject) ?? members[0]]);
        var (name, runAsync) = Any(Operations);
        if (await runAsync(subject)) History.Add((name, subject));
    }

    /// <summary>Returns the machines that are in their network now.</summary>
    public async Task<List<Machine>> FindMembersAsync()
    {
        var state = await Cluster.ReadAsync();
        return Machines.FindAll(machine => state.Members(machine.Network.Id).Any(member => member.Address.Node == machine.Id));
    }

    /// <summary>Sends a request without a client, which would add its own defaults. A null signer stands for an anonymous caller.</summary>
    public Task<JsonElement> SendAsync(Machine? signer, string command, params (string Name, object? Value)[] fields)
    {
        var request = RegistryClient.Fields(command, fields);
        if (signer is null) return PostAsync(command, request.ToJsonString());
        request["signer"] = signer.Id.Value;
        request["cluster"] = Cluster.ClusterId;
        request["issued_at"] = Cluster.Time.GetUtcNow().ToUnixTimeSeconds();
        return PostAsync(command, RegistryClient.Sign(new(signer.Id, signer.Key), request));
    }

    public ValueTask DisposeAsync() => _entries.DisposeAsync();

    private Task<JsonElement> PostAsync(string command, string json) => _entries.SendAsync(Any([EntryPoint.Tcp, EntryPoint.Http]), command, json);

    private Task<JsonElement> SendAsAdminAsync(string command, params (string Name, object? Value)[] fields) =>
        SendAsync(signer: null, command, [.. fields, ("admin_token", MembershipTestCluster.AdminToken)]);

    private string NewText() => $"text-number-{++_lastNumber}";

    private Machine Add(NodeId node, NodeKey key, TenantNetwork network)
    {
        Machines.Add(new(node, key, network));
        return Machines[^1];
    }

    // A raw request may be rejected for what it omits. The tenant then falls back on the client.
    private async Task CreateNetworkAsync(int tenant)
    {
        var (creator, name) = (await Cluster.AddNodeAsync(), NewText());
        (string, object?)[] fields = Any<(string, object?)[]>([[], [("node_id", creator.Id)], [("join_rule", "invite"), ("enterprise", true)]]);
        var response = await SendAsAdminAsync("create_network", [("name", name), .. fields]);
        var id = response.TryGetProperty("network_id", out var created)
            ? new(created.GetUInt16())
            : (await Admin.CreateNetworkAsync(new() { Creator = creator, Name = name })).Require().Network;
        var network = new TenantNetwork(tenant, id, name);
        History.Add(("create a network", Add(creator, creator.Key, network)));
        Assert.True(await EnrolAsync(network));
    }

    private async Task<bool> EnrolAsync(TenantNetwork network)
    {
        var joinKey = random.Next(2) == 0
            ? (await Admin.CreateJoinKeyAsync(network.Id, new() { Enrols = true })).Require().Key
            : (await SendAsAdminAsync("create_join_key", ("network_id", network.Id.Value), ("enrols", true))).GetProperty("key").GetString()!;
        var key = Cluster.NewKey();
        var enrolled = (await As(ClientIdentity.NewKey(key)).EnrolNodeAsync(key, joinKey)).Require();
        Add(enrolled.Node, key, network).JoinKeys.Add(joinKey);
        return true;
    }

    private async Task<bool> AdmitAsync(Machine manager)
    {
        if (!await CreateKeyAsync(manager, manager.Identity)) return false;
        var node = await Cluster.AddNodeAsync();
        var newcomer = Add(node, node.Key, manager.Network);
        newcomer.JoinKeys.Add(manager.JoinKeys[^1]);
        (await As(newcomer.Identity).JoinWithKeyAsync(node, newcomer.JoinKeys[0])).Require();
        return true;
    }

    private async Task<bool> CreateKeyAsync(Machine member, ClientIdentity identity)
    {
        if (await As(identity).CreateJoinKeyAsync(member.Network.Id, new()) is not Done<CreatedJoinKey> created) return false;
        member.JoinKeys.Add(created.Answer.Key);
        return true;
    }

    private async Task<bool> CreateKeyWithTokenAsync(Machine member) =>
        await SetAdminTokenAsync(member) && await CreateKeyAsync(member, ClientIdentity.NetworkAdminToken(member.AdminTokens[^1]));

    private async Task<bool> SetAdminTokenAsync(Machine member)
    {
        var token = NewText();
        if (!(await As(member.Identity).SetNetworkAdminTokenAsync(member.Network.Id, token)).IsDone) return false;
        member.AdminTokens.Add(token);
        return true;
    }

    private async Task<bool> SetJoinTokenAsync(Machine member)
    {
        var token = NewText();
        if (!(await As(member.Identity).SetJoinRuleAsync(member.Network.Id, JoinRule.Token, token)).IsDone) return false;
        member.JoinTokens.Add(token);
        return true;
    }

    private async Task<bool> ExpireAsync(Machine member)
    {
        var (lifetime, isLease) = (TimeSpan.FromHours(1), random.Next(2) == 0);
        var outcome = isLease ? await Admin.SetNodeEphemeralAsync(member.Id, lifetime) : await Admin.SetNodeExpiryAsync(member.Id, lifetime);
        if (!outcome.IsDone) return false;
        await Cluster.AdvanceAsync(2 * lifetime);
        member.HasExpired = true;
        return true;
    }

    private async Task<bool> SuspendAsync(Machine member, bool suspended) => random.Next(2) == 0
        ? (await Admin.SetNodeSuspendedAsync(member.Id, suspended)).IsDone
        : (await Admin.SetMemberSuspendedAsync(member.Network.Id, member.Id, suspended)).IsDone;

    private async Task<bool> KickAsync(Machine member)
    {
        var role = (await Admin.GetMemberRoleAsync(member.Network.Id, member.Id)).Require().Role;
        var outcome = await Admin.KickMemberAsync(member.Network.Id, member.Id);
        if (!outcome.IsDone && role != Role.Owner) FailedKicks.Add($"{member} stays after a kick: {outcome}");
        member.IsKicked = outcome.IsDone;
        return member.IsKicked;
    }

    private async Task<bool> HandOverAndKickAsync(Machine member)
    {
        await EnrolAsync(member.Network);
        _ = await Admin.TransferOwnershipAsync(member.Network.Id, Machines[^1].Id);
        return await KickAsync(member);
    }
}

internal sealed record TenantNetwork(int Tenant, NetworkId Id, string Name);

/// <summary>A machine, with every secret that it has created or used.</summary>
internal sealed class Machine(NodeId id, NodeKey key, TenantNetwork network)
{
    public NodeId Id => id;

    public NodeKey Key => key;

    public TenantNetwork Network => network;

    public ClientIdentity Identity { get; } = ClientIdentity.Node(id, key);

    public List<string> JoinKeys { get; } = [];

    public List<string> JoinTokens { get; } = [];

    public List<string> AdminTokens { get; } = [];

    public bool IsKicked { get; set; }

    public bool HasExpired { get; set; }

    public override string ToString() => $"node {id} of network {network.Id}";
}
