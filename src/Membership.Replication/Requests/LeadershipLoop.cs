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
            await leading.WaitAsync(token).ConfigureAwait(false);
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
                await WaitWhileHeldAsync(stop).ConfigureAwait(false);
                await LeadAsync(await LeadershipEpoch.EnterAsync(cluster, log, time, stop).ConfigureAwait(false), stop).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not UnreachableException)
            {
                // After any failure, the loop waits for the next leadership. LogMonitor reports a failed log.
                if (stop.IsCancellationRequested) return;
                if (e is not (OperationCanceledException or NotLeaderException or QuorumUnreachableException))
                    logger.EntryFailed(e);
                await time.PauseAsync(PauseAfterFailure, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    private async Task LeadAsync(LeadershipEpoch epoch, CancellationToken stop)
    {
        var clock = new EpochClock(time);
        if (!await mayLead(clock, stop).ConfigureAwait(false)) return;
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
            await proposer.RunAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            _current = null;
            _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // The application's callbacks run on another thread. The source has no timer, so it needs no disposal.
            _ = over.CancelAsync().MayBeAbandoned();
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
