using System.Buffers;
using Membership.Replication.Raft;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Requests;

/// <summary>Creates the log entries that do not come from proposals: the state version and limit, changes of readers, and checkpoints.</summary>
internal sealed class LeaderEntries(MembershipStore store, VersionUpgrade upgrade, Checkpoints checkpoints)
{
    // While anything has an end, an idle leader writes entries with pauses between these two. A pause of more than 10 s would count as an outage.
    private const long PauseMinMs = 50;
    private const long PauseMaxMs = 5_000;

    // No caller is refused while all outcomes together are smaller than this size, and smaller than this part of the state's limit.
    private const long FewOutcomesBytes = 1 << 20;
    private const int FewOutcomesPart = 32;

    private volatile ReaderChange? _reader;

    /// <summary>The cluster time in Unix ms; 0 before the first entry.</summary>
    public long ClusterTime => store.Summary.ClusterTime;

    /// <summary>True while deleted networks still have members, or expired records wait. The next entries remove them.</summary>
    public bool HasLeftovers => store.Summary is { MembersOfDeleted: > 0 } or { TimeToNextEnd: 0 };

    /// <summary>Returns true when a node, a membership or a join key has reached its end, or when running time or session time must advance.</summary>
    /// <param name="now">The leader's time in Unix ms.</param>
    public bool IsTimeDue(long now)
    {
        var state = store.Summary;
        if (state.TimeToNextEnd is > 0 and var left) return now - state.ClusterTime >= Math.Clamp(left, PauseMinMs, PauseMaxMs);
        return HasManyOutcomes(state) && now - state.ClusterTime >= PauseMaxMs;
    }

    /// <summary>True when the leader has to write such an entry.</summary>
    public bool AreDue => upgrade.IsDue(store.Summary) || DueReader is not null || checkpoints.IsDue(store.Summary);

    /// <summary>The requested change of a reader; null when there is none, or when the state already contains it.</summary>
    public ReaderChange? DueReader => _reader is { } change && store.Readers.FirstOrDefault(reader => reader.Id == change.Id)?.Address != change.Address
        ? change
        : null;

    /// <summary>Requests a change of a reader; null withdraws the request.</summary>
    public void Request(ReaderChange? change) => _reader = change;

    /// <summary>Completes when an upgrade may have become due; null when the state has the newest version.</summary>
    public Task? NextUpgradeCheck => upgrade.NextCheck;

    /// <summary>Writes the next entry. Returns false when no entry is due. The leader must have applied all earlier entries.</summary>
    public bool TryWrite(IBufferWriter<byte> output)
    {
        var state = store.Summary;
        if (upgrade.IsDue(state)) upgrade.Write(output, state);
        else if (DueReader is { } reader) EntryFormat.WriteReaderChange(output, reader);
        else if (checkpoints.IsDue(state)) EntryFormat.WriteCheckpoint(output, new(state.AppliedIndex, state.Digest));
        else return false;
        return true;
    }

    // An entry ages outcomes by at most 10 s. With one entry a minute, a refused caller would wait six times as long as its answer says.
    private static bool HasManyOutcomes(in StateSummary state) =>
        state.OutcomeBytes >= FewOutcomesBytes || (state.Limit.BytesMax > 0 && state.OutcomeBytes >= state.Limit.BytesMax / FewOutcomesPart);
}
