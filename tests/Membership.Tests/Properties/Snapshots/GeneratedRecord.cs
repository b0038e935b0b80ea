using System.Net;
using Membership.Audit;
using Membership.Events;
using Membership.State;

namespace Membership.Tests.Properties.Snapshots;

/// <summary>A stored record with arbitrary fields. It bypasses the commands, so it reaches every field, but need not satisfy the invariants.</summary>
internal sealed class GeneratedRecord
{
    private readonly RecordKind _kind;
    private readonly Dictionary<string, ulong> _choices;
    private readonly object?[] _values;

    private GeneratedRecord(RecordKind kind, Dictionary<string, ulong> choices, Func<ulong> draw)
    {
        (_kind, _choices) = (kind, choices);
        var generator = new FieldGenerator(path => choices.TryGetValue(path, out var number) ? number : choices[path] = draw());
        _values = [.. StoreOf(kind).Method.GetParameters().Skip(1).Select(parameter => generator.Create(parameter.ParameterType, $"{kind}: {parameter.Name}"))];
    }

    /// <summary>
    /// Returns two records of each kind. In the first, every number is 1, so these records refer to each other and fill the indexes that span tables. The
    /// second is random.
    /// </summary>
    public static IEnumerable<(GeneratedRecord Linked, GeneratedRecord Random)> OfEveryKind(Random random) =>
        Enum.GetValues<RecordKind>().Select(kind => (new GeneratedRecord(kind, [], () => 1), new GeneratedRecord(kind, [], () => Draw(random))));

    /// <summary>Returns records that differ from this one in a single field.</summary>
    public IEnumerable<(string Field, GeneratedRecord Record)> Variants(Random random) =>
        from path in _choices.Keys
        let variant = new GeneratedRecord(_kind, new(_choices) { [path] = Draw(random) }, () => Draw(random))
        where StateFields.FindDifference(_values, variant._values) is not null
        select (path, variant);

    public MembershipState AddTo(MembershipState state)
    {
        var draft = new Draft(state);
        StoreOf(_kind).DynamicInvoke([draft, .. _values]);
        return draft.Publish(state.AppliedIndex + 2, state.AppliedTerm + 1);
    }

    // One bit is always set, so that no id equals that of a linked record.
    private static ulong Draw(Random random) => random.Next(4) == 0 ? 0 : (ulong)random.NextInt64() | 0x100;

    // The parameters after the draft are generated.
    private static Delegate StoreOf(RecordKind kind) => kind switch
    {
        RecordKind.Header => (Draft d, StateHeader header) => d.Header = header,
        RecordKind.Network => (Draft d, Network network) => d.PutNetwork(network),
        RecordKind.ExprPolicy => (Draft d, NetworkId network, ReadOnlyMemory<byte> document) => d.PutExprPolicy(network, document),
        RecordKind.PreAssignment => (Draft d, NetworkId network, PreAssignment assignment) => d.AddPreAssignment(network, assignment),
        RecordKind.FreedId => (Draft d, ulong deletedAt, NetworkId network) => d.AddFreedId(deletedAt, network),
        RecordKind.Node => (Draft d, NodeId id, Node node) => d.PutNode(id, node),
        RecordKind.FormerKey => (Draft d, KeyVersionKey key, PublicKey former) => d.AddFormerKey(key.Node, key.Version, former),
        RecordKind.Member => AddMember,
        RecordKind.Invite => (Draft d, MemberKey key, Invite invite) => d.AddInvite(key.Node, key.Network, invite),
        RecordKind.Session => (Draft d, SessionKey key, Session session) => d.PutSession(key, session),
        RecordKind.Outcome => AddOutcome,
        RecordKind.Audit => AddAuditRecord,
        RecordKind.ValueDeclaration => (Draft d, ValueDeclaration declaration) => d.PutDeclaration(declaration),
        RecordKind.Value => (Draft d, ValueKey key, ValueRow row) => d.PutValue(key, row),
        RecordKind.ValueEvent => AddValueEvent,
        RecordKind.KeyedOutcome => (Draft d, SessionKey key, KeyedOutcome keyed) => d.PutKeyedOutcome(key, keyed),
        RecordKind.NodeEnd => (Draft d, NodeId node, StoredNodeExpiry expiry) => d.PutNodeEnd(node, expiry),
        RecordKind.MemberEnd => (Draft d, MemberKey key, StoredMemberExpiry expiry) => d.PutMemberEnd(key.Network, key.Node, expiry),
        RecordKind.JoinKey => (Draft d, JoinKeyName name, JoinKeyRow key) => d.PutJoinKey(name, key),
        RecordKind.JoinRequest => (Draft d, MemberKey key, long createdAt) => d.AddJoinRequest(key.Network, key.Node, createdAt),
        RecordKind.Reader => (Draft d, ListedReader reader) => d.ChangeReader(new(reader.Id, reader.Address)),
        RecordKind.RemovedPair => (Draft d, KeyAndPair key, RemovedPair removed) => d.PutRemovedPair(key, removed),
        RecordKind.Removal => (Draft d, RemovalKey key, Removal removal) => d.PutRemoval(key, removal),
        RecordKind.Renewal => (Draft d, NodeId node, LatestRenewal renewal) => d.PutRenewal(node, renewal),
        RecordKind.Suspension => (Draft d, MemberKey key) => d.TrySetSuspension(new(key.Node, key.Network), isSuspended: true),
        RecordKind.Pool => (Draft d, PoolKey pool, PoolHistory history) => d.PutPool(pool, history),
        RecordKind.KeptExpiry => (Draft d, PairAndNetwork key, KeptExpiry expiry) => d.PutKeptExpiry(key, expiry),
        RecordKind.MachineSettings => PutMachineSettings,
        RecordKind.Seen => (Draft d, NodeId node, long time) => d.PutSeen(node, time),
        RecordKind.Claim => (Draft d, NodeId node, string hostName) => d.PutClaim(node, hostName),
        RecordKind.MemberName => (Draft d, NodeNetworkKey member, string name) => d.PutName(member, name),
        RecordKind.PendingEnrolment => (Draft d, NodeNetworkKey member, PendingEnrolment pending) => d.PutPending(member, pending),
        _ => throw new NotSupportedException($"Add the record kind {kind} to {nameof(GeneratedRecord)}."),
    };

    private static void AddMember(Draft draft, MemberKey key, Member member)
    {
        draft.AddMember(key.Network, key.Node, member);
        foreach (var (_, deleted) in draft.Tables.FreedIds)
        {
            if (deleted == key.Network) draft.RemoveMembersLater(deleted);
        }
    }

    // The settings compute their plan when they are constructed. A range has a valid prefix length, and no bits after it.
    private static void PutMachineSettings(Draft draft, string valueName, ushort range, bool isChosen, bool hasSteps)
    {
        var first = range % 2 == 0 ? IPAddress.Parse($"{range >> 8}.{range & 0xFF}.0.0") : IPAddress.Parse($"{range:x}::");
        draft.PutMachineSettings(new(valueName, range == 0 ? null : new(first, 16 + (range % 15)), isChosen, hasSteps));
    }

    private static void AddOutcome(Draft draft, bool inFirstSession, ulong sequence, StoredOutcome outcome)
    {
        List<KeyValuePair<SessionKey, Session>> sessions = [.. draft.Tables.Sessions];
        var (key, session) = sessions[inFirstSession ? 0 : 1];
        draft.AddOutcome(key, draft.UseSession(key, session), sequence, outcome);
    }

    private static void AddAuditRecord(Draft draft, ulong revision, long time) =>
        draft.AppendAudit(revision, new AuditChain().Append(++draft.Header.LastAuditNumber, ref draft.Header.AuditHead, EventAt(revision, time)));

    private static void AddValueEvent(Draft draft, ulong revision, long time)
    {
        var number = draft.NextValueEventNumber;
        draft.TryAppendValueEvent(number, revision, new AuditChain().EncodeValueEvent(number, draft.Header.LastAuditNumber, EventAt(revision, time)));
    }

    // Snapshots copy the encoded events, so one type of event is enough.
    private static AppliedEvent EventAt(ulong revision, long time) => new(revision, time, Actor.Admin(), "admin", null, new SigningKeyRotated(1, false));
}
