using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Membership;
using Membership.Client;
using Membership.Protocol.Signing;

namespace ThreeNodeCluster;

/// <summary>
/// The requests of a small registry: nodes, an enterprise network, invites, roles, a kick, a policy, and one refused attempt of each important kind.
/// Each request is signed by a node or has an admin token, and its outcome is checked.
/// </summary>
internal sealed class RegistryScenario(MembershipClient admin, StepReport report, bool pilot) : IDisposable
{
    private readonly Dictionary<string, (NodeId Id, NodeKey Key)> _nodes = new(StringComparer.Ordinal);
    private readonly List<NodeKey> _keys = [];
    private readonly List<(Stopwatch Age, Func<Task<bool>> IsSame)> _repetitions = [];
    private NetworkId _ops;

    /// <summary>The number of automatic retries.</summary>
    public long RetryCount => admin.RetryCount;

    public void Dispose() => _keys.ForEach(key => key.Dispose());

    public async Task RegisterAsync()
    {
        foreach (var name in new[] { "alice", "bob", "carol", "dave", "erin", "frank" })
        {
            var key = NewKey();
            var registered = await TryAsync($"an admin registers {name}'s key", admin, c => c.RegisterNodeAsync(key.PublicKey), Code.Ok);
            _nodes[name] = (registered.Require().Node, key);
        }

        var own = NewKey();
        await TryAsync(
            "grace registers her key herself",
            admin.As(ClientIdentity.NewKey(own)),
            c => c.RegisterNodeAsync(own.PublicKey),
            pilot ? Code.Ok : Code.AdminRequired);
    }

    public async Task CreateOpsAsync()
    {
        var ops = new NewNetwork { Creator = Id("alice"), Name = "ops" };
        var created = await TryAsync(
            "an admin creates the enterprise network ops for alice", admin, c => c.CreateNetworkAsync(ops), Code.Ok);
        _ops = created.Require().Network;
        await TryAsync(
            "an admin creates another network named ops", admin, c => c.CreateNetworkAsync(new() { Creator = Id("bob"), Name = "ops" }), Code.NameTaken);
        await TryAsync(
            "bob creates a network without an admin token",
            As("bob"),
            c => c.CreateNetworkAsync(new() { Creator = Id("bob"), Name = "mine" }),
            Code.AdminRequired);
    }

    public async Task InviteAsync()
    {
        foreach (var name in new[] { "bob", "carol", "dave", "erin" })
            await TryAsync($"alice invites {name}", As("alice"), c => c.InviteToNetworkAsync(_ops, Id("alice"), Id(name)), Code.Ok);
        await TryAsync("frank joins without an invite", As("frank"), c => c.JoinNetworkAsync(Id("frank"), _ops), Code.InviteOnly);
        // A node outside the network is not told that the network exists, unless everyone may see all networks.
        await TryAsync(
            "frank, who is not a member, invites bob",
            As("frank"),
            c => c.InviteToNetworkAsync(_ops, Id("frank"), Id("bob")),
            pilot ? Code.NotAMember : Code.NetworkNotFound);
        await TryAsync("alice accepts bob's invite", As("alice"), c => c.RespondInviteAsync(Id("bob"), _ops, accept: true), Code.NotAuthorized);
        await TryAsync("bob accepts", As("bob"), c => c.RespondInviteAsync(Id("bob"), _ops, accept: true), Code.Ok);
        await TryAsync("carol accepts", As("carol"), c => c.RespondInviteAsync(Id("carol"), _ops, accept: true), Code.Ok);
        await TryAsync("dave declines", As("dave"), c => c.RespondInviteAsync(Id("dave"), _ops, accept: false), Code.Ok);
        await TryAsync("dave accepts after declining", As("dave"), c => c.RespondInviteAsync(Id("dave"), _ops, accept: true), Code.InviteNotFound);
    }

    public async Task RolesAsync()
    {
        await TryAsync("carol, a plain member, promotes herself", As("carol"), c => c.PromoteMemberAsync(_ops, Id("carol")), Code.RoleRequired);
        await TryAsync("alice promotes bob", As("alice"), c => c.PromoteMemberAsync(_ops, Id("bob")), Code.Ok);
        await TryAsync("bob tags carol", As("bob"), c => c.SetMemberTagsAsync(_ops, Id("carol"), ["edge", "eu-west"]), Code.Ok);
        await TryAsync("alice transfers ops to bob", As("alice"), c => c.TransferOwnershipAsync(_ops, Id("bob")), Code.Ok);
        await TryAsync("bob, the owner, leaves", As("bob"), c => c.LeaveNetworkAsync(Id("bob"), _ops), Code.CannotLeave);
        await TryAsync("alice, who became an admin, kicks the owner", As("alice"), c => c.KickMemberAsync(_ops, Id("bob")), Code.CannotKickOwner);
    }

    public async Task PolicyAsync()
    {
        var policy = new PolicyChange { MaxMembers = 3, AllowedPorts = [22, 443] };
        await TryAsync("bob limits ops to 3 members", As("bob"), c => c.SetNetworkPolicyAsync(_ops, policy), Code.Ok);
        await TryAsync("erin accepts while ops is full", As("erin"), c => c.RespondInviteAsync(Id("erin"), _ops, accept: true), Code.NetworkFull);
        await TryAsync("alice kicks carol", As("alice"), c => c.KickMemberAsync(_ops, Id("carol")), Code.Ok);
        await TryAsync("erin accepts", As("erin"), c => c.RespondInviteAsync(Id("erin"), _ops, accept: true), Code.Ok);
    }

    public async Task RotateKeyAsync()
    {
        var (old, key) = (As("frank"), NewKey());
        await TryAsync("frank rotates his key", old, c => c.RotateNodeKeyAsync(Id("frank"), key), Code.Ok);
        _nodes["frank"] = (Id("frank"), key);
        await TryAsync("a request is signed with frank's old key", old, c => c.SetTaskExecAsync(Id("frank"), true), Code.StaleCredential);
        await TryAsync("a request is signed with frank's new key", As("frank"), c => c.SetTaskExecAsync(Id("frank"), true), Code.Ok);
        await TryAsync("an admin renames the backbone", admin, c => c.RenameNetworkAsync(NetworkId.Backbone, "mine"), Code.Backbone);
    }

    /// <summary>Repeats all answered requests with the same request ids, and checks that they have the same outcomes again.</summary>
    public async Task RepeatAllAsync()
    {
        var (same, expired) = (0, 0);
        foreach (var (age, isSame) in _repetitions)
        {
            if (await isSame()) same++;
            else if (age.Elapsed >= MembershipClientOptions.RepeatLimit) expired++;
        }

        // On a busy machine, the demo can take longer than a request may be repeated.
        var rest = expired == 0 ? "" : $"; {expired} are older than {MembershipClientOptions.RepeatLimit.TotalSeconds} s and can no longer be retried";
        report.Check("each retry returns the original outcome", same + expired == _repetitions.Count, $"{same} of {_repetitions.Count}{rest}");
    }

    /// <summary>Lets many nodes join a new network, to fill the log until snapshots are taken.</summary>
    /// <param name="bulk">A separate client, so that the first client keeps its outcomes for the repetition.</param>
    /// <param name="count">The number of nodes.</param>
    public async Task<int> JoinManyAsync(MembershipClient bulk, int count)
    {
        var network = (await AskAsync(() => bulk.CreateNetworkAsync(new() { Name = "large" }))).Require().Network;
        var joined = 0;
        await Parallel.ForEachAsync(Enumerable.Range(0, count), new ParallelOptions { MaxDegreeOfParallelism = 128 }, async (_, stop) =>
        {
            Span<byte> seed = stackalloc byte[NodeKey.SeedBytes];
            using var key = NodeKey.Create(seed);
            var registered = await AskAsync(() => bulk.RegisterNodeAsync(key.PublicKey, cancel: stop));
            if (registered is not Done<NodeRegistration> { Answer.Node: var node }) return;
            if (await AskAsync(() => bulk.SetMemberAsync(network, node, Role.Member, stop)) is Done<MemberRole>) Interlocked.Increment(ref joined);
        });
        return joined;
    }

    public NodeId Id(string name) => _nodes[name].Id;

    private MembershipClient As(string name) => admin.As(ClientIdentity.Node(_nodes[name].Id, _nodes[name].Key));

    private async Task<ClientOutcome<T>> TryAsync<T>(
        string what, MembershipClient client, Func<MembershipClient, Task<ClientOutcome<T>>> ask, Code expected)
    {
        var age = Stopwatch.StartNew();
        var outcome = await AskAsync(() => ask(client));
        report.Check(what, outcome.Code == expected, outcome is Done<T> done ? $"revision {done.Revision}" : $"{outcome}");
        _repetitions.Add((age, async () => IsSame(outcome, await client.RepeatAsync(outcome))));
        return outcome;
    }

    // The client gives up after its time limit. If the request has had no effect by then, it is safe to send a new one.
    private static async Task<ClientOutcome<T>> AskAsync<T>(Func<Task<ClientOutcome<T>>> ask)
    {
        while (true)
        {
            if (await ask() is var outcome and not Rejected<T> { MayRetry: true }) return outcome;
        }
    }

    private static bool IsSame<T>(ClientOutcome<T> first, ClientOutcome<T> again) => (first, again) switch
    {
        (Done<T> a, Done<T> b) => a.Revision == b.Revision && JsonSerializer.Serialize(a.Answer) == JsonSerializer.Serialize(b.Answer),
        _ => first.Code == again.Code,
    };

    private NodeKey NewKey()
    {
        var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        _keys.Add(key);
        return key;
    }
}
