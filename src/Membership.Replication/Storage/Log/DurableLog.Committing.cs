using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Storage;

// Stores the commit index, the term and the vote. Also detects a leader whose log lacks entries that this replica knows to be committed.
internal sealed partial class DurableLog : IPersistentState
{
    // The log is written in frames. Each frame contains the commit index at the time of its creation. If no frame is created during this period after a commit,
    // a frame without entries stores the commit index.
    private static readonly TimeSpan NotePeriod = TimeSpan.FromMilliseconds(50);

    private readonly ITimer _noteTimer;
    private EntryId _reported;
    private long _notedCommit;
    private long _notedWhenScheduled;
    private bool _isNoteScheduled;

    /// <summary>The highest index that a leader has reported as committed. This log may not have that entry yet.</summary>
    public long ReportedCommitIndex
    {
        get
        {
            lock (_sync) return _reported.Index;
        }
    }

    /// <summary>Commits entries up to <paramref name="endIndex"/> once they are on the disk.</summary>
    /// <returns>The number of entries that this call committed.</returns>
    public new ValueTask<long> CommitAsync(long endIndex, CancellationToken token = default)
    {
        ThrowIfFailed();
        LogPosition end;
        lock (_sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, _entries.LastIndex);
            end = _entries[endIndex]?.End ?? default;
        }

        var written = _writer.WaitAsync(end);
        return written.IsCompletedSuccessfully ? new(Commit(endIndex)) : WaitAsync();

        async ValueTask<long> WaitAsync()
        {
            await written.WaitAsync(token).ConfigureAwait(false);
            return Commit(endIndex);
        }
    }

    /// <summary>Returns the id of the last committed entry.</summary>
    public EntryId ReadLastCommitted()
    {
        lock (_sync)
        {
            var index = _apply.Committed;
            return new(index, _entries.TryGetTerm(index, out var term) ? term : 0);
        }
    }

    /// <summary>
    /// Commits an entry that a leader has reported as committed, as soon as this log has it on the disk. Two logs with the same entry also have the same earlier
    /// entries. So an entry with the same index but another term commits nothing.
    /// </summary>
    public void NoteCommit(EntryId entry)
    {
        lock (_sync)
        {
            if (entry.Index > _reported.Index && entry.Term > 0) _reported = entry;
        }

        CommitReported();
    }

    /// <summary>Begins a write of the slower kind that changes nothing, so that <see cref="Flushes"/> learns the disk's present speed.</summary>
    public void MeasureDisk()
    {
        if (Flushes.IsVoteSlowest) _ = ChangeVoteAsync(static vote => vote, CancellationToken.None).AsTask().MayBeAbandoned();
        else lock (_sync) WriteCommitNote(evenIfNoted: true);
    }

    private void CommitReported()
    {
        LogEntry? entry;
        lock (_sync) entry = !_isClosed && _reported.Index > _apply.Committed && IsKnown(_reported.Index, _reported.Term) ? _entries[_reported.Index] : null;
        if (entry is not null && _writer.WaitAsync(entry.End).IsCompletedSuccessfully) Commit(entry.Index);
    }

    private long Commit(long index)
    {
        var more = _apply.Commit(index);
        if (more == 0) return 0;
        RemoveBelowSnapshot();
        if (!Interlocked.Exchange(ref _isNoteScheduled, true)) ScheduleNote();
        return more;
    }

    private void ScheduleNote()
    {
        lock (_sync) _notedWhenScheduled = _notedCommit;
        _noteTimer.Change(NotePeriod, Timeout.InfiniteTimeSpan);
    }

    // New frames store the commit index, too. So a separate note is written only after a period without new frames.
    private void OnNoteTimer()
    {
        bool isIdle;
        lock (_sync)
        {
            isIdle = _notedCommit == _notedWhenScheduled;
            if (isIdle)
            {
                Volatile.Write(ref _isNoteScheduled, false);
                WriteCommitNote();
            }
        }

        if (!isIdle) ScheduleNote();
    }

    // Writes a frame that has no entries, only the commit index. A replica that starts without a leader reads from it which entries were committed. No caller
    // waits for this write.
    private void WriteCommitNote(bool evenIfNoted = false)
    {
        if (_isClosed || (_notedCommit >= _apply.Committed && !evenIfNoted) || _writer.Failed.IsFaulted) return;
        try
        {
            _writer.Append(_entries.LastIndex + 1, [], _notedCommit = _apply.Committed);
        }
        catch (LogFailedException)
        {
            // The log has failed. The next append or wait throws the same exception.
        }
    }

    /// <summary>
    /// Called when another replica connects over Raft or sends entries. Fails the log if this replica has created its cluster alone. This contact shows that
    /// the other replica has this one among its voters. So this replica once belonged to the other replica's cluster, lost its folder and created a new
    /// cluster. Entries of the two clusters can have the same indexes and terms, so a comparison of the logs would not show the difference.
    /// </summary>
    /// <exception cref="LogFailedException">The other replica belongs to another cluster. This replica must stop.</exception>
    public void RequireOwnCluster()
    {
        // A replica that is being added learns from a configuration entry that it has a vote. After that, it may lead this cluster.
        if (!_callbacks.IsSoleVoter() || FindConfigurations(after: 0).Count > 0) return;
        throw Fail(
            "Another replica with this cluster id has this one among its voters, but this one has created a new cluster on an empty folder. To join the other "
            + "cluster again, start this replica on an empty folder without Bootstrap, then remove it from that cluster and add it again. "
            + "To keep the new cluster, stop the other replica permanently.");
    }

    /// <summary>Returns the indexes of the configuration entries after an index, in their order.</summary>
    public IReadOnlyList<long> FindConfigurations(long after)
    {
        lock (_sync) return _entries.FindConfigurations(after);
    }

    // In Raft, every new leader has all committed entries. If a leader has a different entry at a committed index, the cluster has lost changes. This replica
    // must not follow such a leader, because it would lose the changes, too.
    private void RequireSameHistory(List<ReceivedEntry> received, long startIndex, int committed)
    {
        for (var i = 0; i < committed; i++)
        {
            if (_entries[startIndex + i] is not { } own || own.Term == received[i].Term) continue;
            throw Fail(
                $"At index {own.Index}, the leader has an entry of term {received[i].Term}, but one of term {own.Term} was committed here: "
                + "the cluster has lost committed changes.");
        }
    }

    private LogFailedException Fail(string problem)
    {
        var fault = new ReplicaFault(ReplicaFaultKind.HistoryLost, problem);
        return _apply.Fail(new(fault.Message, new ReplicaFaultException(fault)));
    }

    /// <inheritdoc cref="VoteFile.TermEnded"/>
    public CancellationToken TermEnded => _folder.Vote.TermEnded;

    long IPersistentState.Term => _folder.Vote.Current.Term;

    // While this replica has not voted in the term, the Raft package expects true for any candidate.
    bool IPersistentState.IsVotedFor(in ClusterMemberId id) => _folder.Vote.Current.Candidate is not { } candidate || candidate == id;

    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token) =>
        (await ChangeVoteAsync(vote => new(vote.Term + 1, member), token).ConfigureAwait(false)).Term;

    async ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token) =>
        await ChangeVoteAsync(vote => new(term, resetLastVote ? null : vote.Candidate), token).ConfigureAwait(false);

    async ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token) =>
        await ChangeVoteAsync(vote => vote with { Candidate = member }, token).ConfigureAwait(false);

    private ValueTask<Vote> ChangeVoteAsync(Func<Vote, Vote> change, CancellationToken token) => _folder.Vote.ChangeAsync(change, Flushes, _apply.Scheduler, token);
}
