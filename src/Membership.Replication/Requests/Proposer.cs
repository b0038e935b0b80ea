using System.Buffers;
using System.Runtime.InteropServices;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Requests;

/// <summary>
/// Writes the waiting proposals to the log, one entry at a time. While an entry is in flight, new proposals collect for the next entry, so entries grow
/// with the load. With two entries in flight, entries would be smaller, and the additional entries would cost more than they gain.
/// </summary>
/// <remarks>Any thread may enqueue; one task runs the loop. A proposer belongs to one leadership.</remarks>
internal sealed class Proposer
{
    // An idle leader checks at least this often whether it must make an entry of its own.
    private static readonly TimeSpan IdlePeriodMax = TimeSpan.FromMilliseconds(250);

    // While cluster time is ahead of the clock, the leader tries to set it back. This is the time between these attempts.
    private static readonly TimeSpan AheadPeriodMax = TimeSpan.FromSeconds(5);

    // The time between entries while members of deleted networks or expired records wait. Each entry removes some of them.
    private static readonly TimeSpan RemovalPeriodMax = TimeSpan.FromMilliseconds(50);

    private readonly ReplicaCluster _cluster;
    private readonly LeadershipEpoch _epoch;
    private readonly EpochClock _clock;
    private readonly Limits _limits;
    private readonly TimeSpan _clockEntryPeriod;
    private readonly TimeSpan _idlePeriod;
    private readonly FairQueue _queue;
    private readonly ArrayBufferWriter<byte> _entry = new();
    private readonly List<ReadOnlyMemory<byte>> _mutations = [];
    private readonly LeaderEntries _own;
    private readonly CommitNotice _notice;
    private readonly TimeProvider _time;
    private readonly ReplicaMeter _meter;
    private Task _arrival = Task.CompletedTask;
    private volatile bool _isClosed;

    public Proposer(
        ReplicaCluster cluster, LeadershipEpoch epoch, EpochClock clock, LeaderEntries own, CommitNotice notice,
        MembershipReplicaOptions options, TimeProvider time, ReplicaMeter meter)
    {
        _cluster = cluster;
        _epoch = epoch;
        _clock = clock;
        _own = own;
        _notice = notice;
        _time = time;
        _meter = meter;
        _limits = options.Limits;
        _clockEntryPeriod = TimeSpan.FromMilliseconds(options.ClockEntryPeriodMs);
        _idlePeriod = _clockEntryPeriod < IdlePeriodMax ? _clockEntryPeriod : IdlePeriodMax;
        _queue = new(options.QueueLengthMax, options.Limits, ProcessResources.QueueBytesMax);
    }

    /// <summary>The term of the leadership.</summary>
    public long Term => _epoch.Term;

    /// <summary>The number of waiting proposals.</summary>
    public int Waiting => _queue.Length;

    /// <summary>
    /// Queues a proposal. The proposal is refused at once when it is too large for an entry, when the queue is full, or when the leadership is over.
    /// </summary>
    public void Enqueue(PendingProposal proposal)
    {
        if (!EntryFormat.Fits(1, proposal.Encoded.Length, _limits)) proposal.TryAnswer(new(Code.InvalidArgument, 0));
        else if (_queue.Add([proposal]) == 0) Refuse(proposal);
    }

    /// <summary>Queues proposals in order. When the queue has no room for a proposal, that proposal and all later ones are refused.</summary>
    public void Enqueue(IReadOnlyList<PendingProposal> proposals)
    {
        var sound = new List<PendingProposal>(proposals.Count);
        foreach (var proposal in proposals)
        {
            if (EntryFormat.Fits(1, proposal.Encoded.Length, _limits)) sound.Add(proposal);
            else proposal.TryAnswer(new(Code.InvalidArgument, 0));
        }

        for (var i = _queue.Add(CollectionsMarshal.AsSpan(sound)); i < sound.Count; i++) Refuse(sound[i]);
    }

    /// <summary>
    /// Runs until the leadership ends, an entry fails, or the token is cancelled. After <see cref="Finish"/>, the method ends as soon as the waiting
    /// proposals are written.
    /// </summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_epoch.Token, stop);
        while (await WaitForWorkAsync(end.Token).ConfigureAwait(false))
        {
            var batch = await ReplicateAsync(_queue.Take(), end.Token).ConfigureAwait(false);

            // An entry of this leadership was applied, so the state here is the latest.
            _entry.ResetWrittenCount();
            if (_own.TryWrite(_entry)) await ReplicateAsync(_entry.WrittenMemory, new Batch(_epoch.Term, []), end.Token).ConfigureAwait(false);

            // Callers often propose again as soon as they have an answer. The loop waits a moment for them, so that the next entry contains these
            // proposals.
            if (batch.Continuations is { } continuations) await continuations.WaitAsync(ContinuationTracker.WaitMax, _time, end.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Accepts no more proposals. The loop ends after it has written the waiting ones.</summary>
    public void Finish()
    {
        _isClosed = true;
        _queue.Complete();
    }

    /// <summary>Accepts no more proposals. Answers the waiting ones with NotLeader, because they were never written to the log.</summary>
    public void Close()
    {
        Finish();
        while (!_queue.IsEmpty)
        {
            foreach (var proposal in _queue.Take()) proposal.TryAnswer(new(Code.NotLeader, 0));
        }
    }

    // True after a long idle time or a correction of the clock. In both cases the leader writes an entry at once, so that callers soon see the right
    // cluster time.
    private bool IsTimeFarBehind => _own.ClusterTime is > 0 and var time && _clock.NowMs - time > 2 * _clockEntryPeriod.TotalMilliseconds;

    // True when cluster time is too far ahead of the clock. An entry sets cluster time back as soon as that is safe.
    private bool IsTimeAhead => _own.ClusterTime - _clock.NowMs > _limits.TimeAheadMaxMs;

    private TimeSpan EntryPeriod
    {
        get
        {
            var period = _own.HasLeftovers ? RemovalPeriodMax : IsTimeAhead ? AheadPeriodMax : _clockEntryPeriod;
            return period < _clockEntryPeriod ? period : _clockEntryPeriod;
        }
    }

    private void Refuse(PendingProposal proposal) => proposal.TryAnswer(new(_isClosed ? Code.NotLeader : Code.Overloaded, 0));

    // Waits for proposals, or until the leader has to write an entry of its own. Also returns after some time without work. The leader then writes an entry
    // without mutations, which advances cluster time and removes expired data. Returns false when the loop must end.
    private async ValueTask<bool> WaitForWorkAsync(CancellationToken end)
    {
        var since = _time.GetTimestamp();
        var check = _own.NextUpgradeCheck;
        while (_queue.IsEmpty && !_isClosed && !_own.AreDue && !_own.IsTimeDue(_clock.NowMs) && !IsTimeFarBehind && _time.GetElapsedTime(since) < EntryPeriod)
        {
            end.ThrowIfCancellationRequested();
            _notice.Send();
            if (_arrival.IsCompleted) _arrival = _queue.WaitAsync(CancellationToken.None).AsTask();
            var work = check is null ? _arrival : Task.WhenAny(_arrival, check);
            var pause = EntryPeriod < _idlePeriod ? EntryPeriod : _idlePeriod;
            await _time.PauseUntilAsync(work, pause, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            check = _own.NextUpgradeCheck;
        }

        end.ThrowIfCancellationRequested();
        return !_isClosed || !_queue.IsEmpty;
    }

    private async Task<Batch> ReplicateAsync(List<PendingProposal> proposals, CancellationToken end)
    {
        using var entry = ProposalTrace.Entry(proposals, _epoch.Term);
        if (proposals.Count > 0) _meter.CommitBatch.Record(proposals.Count);
        var batch = new Batch(_epoch.Term, proposals) { Entry = entry.Activity, Traces = _meter.Changes };
        await ReplicateAsync(Write(proposals), batch, end).ConfigureAwait(false);
        return batch;
    }

    // Only the leadership's own token cancels the append. The token in 'end' ends only the wait for the append.
    private async Task ReplicateAsync(ReadOnlyMemory<byte> content, Batch batch, CancellationToken end)
    {
        try
        {
            // The call returns when this replica has applied the entry. The state machine answers the proposals, because only the state machine knows the
            // term of the applied entry.
            var entry = new BinaryLogEntry { Term = _epoch.Term, CommandId = LogEntry.MembershipCommand, Content = content, Context = batch };
            var began = _time.GetTimestamp();
            await _cluster.ReplicateAsync(entry, _epoch.Token).AsTask().MayBeAbandoned().WaitAsync(end).ConfigureAwait(false);
            _meter.CommitDuration.Record(_time.GetElapsedTime(began).TotalSeconds);
        }
        finally
        {
            batch.Abandon();
        }
    }

    // All entries share one buffer. This is safe because the log copies the buffer, and because the next entry is written only after the present entry is
    // done.
    private ReadOnlyMemory<byte> Write(List<PendingProposal> proposals)
    {
        _entry.ResetWrittenCount();
        _mutations.Clear();
        foreach (var proposal in proposals) _mutations.Add(proposal.Encoded);
        EntryFormat.Write(_entry, _clock.NowMs, CollectionsMarshal.AsSpan(_mutations));
        return _entry.WrittenMemory;
    }
}
