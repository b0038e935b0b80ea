using Membership.Replication.Storage;
using static Membership.Replication.Transport.PeerValues;

namespace Membership.Replication.Transport;

/// <summary>The request of a reader for committed entries.</summary>
/// <param name="Index">The index of the reader's last entry.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="BytesMax">The greatest size of the entries. With 0, the answer has no entries, and only describes the source.</param>
internal sealed record PullRequest(long Index, long Term, int BytesMax)
{
    /// <summary>The greatest <see cref="PauseMs"/>.</summary>
    public const int PauseMsMax = 100;

    /// <summary>The wire format.</summary>
    public static readonly PeerValue<PullRequest> Format = new PeerRecord<PullRequest>(new(0, 0, 0))
        .With("Index", I64, p => p.Index, (p, value) => p with { Index = value })
        .With("Term", I64, p => p.Term, (p, value) => p with { Term = value })
        .With("BytesMax", I32, p => p.BytesMax, (p, value) => p with { BytesMax = value })
        .With("Offset", I32, p => p.Offset, (p, value) => p with { Offset = value })
        .With("VotersIndex", I64, p => p.VotersIndex, (p, value) => p with { VotersIndex = value })
        .With("WantsConfirmation", Flag, p => p.WantsConfirmation, (p, value) => p with { WantsConfirmation = value })
        .With("PauseMs", I32, p => p.PauseMs, (p, value) => p with { PauseMs = value })
        .Build();

    /// <summary>The number of bytes of the next entry that the reader already has.</summary>
    public int Offset { get; init; }

    /// <summary>The log index of the voters that the reader knows; -1 when it knows none.</summary>
    public long VotersIndex { get; init; }

    /// <summary>Asks the source to make a linearizable read before it decides that the reader is listed.</summary>
    public bool WantsConfirmation { get; init; }

    /// <summary>
    /// Above 0 for a pull that was sent ahead. The source waits for the answer to the connection's previous pull, pauses for this time, and continues after that
    /// answer. It ignores the position in the request.
    /// </summary>
    public int PauseMs { get; init; }

    /// <summary>The <see cref="PullAnswer.End"/> of the connection's previous pull. It is not part of the wire format.</summary>
    public Task<EntryId?>? PreviousEnd { get; init; }

    /// <summary>The id of the caller. It comes from the connection, and is not part of the wire format.</summary>
    public string Reader { get; init; } = "";
}

/// <summary>The kinds of answers to a <see cref="PullRequest"/>. The numbers are part of the wire format and must never be reused.</summary>
internal enum PullVerdict
{
    /// <summary>The source is starting, has stopped, or doubts its state.</summary>
    Unavailable = 0,

    /// <summary>The source serves the reader.</summary>
    Served = 1,

    /// <summary>The state of the source does not list the reader.</summary>
    Unlisted = 2,

    /// <summary>The source is a voter, and the reader's last entry is not part of the cluster's history.</summary>
    OtherHistory = 3,
}

/// <summary>The answer to a <see cref="PullRequest"/>. A refusal contains at most <see cref="StateIndex"/>.</summary>
internal sealed record PullAnswer(PullVerdict Verdict)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<PullAnswer> Format = new PeerRecord<PullAnswer>(new(PullVerdict.Unavailable))
        .With("Verdict", I32, a => (int)a.Verdict, (a, value) => a with { Verdict = (PullVerdict)value })
        .With("StateIndex", I64, a => a.StateIndex, (a, value) => a with { StateIndex = value })
        .With("IsConfirmed", Flag, a => a.IsConfirmed, (a, value) => a with { IsConfirmed = value })
        .With("Term", I64, a => a.Term, (a, value) => a with { Term = value })
        .With("Leader", OptionalText, a => a.Leader, (a, value) => a with { Leader = value })
        .With("Via", ArrayOf(Text), a => a.Via, (a, value) => a with { Via = value })
        .With("FreshIndex", I64, a => a.FreshIndex, (a, value) => a with { FreshIndex = value })
        .With("FreshAgeMs", OptionalNumber(I64), a => a.FreshAgeMs, (a, value) => a with { FreshAgeMs = value })
        .With("HeldMs", I64, a => a.HeldMs, (a, value) => a with { HeldMs = value })
        .With("Voters", Optional(ArrayOf(Text)), a => a.Voters, (a, value) => a with { Voters = value })
        .With("VotersIndex", I64, a => a.VotersIndex, (a, value) => a with { VotersIndex = value })
        .With("Snapshot", Optional(Bytes), a => a.Snapshot, (a, value) => a with { Snapshot = value })
        .With("After", OptionalNumber(I64), a => a.After, (a, value) => a with { After = value })
        .With("Entries", PulledEntries.Format, a => (a.Entries, a.MayCompress), (a, value) => a with { Entries = value.Entries })
        .Build();

    /// <summary>The last index within the state of the source.</summary>
    public long StateIndex { get; init; }

    /// <summary>True when the read for <see cref="PullRequest.WantsConfirmation"/> has succeeded.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The term in which the source knows its leader.</summary>
    public long Term { get; init; }

    /// <summary>The id of the leader, as far as the source knows.</summary>
    public string? Leader { get; init; }

    /// <summary>The replicas through which the source receives its entries; empty for a voter.</summary>
    public string[] Via { get; init; } = [];

    /// <summary>An index that covers every change that was acknowledged more than <see cref="FreshAgeMs"/> before the answer.</summary>
    public long FreshIndex { get; init; }

    /// <summary>The age of <see cref="FreshIndex"/>; null when the source knows no such index.</summary>
    public long? FreshAgeMs { get; init; }

    /// <summary>The time between the arrival of the request and the answer.</summary>
    public long HeldMs { get; init; }

    /// <summary>The voters, each as the text of a known replica; null when the reader knows them.</summary>
    public string[]? Voters { get; init; }

    /// <summary>The log index of <see cref="Voters"/>.</summary>
    public long VotersIndex { get; init; }

    /// <summary>The pointer to a snapshot, if the source no longer has the next entry; otherwise null.</summary>
    public byte[]? Snapshot { get; init; }

    /// <summary>The index before <see cref="Entries"/>; null from a release that cannot answer pulls that were sent ahead.</summary>
    public long? After { get; init; }

    /// <summary>The entry after which a further pull can continue; null unless the answer has whole entries.</summary>
    public EntryId? End => After is { } after && Entries is [.., var last] && last.Payload.Length == last.Length ? new(after + Entries.Length, last.Term) : null;

    /// <summary>The next entries, or one part of a large entry. The payload of a part is shorter than the length of its entry.</summary>
    public RaftEntry[] Entries { get; init; } = [];

    /// <summary>False on a network in memory. Its traffic must not depend on the random keys in entries, because the simulator repeats its runs.</summary>
    public bool MayCompress { get; init; }
}
