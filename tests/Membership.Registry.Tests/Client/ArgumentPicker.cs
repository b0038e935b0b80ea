using System.Net;
using System.Reflection;
using System.Text;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Registry.Tests.Client;

/// <summary>Picks valid and invalid arguments for any method of a client, by their types and names. The same seed picks the same arguments.</summary>
/// <param name="seed">Determines the choices.</param>
/// <param name="keys">The join keys that the registry has shown.</param>
/// <param name="cursors">The cursors that the registry has shown.</param>
internal sealed class ArgumentPicker(int seed, IReadOnlyList<CreatedJoinKey> keys, IReadOnlyList<PageCursor> cursors)
{
    private static readonly MethodInfo[] Steps =
        [.. typeof(Transaction).GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly).Where(method => !method.IsSpecialName).OrderBy(m => m.Name)];

    private static readonly NodeKey[] NodeKeys = [.. Enumerable.Range(1, 12).Select(i => NodeKey.FromSeed([.. Enumerable.Repeat((byte)i, NodeKey.SeedBytes)]))];

    private static readonly string[] Documents =
    [
        """{"version":1,"rules":[{"name":"é"}]}""", """ { "version": 1, "rules": [{}] } """, "", "null", "{", "[]", "7", "\"{}\"", """{"a":1,"a":2}""",
        string.Concat(Enumerable.Repeat("{\"a\":", 30)) + "1" + new string('}', 30),
    ];

    private readonly List<NodeId> _newNodes = [];
    private readonly List<NetworkRef> _newNetworks = [];
    private ulong _state = (ulong)seed;

    public static PublicKey KeyOf(int number) => NodeKeys[number].PublicKey;

    public T Any<T>(params IReadOnlyList<T> choices)
    {
        _state = (_state + 0x9E3779B97F4A7C15) * 0xBF58476D1CE4E5B9;
        return choices[(int)((_state >> 33) % (ulong)choices.Count)];
    }

    public object?[] For(MethodInfo method) => [.. method.GetParameters().Select(parameter => For(parameter.ParameterType, parameter.Name!))];

    public string? Text(params string?[] usual) => Usually(Any(usual), null, "", "UPPER", "a b", "tab\t", "é€😀", "half \ud800 pair", "\"\\<", new('x', 257), new('é', 5000));

    private T Usually<T>(T usual, params T[] odd) => Any(0, 0, 0, 0, 0, 0, 0, 1) == 0 ? usual : Any(odd);

    private NodeId Node() => _newNodes.Count > 0 && Any(true, false) ? Any(_newNodes) : new(Usually(Any(1u, 2u, 3u, 4u, 5u), 0u, 99u, uint.MaxValue));

    private NetworkId Network() => new((ushort)Usually(Any(1, 2, 3), 0, 4, 99));

    private NetworkRef NetworkRef() => _newNetworks.Count > 0 && Any(true, false) ? Any(_newNetworks) : Network();

    private Scope Scope() => new(Any(null, (NetworkId?)Network()), Any(null, (NodeId?)Node()));

    private string[] Tags() => Usually<string[]>([Text("web")!, Text("web", "db")!], [], [.. Enumerable.Repeat("web", 1001)]);

    private PeerRules Pairs() => new(Usually(
        [new(Text("web", "db") ?? "", Usually(Any("web", "*"), "a:b"))], Enumerable.Range(0, 257).Select(i => new TagPair("web", $"t{i}")).ToArray()));

    private NodeSelection Selection()
    {
        var (key, externalId) = (Any(NodeKeys).PublicKey, Text("one", "ONE") is { Length: > 0 } text ? text : "two");
        var ofMachines = NodeSelection.All with
        {
            Network = Any(NetworkId.Backbone, Network()),
            Node = Any(null, null, (NodeId?)Node()),
            Name = Any(null, Text("one", "two")),
            IpAddress = Any(null, null, Text("10.8.0.1", "fd00::1")),
            NotSeenSince = Any<DateTimeOffset?>(null, DateTimeOffset.UnixEpoch.AddYears(Any(-1, 1, 130))),
        };
        return Any(NodeSelection.All, ofMachines, new(key), new(externalId), new(key, externalId)) with { Exact = Any(true, false) };
    }

    private IPNetwork? Range() => Usually(Any("10.8.0.0/30", "10.8.0.0/16", "fd00::/64"), null, "10.8.0.0/31") is { } text ? IPNetwork.Parse(text) : null;

    private TimeSpan? Lifetime() => Usually<TimeSpan?>(Any(null, (TimeSpan?)TimeSpan.FromHours(1.0001)), TimeSpan.FromTicks(-1), TimeSpan.FromDays(100_000));

    private Expiry Expiry() => Any(Membership.Expiry.Never, TimeSpan.FromHours(1), DateTimeOffset.UnixEpoch.AddYears(130), DateTimeOffset.UnixEpoch.AddYears(1), TimeSpan.FromDays(99_999));

    private TEnum Word<TEnum>()
        where TEnum : struct, Enum => Usually(Any(Enum.GetValues<TEnum>()), (TEnum)Enum.ToObject(typeof(TEnum), 64));

    private ListOptions Options() => new()
    {
        Consistency = Word<Consistency>(),
        MaxLagMs = Any<uint?>(null, 0, 60_000),
        MinRevision = Any<ulong?>(null, 1),
        Limit = Usually(Any<int?>(null, 1, 2), 0, -1, 1001),
        After = cursors.Count > 0 ? Any(null, null, (PageCursor?)Any(cursors)) : null,
    };

    private Transaction Transaction()
    {
        var transaction = new Transaction();

        // An earlier link comes from another transaction.
        if (Usually(false, true)) _newNetworks.Add(new Transaction().CreateNetwork(new() { Creator = new(1), Name = "other" }));
        for (var left = Usually(Any(1, 2, 3), 0); left > 0; left--)
        {
            var step = Any(Any(Steps), Any(Steps), Steps.Single(method => method.Name == "RegisterNode"), Steps.Single(method => method.Name == "CreateNetwork"));
            var made = step.Invoke(transaction, BindingFlags.DoNotWrapExceptions, null, For(step), null);
            if (made is NodeId node) _newNodes.Add(node);
            if (made is (NodeId enrolled, NetworkId)) _newNodes.Add(enrolled);
            if (made is NetworkRef network) _newNetworks.Add(network);
        }

        return transaction;
    }

    private object? For(Type type, string name) => (Nullable.GetUnderlyingType(type) ?? type).Name switch
    {
        nameof(CancellationToken) => CancellationToken.None,
        nameof(Boolean) => Any(true, true, false),
        nameof(UInt32) when name is "first" or "last" => Usually(name == "first" ? 1u : 3u, 0u, uint.MaxValue),
        nameof(UInt32) => keys.Count > 0 ? Usually(Any(keys).KeyId, 0u) : 1u,
        nameof(String) when name == "document" => Any([.. Documents, null]),
        nameof(String) when name is "key" or "joinKey" && keys.Count > 0 => Text(Any(keys).Key),
        nameof(String) => Text("one", "two", "a-token-of-some-length"),
        nameof(NodeId) => Node(),
        nameof(NetworkId) => Network(),
        nameof(Membership.Client.NetworkRef) => NetworkRef(),
        nameof(Membership.Scope) => Scope(),
        nameof(ScopeRef) => Any(Scope(), NetworkRef(), NetworkRef().Member(Node())),
        nameof(PublicKey) => Usually(Any(NodeKeys).PublicKey, default(PublicKey)),
        nameof(NodeKey) => Any(NodeKeys),
        nameof(Role) => Word<Role>(),
        nameof(JoinRule) => Word<JoinRule>(),
        nameof(IPNetwork) => Range(),
        nameof(TimeSpan) => Lifetime(),
        nameof(Membership.Expiry) => Expiry(),
        nameof(QueryOptions) or nameof(ListOptions) => Any(null, Options()),
        nameof(Membership.Client.Transaction) => Transaction(),
        nameof(Condition) => Any(Condition.Exists(Membership.Scope.Of(Node())), Condition.Absent(Membership.Scope.Of(Network()), "one"), Condition.UnchangedSince(Any(1ul, 999ul), Scope())),
        nameof(NodeSelection) => Selection(),
        nameof(ValueSelection) => new ValueSelection(Scope()) { Name = Text(null, "one"), Nested = Any(true, false) },
        nameof(PeerSelection) => new PeerSelection(Node()) { Network = Any(null, (NetworkId?)Network()), Values = [Text("one")!, "two"] },
        nameof(PeerRules) => Any(PeerRules.Everybody, PeerRules.Nobody, Pairs(), Pairs()),
        nameof(AuditFilter) => Any(null, new AuditFilter { Network = Any(null, (NetworkId?)Network()), Action = Text(null, "network.joined") }),
        nameof(ValueContent) => new ValueContent(Word<ValueKind>(), Usually(Encoding.UTF8.GetBytes(Any(Documents)), [0xff], new byte[5 << 20])),
        nameof(PolicyChange) => new PolicyChange { MaxMembers = Any<uint?>(null, 9, uint.MaxValue), AllowedPorts = Any<uint[]?>(null, [22, 22], [70_000]), Description = Text("one") },
        nameof(NewJoinKey) => new NewJoinKey
        {
            Label = Text("one"),
            Expiry = Expiry(),
            Uses = Usually(Any<uint?>(null, 2, NewJoinKey.Unlimited), 0u),
            Tags = Tags(),
            MemberLifetime = Lifetime(),
            Enrols = Usually(true, false),
            NodeLifetime = Lifetime(),
            ExternalId = Any(null, null, Text("one")),
        },
        nameof(Enrolment) => Enrolment.Create(Any(NodeKeys), (string?)For(typeof(string), "key") ?? "", Usually(Handlers.ReplicaHost.ClusterId, "other")),
        nameof(ValueDeclaration) => new ValueDeclaration(Text("one", "two")!)
        {
            Unique = Any(true, false),
            Readers = Word<ValueAccess>(),
            Writers = Word<ValueAccess>(),
            Scopes = Word<ScopeKinds>(),
        },
        nameof(NewNetwork) => new NewNetwork
        {
            Creator = Usually<NodeId?>(Node(), [null]),
            Name = Text($"n{Any(1, 2, 3, 4, 5, 6)}")!,
            JoinRule = Word<JoinRule>(),
            JoinToken = Text(null, null, "a-token-of-some-length"),
            AdminToken = Text(null, "a-token-of-some-length"),
            Enterprise = Usually(true, false),
            Rules = Any(null, new RuleSet(Usually(3u, 0u), new("24h", 86_400_000_000_000), 1, 1, Word<PruneBy>(), FillHow.Unset, null)),
            ExprPolicy = Any(null, Documents[0], Any(Documents)),
        },
        _ when name == "tags" => Tags(),
        _ when name == "roles" => new PreAssignment[] { new(Text("one")!, Word<Role>()) },
        _ => throw new NotSupportedException($"Add values for the parameter {name} of the type {type}."),
    };
}
