using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Requests;

/// <summary>Runs one proposer for each leadership of this replica.</summary>
internal sealed class LeadershipLoop(
    ReplicaCluster cluster, DurableLog log, Func<LeadershipEpoch, EpochClock, Proposer> newProposer, Func<EpochClock, CancellationToken, Task<bool>> mayLead,
    Action changed, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(20);
    private readonly Lock _sync = new();
    private volatile Proposer? _current;
    private TaskCompletionSource? _held;
    private Task _leading = Task.CompletedTask;
    private volatile TaskCompletionSource<Leadership> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The proposer of the present leadership; null while this replica does not lead.</summary>
    public Proposer? Current => _current;

    /// <summary>The present leadership, or else the next one.</summary>
    public Task<Leadership> Begun => _begun.Task;

    /// <summary>True from a call of <see cref="HoldAsync"/> until its result is disposed.</summary>
    public bool IsHeld => Volatile.Read(ref _held) is not null;

    /// <summary>
    /// Stops accepting proposals and waits until the accepted ones are decided. No proposer starts until the caller disposes the returned object. Only one
    /// caller at a time may use this method.
    /// </summary>
    /// <exception cref="OperationCanceledException">
    /// The token was cancelled before all accepted proposals were decided. Proposals are accepted again.
    /// </exception>
    public async Task<IDisposable> HoldAsync(CancellationToken token)
    {
        var hold = new Hold(this);
        Task leading;
        lock (_sync)
        {
            _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
            leading = _leading;
            _current?.Finish();
        }

        try
        {
            await leading.WaitAsync(token);
            return hold;
        }
        catch
        {
            hold.Dispose();
            throw;
        }
    }

    /// <summary>Runs until the token is cancelled.</summary>
    /// <exception cref="UnreachableException">This replica can no longer take part in elections.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await WaitWhileHeldAsync(stop);
                await LeadAsync(await LeadershipEpoch.EnterAsync(cluster, log, time, stop), stop);
            }
            catch (Exception e) when (e is not UnreachableException)
            {
                // After any failure, the loop waits for the next leadership. LogWatch reports a failed log.
                if (stop.IsCancellationRequested) return;
                if (e is not (OperationCanceledException or NotLeaderException or QuorumUnreachableException))
                    logger.EntryFailed(e);
                await time.PauseAsync(PauseAfterFailure, CancellationToken.None);
            }
        }
    }

    private async Task LeadAsync(LeadershipEpoch epoch, CancellationToken stop)
    {
        var clock = new EpochClock(time);
        if (!await mayLead(clock, stop)) return;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var proposer = newProposer(epoch, clock);
        lock (_sync)
        {
            if (_held is not null) return;
            _leading = ended.Task;
            _current = proposer;
        }

        var over = new CancellationTokenSource();
        _begun.SetResult(new(epoch.Term, over.Token));
        logger.Leads(epoch.Term);
        changed();
        try
        {
            await proposer.RunAsync(stop);
        }
        finally
        {
            _current = null;
            _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // The application's callbacks run on another thread. The source has no timer, so it needs no disposal.
            _ = over.CancelAsync();
            proposer.Close();
            ended.SetResult();
            logger.LeadsNoMore(epoch.Term);
            changed();
        }
    }

    private Task WaitWhileHeldAsync(CancellationToken stop)
    {
        lock (_sync) return _held?.Task.WaitAsync(stop) ?? Task.CompletedTask;
    }

    private void Release()
    {
        lock (_sync)
        {
            _held?.SetResult();
            _held = null;
        }
    }

    private sealed class Hold(LeadershipLoop loop) : IDisposable
    {
        public void Dispose() => loop.Release();
    }
}

/// <summary>
/// One leadership of this replica: its term, and a token that is cancelled before the log accepts another leader's entry. Every append uses both the term
/// and the token.
/// </summary>
/// <remarks>
/// An append must not use the present term that the Raft package reports. While this replica still accepts entries, the package can already report the term
/// of the next leader. An entry that this replica appends under that term could stay in its log, although the other replicas hold a different entry at the
/// same index.
/// </remarks>
internal sealed record LeadershipEpoch(long Term, CancellationToken Token)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>Waits until this replica leads and its first entry is committed.</summary>
    public static async Task<LeadershipEpoch> EnterAsync(ReplicaCluster cluster, DurableLog log, TimeProvider time, CancellationToken token)
    {
        while (true)
        {
            await cluster.WaitForLeadershipAsync(token);
            var leadership = cluster.Leadership;
            if (leadership.IsCancellationRequested)
            {
                await time.PauseAsync(Pause, token);
                continue;
            }

            // If the token is still not cancelled after the term was read, the last entry belongs to this leadership.
            var term = ReadTerm(cluster, log);
            if (!leadership.IsCancellationRequested) return new(term, leadership);
        }
    }

    // A sole voter leads without an election and without a first entry. Its present term is safe, because no other replica can raise it.
    private static long ReadTerm(ReplicaCluster cluster, DurableLog log) =>
        cluster.Members.Count == 1 ? ((IPersistentState)log).Term : log.ReadLastEntry().Term;
}
