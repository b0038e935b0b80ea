using System.Collections.Immutable;
using Membership.Serialization;

namespace Membership.State;

internal static partial class RecordFormat
{
    private const int SessionFields = 8;
    private const int OutcomeFields = 13;
    private const int RenewalFields = 8;

    public static void Write(ref FieldWriter w, in SessionKey key, Session session)
    {
        var optional = session.ExpiredBelow > 0 ? 2 : session.Signatures.IsEmpty ? 0 : 1;
        w.WriteArrayHeader(SessionFields + optional);
        Write(ref w, key);
        w.Write(session.MinSequence);
        w.Write(session.LastUse);
        w.Write(session.LastUseRevision);
        w.Write(session.GreatestIssuedAt);
        if (optional > 0) Write(ref w, session.Signatures);
        if (optional > 1) w.Write(session.ExpiredBelow);
    }

    public static (SessionKey Key, Session Session) ReadSession(ref FieldReader r)
    {
        var optional = ReadOptionalCount(ref r, SessionFields);
        var key = ReadSessionKey(ref r);
        return (key, new(owner: null)
        {
            MinSequence = r.ReadUInt64(),
            LastUse = r.ReadTime(),
            LastUseRevision = r.ReadUInt64(),
            GreatestIssuedAt = r.ReadTime(),
            Signatures = optional > 0 ? ReadSignatures(ref r) : [],
            ExpiredBelow = optional > 1 ? r.ReadUInt64() : 0,
        });
    }

    public static void Write(ref FieldWriter w, in SessionKey key, ulong sequence, in StoredOutcome outcome)
    {
        var optional = outcome.ExpiresAfter > 0 ? 2 : outcome.Transaction is null ? 0 : 1;
        w.WriteArrayHeader(OutcomeFields + optional);
        Write(ref w, key);
        w.Write(sequence);
        w.Write(outcome.Content);
        w.Write(outcome.Revision);
        w.Write((ushort)outcome.Code);
        Write(ref w, outcome.Results);
        if (outcome.Transaction is { } transaction) Write(ref w, transaction);
        else if (optional > 1) w.WriteNil();
        if (optional > 1) w.Write(outcome.ExpiresAfter);
    }

    public static (SessionKey Key, ulong Sequence, StoredOutcome Outcome) ReadOutcome(ref FieldReader r)
    {
        var optional = ReadOptionalCount(ref r, OutcomeFields);
        var (key, sequence) = (ReadSessionKey(ref r), r.ReadUInt64());
        return (key, sequence, new(r.ReadFingerprint(), r.ReadUInt64(), (Code)r.ReadUInt16(), ReadResults(ref r))
        {
            Transaction = optional == 0 || (optional > 1 && r.TryReadNil()) ? null : ReadTransaction(ref r),
            ExpiresAfter = optional > 1 ? r.ReadTime() : 0,
        });
    }

    public static void Write(ref FieldWriter w, in SessionKey key, in KeyedOutcome keyed)
    {
        w.WriteArrayHeader(3);
        Write(ref w, key, RequestId.KeySequence, keyed.Outcome);
        w.Write(keyed.LastUse);
        w.Write(keyed.LastUseRevision);
    }

    public static (SessionKey Key, KeyedOutcome Keyed) ReadKeyedOutcome(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        var (key, _, outcome) = ReadOutcome(ref r);
        return (key, new(outcome, r.ReadTime(), r.ReadUInt64()));
    }

    public static void Write(ref FieldWriter w, NodeId node, in LatestRenewal renewal)
    {
        w.WriteArrayHeader(RenewalFields);
        w.Write(node);
        w.Write(renewal.Id);
        w.Write(renewal.Content);
        w.Write(renewal.Revision);
        w.Write(renewal.Number);
        w.Write(renewal.MinSequence);
        w.Write(renewal.GreatestIssuedAt);
        w.Write(renewal.ExpiresAfter);
    }

    public static (NodeId Node, LatestRenewal Renewal) ReadRenewal(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(RenewalFields);
        var node = r.ReadNodeId();
        return (node, new(r.ReadRequestId(), r.ReadFingerprint(), r.ReadUInt64(), r.ReadUInt32())
        {
            MinSequence = r.ReadUInt64(),
            GreatestIssuedAt = r.ReadTime(),
            ExpiresAfter = r.ReadTime(),
        });
    }

    // A session and an outcome each end with up to two optional fields.
    private static int ReadOptionalCount(ref FieldReader r, int required) =>
        r.ReadArrayHeader(required + 2) - required is >= 0 and var optional ? optional : throw new FormatViolationException("wrong number of fields");

    private static void Write(ref FieldWriter w, ImmutableArray<UsedSignature> signatures)
    {
        w.WriteArrayHeader(signatures.Length);
        foreach (var (id, second, attempt) in signatures)
        {
            w.WriteArrayHeader(3);
            w.Write(id);
            w.Write(second);
            w.Write(attempt);
        }
    }

    private static ImmutableArray<UsedSignature> ReadSignatures(ref FieldReader r)
    {
        var signatures = ImmutableArray.CreateBuilder<UsedSignature>();
        for (var count = r.ReadArrayHeader(ushort.MaxValue); count > 0; count--)
        {
            r.ReadArrayHeaderOf(3);
            signatures.Add(new(r.ReadUInt64(), r.ReadUInt32(), r.ReadUInt32()));
        }

        return signatures.DrainToImmutable();
    }

    private static void Write(ref FieldWriter w, in MutationResults results)
    {
        w.Write(results.Node);
        w.Write(results.Network);
        w.Write((byte)results.Role);
        w.Write(results.Number);
        w.Write(results.Flag);
    }

    private static MutationResults ReadResults(ref FieldReader r) =>
        new(r.ReadNodeId(), r.ReadNetworkId(), FieldFormats.ReadRoleOrNone(ref r), r.ReadUInt32(), r.ReadBoolean());

    private static void Write(ref FieldWriter w, TransactionOutcome transaction)
    {
        w.WriteArrayHeader(3);
        w.WriteIndex(transaction.FailedStep);
        w.WriteIndex(transaction.FailedCondition);
        w.WriteArrayHeader(transaction.Steps.Length);
        foreach (var results in transaction.Steps)
        {
            w.WriteArrayHeader(5);
            Write(ref w, results);
        }
    }

    private static TransactionOutcome ReadTransaction(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        var (step, condition) = (r.ReadIndex(), r.ReadIndex());
        var steps = ImmutableArray.CreateBuilder<MutationResults>();
        for (var count = r.ReadArrayHeader(ushort.MaxValue); count > 0; count--)
        {
            r.ReadArrayHeaderOf(5);
            steps.Add(ReadResults(ref r));
        }

        return new() { FailedStep = step, FailedCondition = condition, Steps = steps.DrainToImmutable() };
    }

    private static void Write(ref FieldWriter w, in SessionKey key)
    {
        w.Write((byte)key.Kind);
        w.Write(key.Id);
        if (key.Kind == ActorKind.Key) w.Write(key.PublicKey);
        else w.WriteNil();
        w.Write(key.Client);
    }

    private static SessionKey ReadSessionKey(ref FieldReader r)
    {
        var kind = (ActorKind)r.ReadByte();
        if (kind is < ActorKind.Admin or > ActorKind.Key) throw new FormatViolationException("actor kind");

        var id = r.ReadUInt32();
        PublicKey key = default;
        if (kind == ActorKind.Key) key = r.ReadPublicKey();
        else if (!r.TryReadNil()) throw new FormatViolationException("actor with a key");
        return new(kind, id, key, r.ReadUInt64());
    }
}
