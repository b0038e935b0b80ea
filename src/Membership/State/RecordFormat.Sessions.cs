using System.Collections.Immutable;
using Membership.Serialization;

namespace Membership.State;

internal static partial class RecordFormat
{
    private const int SessionFields = 8;
    private const int OutcomeFields = 13;

    public static void Write(ref FieldWriter w, in SessionKey key, Session session)
    {
        w.WriteArrayHeader(session.Signatures.IsEmpty ? SessionFields : SessionFields + 1);
        Write(ref w, key);
        w.Write(session.MinSequence);
        w.Write(session.LastUse);
        w.Write(session.LastUseRevision);
        w.Write(session.GreatestIssuedAt);
        if (session.Signatures.IsEmpty) return;
        w.WriteArrayHeader(session.Signatures.Length);
        foreach (var (id, second, attempt) in session.Signatures)
        {
            w.WriteArrayHeader(3);
            w.Write(id);
            w.Write(second);
            w.Write(attempt);
        }
    }

    public static (SessionKey Key, Session Session) ReadSession(ref FieldReader r)
    {
        var hasSignatures = r.ReadArrayHeaderOfOneMore(SessionFields);
        var key = ReadSessionKey(ref r);
        return (key, new(owner: null)
        {
            MinSequence = r.ReadUInt64(),
            LastUse = r.ReadTime(),
            LastUseRevision = r.ReadUInt64(),
            GreatestIssuedAt = r.ReadTime(),
            Signatures = hasSignatures ? ReadSignatures(ref r) : [],
        });
    }

    public static void Write(ref FieldWriter w, in SessionKey key, ulong sequence, in StoredOutcome outcome)
    {
        w.WriteArrayHeader(outcome.Transaction is null ? OutcomeFields : OutcomeFields + 1);
        Write(ref w, key);
        w.Write(sequence);
        w.Write(outcome.Content);
        w.Write(outcome.Revision);
        w.Write((ushort)outcome.Code);
        Write(ref w, outcome.Results);
        if (outcome.Transaction is { } transaction) Write(ref w, transaction);
    }

    public static (SessionKey Key, ulong Sequence, StoredOutcome Outcome) ReadOutcome(ref FieldReader r)
    {
        var isTransaction = r.ReadArrayHeaderOfOneMore(OutcomeFields);
        var (key, sequence) = (ReadSessionKey(ref r), r.ReadUInt64());
        return (key, sequence, new(r.ReadFingerprint(), r.ReadUInt64(), (Code)r.ReadUInt16(), ReadResults(ref r))
        {
            Transaction = isTransaction ? ReadTransaction(ref r) : null,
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

    private static void Write(ref FieldWriter w, in Results results)
    {
        w.Write(results.Node);
        w.Write(results.Network);
        w.Write((byte)results.Role);
        w.Write(results.Number);
        w.Write(results.Flag);
    }

    private static Results ReadResults(ref FieldReader r) =>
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
        var steps = ImmutableArray.CreateBuilder<Results>();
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
