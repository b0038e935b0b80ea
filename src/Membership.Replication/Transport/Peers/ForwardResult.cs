using System.Buffers;
using System.Collections.Immutable;
using Membership.Replication.Storage;
using MessagePack;

namespace Membership.Replication.Transport;

/// <summary>The result of a forwarded batch as a whole. The numbers are part of the wire format and must never be reused.</summary>
internal enum ForwardVerdict : byte
{
    /// <summary>The result contains an outcome for each proposal.</summary>
    Decided = 0,

    /// <summary>The peer is not the leader, and nothing happened. Send the batch to the leader.</summary>
    NotLeader = 1,

    /// <summary>The batch was not sent, or the peer refused to read it. Nothing happened, so retrying is safe.</summary>
    Refused = 2,

    /// <summary>The batch was sent, but no answer arrived. It may have been applied, so retry only with the same request ids.</summary>
    Unknown = 3,
}

/// <summary>The result of a forwarded batch. Immutable.</summary>
internal sealed record ForwardResult
{
    private ForwardResult(ForwardVerdict verdict) => Verdict = verdict;

    /// <summary>The kind of result.</summary>
    public ForwardVerdict Verdict { get; }

    /// <summary>The outcomes in the order of the proposals; empty unless the batch was decided.</summary>
    public ImmutableArray<Outcome> Outcomes { get; private init; } = [];

    /// <summary>The id of the leader, as far as the peer knows. Only set for <see cref="ForwardVerdict.NotLeader"/>.</summary>
    public string? LeaderHint { get; private init; }

    /// <summary>The reason for a refused batch or an unknown result, for the log.</summary>
    public string? Reason { get; private init; }

    /// <inheritdoc cref="ForwardVerdict.Decided"/>
    public static ForwardResult Decided(ImmutableArray<Outcome> outcomes) => new(ForwardVerdict.Decided) { Outcomes = outcomes };

    /// <inheritdoc cref="ForwardVerdict.NotLeader"/>
    public static ForwardResult NotLeader(string? leaderHint) => new(ForwardVerdict.NotLeader) { LeaderHint = leaderHint };

    /// <inheritdoc cref="ForwardVerdict.Refused"/>
    public static ForwardResult Refused(string reason) => new(ForwardVerdict.Refused) { Reason = reason };

    /// <inheritdoc cref="ForwardVerdict.Unknown"/>
    public static ForwardResult Unknown(string reason) => new(ForwardVerdict.Unknown) { Reason = reason };
}

/// <summary>
/// The wire format of a <see cref="ForwardResult"/>: <c>[verdict, [outcome, …]]</c> when the batch was decided, and otherwise <c>[verdict, text or nil]</c>,
/// where the text is the leader's id or the reason.
/// </summary>
internal static class ForwardResultFormat
{
    public static byte[] Write(ForwardResult result)
    {
        var output = new ArrayBufferWriter<byte>(1024);
        var w = new MessagePackWriter(output);
        w.WriteArrayHeader(2);
        w.Write((byte)result.Verdict);
        if (result.Verdict == ForwardVerdict.Decided)
        {
            w.WriteArrayHeader(result.Outcomes.Length);
            foreach (var outcome in result.Outcomes) OutcomeFormat.Write(ref w, outcome);
        }
        else
        {
            w.Write(result.Verdict == ForwardVerdict.NotLeader ? result.LeaderHint : result.Reason);
        }

        w.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <exception cref="InvalidDataException">The answer has another format.</exception>
    public static ForwardResult Read(ReadOnlyMemory<byte> bytes, int proposalCount) => PeerFormat.Read(bytes, "forward result", (ref r) =>
    {
        PeerFormat.ReadArrayHeaderOf(ref r, 2);
        return (ForwardVerdict)r.ReadByte() switch
        {
            ForwardVerdict.Decided => ForwardResult.Decided(ReadOutcomes(ref r, proposalCount)),
            ForwardVerdict.NotLeader => ForwardResult.NotLeader(r.ReadString()),
            ForwardVerdict.Refused => ForwardResult.Refused(r.ReadString() ?? ""),
            ForwardVerdict.Unknown => ForwardResult.Unknown(r.ReadString() ?? ""),
            var verdict => throw new InvalidDataException($"verdict {(byte)verdict}"),
        };
    });

    private static ImmutableArray<Outcome> ReadOutcomes(ref MessagePackReader r, int count)
    {
        PeerFormat.ReadArrayHeaderOf(ref r, count);
        var outcomes = ImmutableArray.CreateBuilder<Outcome>(count);
        for (var i = 0; i < count; i++) outcomes.Add(OutcomeFormat.Read(ref r));
        return outcomes.MoveToImmutable();
    }
}

/// <summary>
/// The wire format of an <see cref="Outcome"/>: <c>[code, revision, repeated]</c>, or with results <c>[code, revision, repeated, node, network, role, number,
/// flag]</c>. Most outcomes have no results and take about eight bytes. The outcome of a transaction is <c>[code, revision, repeated, failed step, failed
/// condition, [results, …]]</c>, with -1 for a missing index.
/// </summary>
internal static class OutcomeFormat
{
    private const int FieldsWithoutResults = 3;
    private const int FieldsOfTransaction = 6;
    private const int Fields = 8;
    private const int FieldsOfResults = 5;

    public static void Write(ref MessagePackWriter w, in Outcome outcome)
    {
        var hasResults = outcome.Results != default;
        w.WriteArrayHeader(outcome.Transaction is not null ? FieldsOfTransaction : hasResults ? Fields : FieldsWithoutResults);
        w.Write((ushort)outcome.Code);
        w.Write(outcome.Revision);
        w.Write(outcome.Repeated);
        if (outcome.Transaction is { } transaction) Write(ref w, transaction);
        else if (hasResults) Write(ref w, outcome.Results);
    }

    private static void Write(ref MessagePackWriter w, TransactionOutcome transaction)
    {
        w.Write(transaction.FailedStep ?? -1);
        w.Write(transaction.FailedCondition ?? -1);
        w.WriteArrayHeader(transaction.Steps.Length);
        foreach (var results in transaction.Steps)
        {
            w.WriteArrayHeader(FieldsOfResults);
            Write(ref w, results);
        }
    }

    private static void Write(ref MessagePackWriter w, in Results results)
    {
        w.Write(results.Node.Value);
        w.Write(results.Network.Value);
        w.Write((byte)results.Role);
        w.Write(results.Number);
        w.Write(results.Flag);
    }

    /// <exception cref="InvalidDataException">The outcome has another format.</exception>
    public static Outcome Read(ref MessagePackReader r)
    {
        var fields = r.ReadArrayHeader();
        if (fields is not (FieldsWithoutResults or FieldsOfTransaction or Fields)) throw new InvalidDataException("outcome: number of fields");
        var code = (Code)r.ReadUInt16();
        var revision = r.ReadUInt64();
        var repeated = r.ReadBoolean();
        return new(code, revision, fields == Fields ? ReadResults(ref r) : default, repeated) { Transaction = fields == FieldsOfTransaction ? ReadTransaction(ref r) : null };
    }

    private static TransactionOutcome ReadTransaction(ref MessagePackReader r)
    {
        var (step, condition) = (r.ReadInt32(), r.ReadInt32());
        var steps = ImmutableArray.CreateBuilder<Results>();
        for (var count = r.ReadArrayHeader(); count > 0; count--)
        {
            PeerFormat.ReadArrayHeaderOf(ref r, FieldsOfResults);
            steps.Add(ReadResults(ref r));
        }

        return new() { FailedStep = step < 0 ? null : step, FailedCondition = condition < 0 ? null : condition, Steps = steps.DrainToImmutable() };
    }

    private static Results ReadResults(ref MessagePackReader r)
    {
        var node = new NodeId(r.ReadUInt32());
        var network = new NetworkId(r.ReadUInt16());
        var role = (Role)r.ReadByte();
        if (role > Role.Owner) throw new InvalidDataException("outcome: role");
        return new(node, network, role, r.ReadUInt32(), r.ReadBoolean());
    }
}

/// <summary>The wire format of a forwarded batch: <c>[proposal, …]</c>. Only the state machine reads the bytes of a proposal.</summary>
internal static class ProposalBatch
{
    /// <summary>The maximum number of proposals in a batch.</summary>
    public const int ProposalsMax = 256;

    /// <summary>The maximum size of a batch in bytes. A larger proposal is sent in a batch of its own.</summary>
    public const int BytesMax = 256 * 1024;

    /// <summary>The maximum size of a proposal in bytes. It is limited by the size of a log entry.</summary>
    public static readonly int ProposalBytesMax = Limits.Production.MutationBytesMax;

    /// <summary>Returns true when this number of proposals with this total size fits into a batch.</summary>
    public static bool Fits(int count, long bytes) => count switch
    {
        < 1 or > ProposalsMax => false,
        1 => bytes <= ProposalBytesMax,
        _ => bytes <= BytesMax,
    };

    /// <summary>Returns true when the lengths of the groups add up to the number of proposals.</summary>
    public static bool HasGroups(int count, IReadOnlyList<int> groups)
    {
        var left = count;
        foreach (var length in groups)
        {
            if (length < 1 || length > left) return false;
            left -= length;
        }

        return left == 0;
    }

    public static byte[] Write(IReadOnlyList<ReadOnlyMemory<byte>> proposals)
    {
        var output = new ArrayBufferWriter<byte>(4096);
        var w = new MessagePackWriter(output);
        w.WriteArrayHeader(proposals.Count);
        for (var i = 0; i < proposals.Count; i++) w.Write(proposals[i].Span);
        w.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <exception cref="InvalidDataException">The bytes are not a valid batch, or the batch exceeds a limit.</exception>
    public static ReadOnlyMemory<byte>[] Read(ReadOnlyMemory<byte> batch) => PeerFormat.Read(batch, "forwarded batch", static (ref r) =>
    {
        var count = r.ReadArrayHeader();
        if (count is < 1 or > ProposalsMax) throw new InvalidDataException($"{count} proposals");
        var proposals = new ReadOnlyMemory<byte>[count];
        long bytes = 0;
        for (var i = 0; i < count; i++)
        {
            proposals[i] = PeerFormat.ReadBytesInPlace(ref r);
            bytes += proposals[i].Length;
        }

        return Fits(count, bytes) ? proposals : throw new InvalidDataException($"{bytes} bytes");
    });
}
