using System.Collections.Immutable;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>
/// The wire format of an <see cref="Outcome"/>: <c>[code, revision, repeated]</c>, or with results <c>[code, revision, repeated, node, network, role, number,
/// flag]</c>. Most outcomes have no results and take about eight bytes. The outcome of a transaction is <c>[code, revision, repeated, failed step, failed
/// condition, [results, …]]</c>, with -1 for a missing index. A rejected transaction with results, which needs state version 12, also has their five fields.
/// </summary>
internal static class OutcomeFormat
{
    private const int FieldsWithoutResults = 3;
    private const int FieldsOfTransaction = 6;
    private const int Fields = 8;
    private const int FieldsOfResults = 5;
    private const int FieldsOfRefusedTransaction = FieldsOfTransaction + FieldsOfResults;

    public static void Write(ref BufferWriterWriteBuffer w, in Outcome outcome)
    {
        var hasResults = outcome.Results != default && (outcome.Transaction is null || !outcome.IsOk);
        w.WriteArrayHeader((outcome.Transaction is null ? FieldsWithoutResults : FieldsOfTransaction) + (hasResults ? FieldsOfResults : 0));
        w.WriteUInt16((ushort)outcome.Code);
        w.WriteUInt64(outcome.Revision);
        w.WriteBoolean(outcome.Repeated);
        if (outcome.Transaction is { } transaction) Write(ref w, transaction);
        if (hasResults) Write(ref w, outcome.Results);
    }

    private static void Write(ref BufferWriterWriteBuffer w, TransactionOutcome transaction)
    {
        w.WriteInt32(transaction.FailedStep ?? -1);
        w.WriteInt32(transaction.FailedCondition ?? -1);
        w.WriteArrayHeader(transaction.Steps.Length);
        foreach (var results in transaction.Steps)
        {
            w.WriteArrayHeader(FieldsOfResults);
            Write(ref w, results);
        }
    }

    private static void Write(ref BufferWriterWriteBuffer w, in MutationResults results)
    {
        w.WriteUInt32(results.Node.Value);
        w.WriteUInt16(results.Network.Value);
        w.WriteByte((byte)results.Role);
        w.WriteUInt32(results.Number);
        w.WriteBoolean(results.Flag);
    }

    /// <exception cref="InvalidDataException">The outcome has another format.</exception>
    public static Outcome Read(ref ReadOnlySpanReadBuffer r)
    {
        var fields = r.ReadArrayHeader();
        if (fields is not (FieldsWithoutResults or FieldsOfTransaction or Fields or FieldsOfRefusedTransaction))
            throw new InvalidDataException("outcome: number of fields");
        var code = (Code)r.ReadUInt16();
        var revision = r.ReadUInt64();
        var repeated = r.ReadBoolean();
        var transaction = fields is FieldsOfTransaction or FieldsOfRefusedTransaction ? ReadTransaction(ref r) : null;
        var results = fields is Fields or FieldsOfRefusedTransaction ? ReadResults(ref r) : default;
        return new(code, revision, results, repeated) { Transaction = transaction };
    }

    private static TransactionOutcome ReadTransaction(ref ReadOnlySpanReadBuffer r)
    {
        var (step, condition) = (r.ReadInt32(), r.ReadInt32());
        var steps = ImmutableArray.CreateBuilder<MutationResults>();
        for (var count = r.ReadArrayHeader(); count > 0; count--)
        {
            PeerFormat.ReadArrayHeaderOf(ref r, FieldsOfResults);
            steps.Add(ReadResults(ref r));
        }

        return new() { FailedStep = step < 0 ? null : step, FailedCondition = condition < 0 ? null : condition, Steps = steps.DrainToImmutable() };
    }

    private static MutationResults ReadResults(ref ReadOnlySpanReadBuffer r)
    {
        var node = new NodeId(r.ReadUInt32());
        var network = new NetworkId(r.ReadUInt16());
        var role = (Role)r.ReadByte();
        if (role > Role.Owner) throw new InvalidDataException("outcome: role");
        return new(node, network, role, r.ReadUInt32(), r.ReadBoolean());
    }
}
