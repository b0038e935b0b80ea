using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Readers;

/// <summary>Answers the requests of readers from this replica's log.</summary>
/// <param name="store">The state.</param>
/// <param name="log">The log.</param>
/// <param name="readers">The replicas that may ask.</param>
/// <param name="snapshots">Provides the published snapshot.</param>
/// <param name="voters">Provides the voters.</param>
/// <param name="freshness">The marks of this replica.</param>
/// <param name="confirmation">Renews the marks of a voter; null on a reader.</param>
/// <param name="reads">Confirms the state for a new reader.</param>
/// <param name="describe">Returns an answer with the term, the leader and the sources of this replica; null while the replica must not serve.</param>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class EntrySource(
    MembershipStore store, DurableLog log, ReaderList readers, SnapshotScheduler snapshots, ConfigurationCatchUp voters, Freshness freshness,
    VoterFreshness? confirmation, ReadBarrier reads, Func<PullAnswer?> describe, TimeProvider time)
{
    /// <summary>The longest wait for a new entry. An answer without entries still renews the reader's mark, and names the leader.</summary>
    public static readonly TimeSpan HoldMax = TimeSpan.FromMilliseconds(250);

    // A reader waits 2 s for an answer.
    private static readonly TimeSpan ConfirmMax = TimeSpan.FromSeconds(1);

    /// <summary>Answers a request.</summary>
    public async ValueTask<PullAnswer> AnswerAsync(PullRequest request, CancellationToken token)
    {
        var (arrived, pause) = (time.GetTimestamp(), TimeSpan.FromMilliseconds(request.PauseMs));
        if (pause > TimeSpan.Zero)
        {
            if (request.PreviousEnd is null || await request.PreviousEnd.ConfigureAwait(false) is not { } end) return new(PullVerdict.Unavailable);
            await time.PauseAsync(pause, token).ConfigureAwait(false);
            request = request with { Index = end.Index, Term = end.Term, Offset = 0 };
        }

        if (FindRefusal(request.Reader) is { } early)
        {
            // Voters that have lost their folders and founded the cluster again list no reader. The reader may have the last copy, so it must not count as removed.
            var isLost = early.Verdict == PullVerdict.Unlisted && confirmation is not null && await HasOtherHistoryAsync(request, token).ConfigureAwait(false);
            return isLost ? new(PullVerdict.OtherHistory) : early;
        }

        confirmation?.Renew();
        var isConfirmed = request.WantsConfirmation && await TryConfirmAsync(token).ConfigureAwait(false);
        if (await HasOtherHistoryAsync(request, token).ConfigureAwait(false)) return new(confirmation is null ? PullVerdict.Unavailable : PullVerdict.OtherHistory);
        if (request.BytesMax > 0) await HoldAsync(request.Index, HoldMax - pause, token).ConfigureAwait(false);

        // The caller is checked again after the last index is fixed. So a removed reader receives no entry from its removal on.
        var through = log.LastAppliedIndex;
        if (FindRefusal(request.Reader) is { } late) return late;
        if (IsOtherEntry(request)) return new(PullVerdict.Unavailable);
        var isBehind = request.BytesMax > 0 && request.Index < through;
        var entries = isBehind ? log.ReadCommitted(request.Index, through, request.BytesMax) : [];

        // The file of the next entry is damaged. Another source has the entry.
        if (isBehind && entries is []) return new(PullVerdict.Unavailable);
        var snapshot = entries is null && snapshots.Published is { } published && published.TryGetMemory(out var pointer) ? pointer.ToArray() : null;
        var (known, version) = voters.Version > request.VotersIndex ? await voters.ReadAsync(token).ConfigureAwait(false) : ([], 0);
        var mark = freshness.Mark;
        var now = time.GetTimestamp();
        return describe() is not { } answer ? new(PullVerdict.Unavailable) : answer with
        {
            StateIndex = store.AppliedIndex,
            IsConfirmed = isConfirmed,
            After = request.Index,
            Entries = ToSend(entries ?? [], request),
            Snapshot = snapshot,
            Voters = known.Length > 0 ? known : null,
            VotersIndex = version,
            FreshIndex = mark?.Index ?? 0,
            FreshAgeMs = mark is { } fresh ? (long)Math.Ceiling(time.GetElapsedTime(fresh.Timestamp, now).TotalMilliseconds) : null,
            HeldMs = (long)time.GetElapsedTime(arrived, now).TotalMilliseconds,
        };
    }

    // The index is read before the list. So a refusal shows that the state of this index, or a later one, does not list the reader.
    private PullAnswer? FindRefusal(string reader)
    {
        var index = store.AppliedIndex;
        var isListed = readers.Find(reader) is not null;
        return describe() is null ? new(PullVerdict.Unavailable) : isListed ? null : new(PullVerdict.Unlisted) { StateIndex = index };
    }

    // An old state may list a former reader with the same id. The new reader would take the removal of that reader for its own.
    private async Task<bool> TryConfirmAsync(CancellationToken token)
    {
        using var limit = new TimeLimit(ConfirmMax, time, token);
        try
        {
            await reads.ConfirmAsync(canGoElsewhere: true, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    // A reader has only committed entries. So after a linearizable read, a voter has the reader's last entry, unless the cluster has lost it.
    private async ValueTask<bool> HasOtherHistoryAsync(PullRequest request, CancellationToken token)
    {
        if (confirmation is not null && request.Index > log.LastCommittedEntryIndex)
        {
            using var limit = new TimeLimit(2 * HoldMax, time, token);
            if (await confirmation.ConfirmAsync(limit.Token).ConfigureAwait(false) < request.Index) return true;
        }

        return IsOtherEntry(request);
    }

    private bool IsOtherEntry(PullRequest request) => request.Index <= log.LastCommittedEntryIndex && log.FindTerm(request.Index) is { } term && term != request.Term;

    private async Task HoldAsync(long after, TimeSpan limit, CancellationToken token)
    {
        if (after < log.LastAppliedIndex) return;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        await time.PauseUntilAsync(log.WaitForApplyAsync(after + 1, ended.Token).AsTask(), limit, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        token.ThrowIfCancellationRequested();
    }

    // A large entry travels in parts, so that no answer exceeds the time limit on a slow link.
    private static RaftEntry[] ToSend(LogEntry[] entries, PullRequest request)
    {
        if (entries is not [var first, ..] || (request.Offset == 0 && first.Payload.Length <= request.BytesMax)) return Array.ConvertAll(entries, RaftEntry.Of);
        var rest = first.Payload[int.Min(request.Offset, first.Payload.Length)..];
        return [RaftEntry.Of(first) with { Payload = rest[..int.Min(rest.Length, request.BytesMax)] }];
    }
}
