using System.Runtime.CompilerServices;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Follower = DotNext.IO.Log.ILogEntryConsumer<
    DotNext.Net.Cluster.Consensus.Raft.IRaftLogEntry, DotNext.Net.Cluster.Consensus.Raft.Result<DotNext.Net.Cluster.Consensus.Raft.ReplicationStatus>>;
using LogEntry = Membership.Replication.Storage.LogEntry;

namespace Membership.Replication.Raft;

/// <summary>
/// The leader's flow control. The package would send a follower all missing entries in one request, which could exceed the time limit of a request. So each
/// request contains only as many bytes as the connection to the follower can transfer within that limit. The other entries follow in later requests.
/// </summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="requestTimeout">The time limit of a request to a follower.</param>
/// <param name="transfer">Sends large entries and snapshots before the Raft requests that refer to them; null to send only Raft requests.</param>
/// <param name="time">The clock.</param>
internal sealed class FollowerSender(TimeSpan requestTimeout, FollowerTransfer? transfer, TimeProvider time) : IFollowerSender
{
    private readonly ConditionalWeakTable<object, FollowerLink> _links = [];

    /// <summary>Raised when a follower has stored a part of a round's entries, so that it can receive the next part without waiting for a heartbeat.</summary>
    public event Action? FollowerAdvanced;

    /// <inheritdoc/>
    public ValueTask<Result<ReplicationStatus>> SendAsync(
        DurableLog log, Follower follower, long startIndex, long endIndex, CancellationToken token)
    {
        var link = _links.TryGetValue(follower, out var known) ? known : _links.GetValue(follower, _ => NewLink(follower));
        link.OnRequest(startIndex);

        // The package queues up to 16 rounds for a slow follower, and would send the entries of one round per request. If a later round has committed more,
        // this round is decided, so the response cannot affect a commit.
        endIndex = long.Max(endIndex, log.LastCommittedEntryIndex);
        var entries = log.ReadForFollower(follower, startIndex, endIndex, link.RequestBytesMax, out var snapshot);
        if (snapshot is not null) return CommitGuard.CountIf(snapshot.Index >= endIndex, SendSnapshotAsync(log, follower, link, snapshot, token));
        var bytes = 0L;
        foreach (var entry in entries) bytes += entry.Payload.Length;
        var isWhole = startIndex + entries.Length > endIndex;
        var sent = bytes <= FollowerLink.RequestBytesMin / 2 && isWhole
            ? follower.ReadAsync<LogEntry, LogEntry[]>(entries, null, token)
            : SendMeasuredAsync(follower, link, entries, bytes, isWhole, token);
        return CommitGuard.CountIf(isWhole, sent);
    }

    private FollowerLink NewLink(Follower follower)
    {
        var introduction = new FollowerIntroduction();
        if (transfer is not null) _ = follower.ReadAsync<LogEntry, FollowerIntroduction>(introduction, null, CancellationToken.None).AsTask().MayBeAbandoned();
        return new(introduction.EndPoint, requestTimeout, time, introduction.Term);
    }

    private async ValueTask<Result<ReplicationStatus>> SendMeasuredAsync(
        Follower follower, FollowerLink link, LogEntry[] entries, long bytes, bool isWhole,
        CancellationToken token)
    {
        if (bytes > link.RequestBytesMax && transfer is not null && link.EndPoint is not null)
        {
            // A follower that lacks earlier entries cannot use this entry yet, so it gets the earlier ones first.
            var status = link.IsLogMatched ? await transfer.SendAsync(link, entries[0]).ConfigureAwait(false) : TransferStatus.InProgress;
            if (status == TransferStatus.Completed)
                return await follower.ReadAsync<IRaftLogEntry, IRaftLogEntry[]>([new EntryPlaceholder(entries[0])], null, token).ConfigureAwait(false);

            if (status == TransferStatus.InProgress)
            {
                // While the transfer is in progress, empty requests keep the follower from starting an election. After a failed one, no round
                // waits for the transfer.
                link.IsLogMatched = false;
                var answer = await follower.ReadAsync<LogEntry, LogEntry[]>([], null, token).ConfigureAwait(false);
                link.IsLogMatched = answer.Value.Result is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm;
                return CommitGuard.Uncounted(answer);
            }
        }

        var began = time.GetTimestamp();
        var isAnswered = false;
        try
        {
            var result = await follower.ReadAsync<LogEntry, LogEntry[]>(entries, null, token).ConfigureAwait(false);
            isAnswered = true;
            if (!isWhole && entries.Length > 0) FollowerAdvanced?.Invoke();
            return result;
        }
        finally
        {
            if (bytes > FollowerLink.RequestBytesMin / 2) link.RecordRequest(bytes, isAnswered ? time.GetElapsedTime(began) : TimeSpan.MaxValue);
        }
    }

    // A request with a snapshot fails until the follower has fetched the snapshot file. A failed request counts as a missing answer, which could cost the
    // leader its majority. So the follower receives empty requests until it has the file.
    private async ValueTask<Result<ReplicationStatus>> SendSnapshotAsync(
        DurableLog log, Follower follower, FollowerLink link, ISnapshot snapshot, CancellationToken token)
    {
        if (transfer is not null && link.EndPoint is not null && transfer.OfferSnapshot(link, snapshot) == TransferStatus.InProgress)
            return AsReachable(log, link, await SendHeartbeatAsync(follower, link, token).ConfigureAwait(false));
        var result = await follower.ReadAsync<IRaftLogEntry, IRaftLogEntry[]>([snapshot], snapshot.Index, token).ConfigureAwait(false);

        // A follower refuses a snapshot only when it has already committed the entries that the snapshot includes.
        return result.Value.Result == HeartbeatResult.Rejected ? AsReachable(log, link, result) : result;
    }

    // Sends an empty request. If the follower does not answer it, the follower is down. In that case, its silence on the peer channel is not a fault of that
    // channel, so the record of the silence is cleared.
    private static async ValueTask<Result<ReplicationStatus>> SendHeartbeatAsync(
        Follower follower, FollowerLink link, CancellationToken token)
    {
        try
        {
            return await follower.ReadAsync<LogEntry, LogEntry[]>([], null, token).ConfigureAwait(false);
        }
        catch
        {
            link.ClearSilence();
            throw;
        }
    }

    // Changes an answer so that the follower counts as reachable, but no entry counts as replicated. The package then continues at the same index, as after an
    // empty request. With the original answer, the package would begin one entry earlier after each rejected snapshot. A follower whose acknowledgement was
    // lost would receive the same snapshot again and again. An answer with a later term than the leader's stays unchanged, even if this replica has reached
    // that term in the meantime. If such an answer were reported as replicated, a linearizable read could count it as a confirmation of the leadership.
    private static Result<ReplicationStatus> AsReachable(DurableLog log, FollowerLink link, Result<ReplicationStatus> answer) =>
        answer.Term > (link.Term ?? ((IPersistentState)log).Term) ? answer : answer with { Value = answer.Value with { Result = HeartbeatResult.Replicated } };
}
