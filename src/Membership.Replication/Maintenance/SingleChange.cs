using System.Diagnostics;
using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Runs one change at a time. A caller that asks for the running change waits for it. A change counts as running until it ends, even when all callers have
/// stopped waiting, because its log entry may still take effect.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SingleChange
{
    private readonly Lock _sync = new();
    private Running? _present;

    /// <summary>Runs a change, or waits for the same one if it is already running.</summary>
    /// <param name="change">The change. Two requests with equal values count as the same change.</param>
    /// <param name="run">Starts the change. The token that this function receives is cancelled when no caller waits any more.</param>
    /// <param name="token">Ends the wait.</param>
    /// <exception cref="ClusterChangeException">Another change is running.</exception>
    public async Task RunAsync(ClusterChange change, Func<CancellationToken, Task> run, CancellationToken token)
    {
        while (true)
        {
            var running = Enter(change, run);
            try
            {
                await running.Completion.WaitAsync(token).ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException) when (!token.IsCancellationRequested && running.Abandoned.IsCancellationRequested)
            {
                // The earlier callers had abandoned this attempt, so a new one starts.
            }
            finally
            {
                Leave(running);
            }
        }
    }

    private Running Enter(ClusterChange change, Func<CancellationToken, Task> run)
    {
        lock (_sync)
        {
            if (_present is { Completion.IsCompleted: false } present)
            {
                if (present.Change != change) throw new ClusterChangeException(Code.ChangeInProgress, "Another change of the cluster is running.");
                present.Waiting++;
                return present;
            }

            var abandoned = new CancellationTokenSource();
            return _present = new(change, Task.Run(() => run(abandoned.Token), CancellationToken.None), abandoned);
        }
    }

    private void Leave(Running running)
    {
        lock (_sync)
        {
            if (--running.Waiting > 0) return;
        }

        running.Abandoned.Cancel();
        // No caller observes a later failure. Reading the exception here marks it as observed.
        running.Completion.MayBeAbandoned();
    }

    private sealed class Running(ClusterChange change, Task completion, CancellationTokenSource abandoned)
    {
        public ClusterChange Change => change;

        public Task Completion => completion;

        public CancellationTokenSource Abandoned => abandoned;

        public int Waiting { get; set; } = 1;
    }
}
