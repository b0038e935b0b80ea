using System.Collections.Immutable;
using System.Net;
using Membership.State;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Requests that fill a state with one kind of record. A sequence ends when its kind has reached a limit of its own.</summary>
internal static class StateFillers
{
    private const int Nodes = 3_000;
    private const int PoolNames = 1_000;

    private static readonly NodeId First = new(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TokenVerifier Verifier = new(default, new(new byte[TokenMac.Length]));

    /// <summary>The requests for each kind. The nodes of <see cref="Preparation"/> must exist.</summary>
    public static IReadOnlyDictionary<RecordKind, IEnumerable<Proposal>> All { get; } = new Dictionary<RecordKind, IEnumerable<Proposal>>
    {
        // A state has one header and at most 100 readers.
        [RecordKind.Header] = [],
        [RecordKind.Reader] = [],

        // Only state version 11 has this kind.
        [RecordKind.RemovedPair] = [],
        [RecordKind.Node] = InSteps(NewNodes(_ => [])),
        [RecordKind.FormerKey] = InSteps(NewNodes(node => Count(32).Select(i => new RotateNodeKey(node, KeyOf(node.Value, i))))),
        [RecordKind.NodeEnd] = InSteps(NewNodes(node => [new SetNodeEphemeral(node, 86_400)])),
        [RecordKind.Network] = InSteps(Networks(ushort.MaxValue, id => [new SetNetworkPolicy { Network = id, Description = "a description" }])),
        [RecordKind.ExprPolicy] = InSteps(Networks(ushort.MaxValue, id => [new SetExprPolicy(id, new byte[60_000])]), steps: 30),
        [RecordKind.PreAssignment] = InSteps(
            Networks(1_000, id => [new SetRbacPreassignments(id, [.. Count(10_000).Select(i => new PreAssignment($"User{i}", Role.Member))])]), steps: 2),
        [RecordKind.FreedId] = InSteps(Networks(ushort.MaxValue, id => [new DeleteNetwork(id)])),
        [RecordKind.Member] = InSteps(Networks(1_000, id => Others(id).Select(node => new SetMember(id, node, Role.Member)))),
        [RecordKind.MemberEnd] = InSteps(
            Networks(1_000, id => Others(id).SelectMany(node => new Mutation[] { new SetMember(id, node, Role.Admin), new SetMemberExpiry(id, node, Day) }))),
        [RecordKind.Invite] = InSteps(Networks(100, id => Others(id).Select(node => new InviteToNetwork(id, new(id.Value), node)))),
        [RecordKind.JoinRequest] = InSteps(Networks(290, id => Others(id).Where(node => node.Value % 3 == id.Value % 3).Select(node => new RequestJoin(node, id)))),
        [RecordKind.JoinKey] = InSteps(Networks(1_000, id => Count(1_000).Select(i => new CreateJoinKey(id, i, Verifier) { Expiry = Day, Tags = ["guest"] }))),
        [RecordKind.Removal] = InSteps(Networks(100, id => Count(9_000).SelectMany(i => EnrolAndRemove(id, Nodes + ((id.Value - 1u) * 9_000) + i))
            .Prepend(new CreateJoinKey(id, 1, Verifier) { Enrols = true, Uses = 0 }))),
        [RecordKind.ValueDeclaration] = InSteps(Count(10_000).Select(i => new DeclareValue(new(LongName(i)) { Quiet = true }))),
        [RecordKind.Value] = InSteps(Count(int.MaxValue).Select(i => new SetValue(Scope.Cluster, $"value-{i}", "content"))),
        [RecordKind.ValueEvent] = InSteps(Count(70_000).Select(i => new SetValue(Scope.Cluster, LongName(0), $"{i}"))),
        [RecordKind.Audit] = InSteps(Networks(1, id => Count(70_000).Select(i => new SetMemberTags(id, First, LongTags(i))))),
        [RecordKind.Session] = Count(int.MaxValue).Select(i => OfNode(new(1_000 + i, 1))),
        [RecordKind.Outcome] = Count(int.MaxValue).Select(i => OfNode(new(1_000 + (i / 1_000), 1 + (i % 1_000)))),
        [RecordKind.KeyedOutcome] = Count(int.MaxValue).Select(i => OfNode(RequestId.ForKey($"{i}"))),
        [RecordKind.Renewal] = Count(Nodes).Select(i => RenewalOf(new(i))),
        [RecordKind.Suspension] = InSteps(Networks(1_000, id => Others(id).SelectMany(node => AddAndSuspend(id, node)))),
        [RecordKind.KeptExpiry] = InSteps(Networks(1_000, id => Others(id).SelectMany(node => AddGuestAndKick(id, node)))),
        [RecordKind.Pool] = InSteps(Count(PoolNames).Select(i => (Mutation)new DeclareValue(new(LongName(i)) { Unique = true }))
            .Concat(Networks(1_000, id => Count(PoolNames).SelectMany(i => AllocateAndRelease(Scope.Of(id, new(id.Value)), LongName(i)))))),

        // A state has one such record. With it, each member has an address and its index entries.
        [RecordKind.MachineSettings] = InSteps(Networks(1_000, id => Others(id).Select(node => new SetMember(id, node, Role.Member)))
            .Prepend(new SetAddressRange(IPNetwork.Parse("10.0.0.0/8")))),
        [RecordKind.Seen] = InSteps(NewNodes(node => [new RenewNode(node)])),
        [RecordKind.Claim] = InSteps(NewNodes(node => [new ClaimHostName(node, LongName(node.Value))])),
        [RecordKind.MemberName] = InSteps(Networks(1_000, id => Others(id).SelectMany(node => AddAndRename(id, node)))),
        [RecordKind.PendingEnrolment] = InSteps(Networks(1_000, id => Others(id).Select(node => (Mutation)new JoinWithKey(node, id, 1, Verifier.Mac))
            .Prepend(new CreateJoinKey(id, 1, Verifier) { Uses = 0, Label = "a label" }))
            .Prepend(new ServeMachines(new("address.number", Range: null, IsChosen: true, HasSteps: true)))),
    };

    public static IEnumerable<Proposal> Preparation => InSteps(Count(Nodes).Select(i => new RegisterNode(KeyOf(i, 0))), client: 1);

    /// <summary>Large values, which fill the room that a kind has left.</summary>
    public static IEnumerable<Proposal> Rest =>
        InSteps(Count(int.MaxValue).Select(i => new SetValue(Scope.Cluster, $"large-{i}", ValueContent.FromBytes(Noise(16_000)))), steps: 60, client: 3);

    private static IEnumerable<uint> Count(int count) => Enumerable.Range(1, count).Select(i => (uint)i);

    private static PublicKey KeyOf(uint node, uint version) => new([.. BitConverter.GetBytes(node), .. BitConverter.GetBytes(version), .. new byte[24]]);

    private static byte[] Noise(int length) => System.Security.Cryptography.RandomNumberGenerator.GetBytes(length);

    private static string LongName(uint i) => $"{i}".PadLeft(128, 'n');

    private static ImmutableArray<string> LongTags(uint i) => [.. Count(10).Select(tag => $"{i}-{tag}".PadLeft(32, 't'))];

    private static IEnumerable<NodeId> Others(NetworkId network) => Count(Nodes).Where(i => i != network.Value).Select(i => new NodeId(i));

    private static IEnumerable<Mutation> NewNodes(Func<NodeId, IEnumerable<Mutation>> more) =>
        Count(1_000_000).SelectMany(i => more(new(Nodes + i)).Prepend(new RegisterNode(KeyOf(Nodes + i, 0))));

    private static IEnumerable<Mutation> Networks(int count, Func<NetworkId, IEnumerable<Mutation>> more) => Count(count).SelectMany(i => more(new((ushort)i))
        .Prepend(new CreateNetwork { Creator = new(uint.Min(i, Nodes)), Name = $"network-{i}", Enterprise = true, JoinRule = JoinRule.Approval }));

    private static Mutation[] EnrolAndRemove(NetworkId network, uint node) =>
        [new EnrolNode(KeyOf(node, 0), network, 1, Verifier.Mac), new DeregisterNode(new(node))];

    private static Mutation[] AddAndSuspend(NetworkId network, NodeId node) =>
        [new SetMember(network, node, Role.Member), new SetMemberSuspended(network, node, Suspended: true)];

    private static Mutation[] AddAndRename(NetworkId network, NodeId node) =>
        [new SetMember(network, node, Role.Member), new RenameMember(network, node, $"machine-{node}")];

    private static Mutation[] AddGuestAndKick(NetworkId network, NodeId node) =>
        [new SetMember(network, node, Role.Member), new SetMemberExpiry(network, node, Day), new KickMember(network, node)];

    private static Mutation[] AllocateAndRelease(Scope member, string name) => [new AllocateValue(member, name, 1, 254), new RemoveValue(member, name)];

    private static Proposal RenewalOf(NodeId node) =>
        new(new(1, 1), default, Actor.ForNode(node, keyVersion: 1), new RenewNode(node)) { IssuedAt = DateTimeOffset.UtcNow.ToUnixTimeSeconds() };

    // Only many nodes together can fill the room of outcomes.
    private static Proposal OfNode(RequestId id)
    {
        var node = new NodeId(1 + (uint)(id.Client % Nodes));
        return new(id, default, Actor.ForNode(node, keyVersion: 1), new SetTaskExec(node, false));
    }

    private static IEnumerable<Proposal> InSteps(IEnumerable<Mutation> mutations, int steps = 1_000, ulong client = 2) => mutations.Chunk(steps).Select(
        (chunk, i) => new Proposal(new(client, (ulong)i + 1), default, Actor.Admin(), new RunTransaction([.. chunk.Select(step => new TransactionStep(step))]))
        {
            Settled = (ulong)i,
        });
}
