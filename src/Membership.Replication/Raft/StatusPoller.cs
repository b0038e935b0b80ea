using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

/// <summary>A periodic check that may need the statuses of the other replicas.</summary>
/// <param name="statuses">Asks the replicas at its first use. The result has the answers that arrived.</param>
/// <param name="stop">Cancelled when the replica stops.</param>
internal delegate Task StatusCheck(Lazy<Task<IReadOnlyList<PeerStatus>>> statuses, CancellationToken stop);

/// <summary>Runs all periodic checks of the other replicas on one timer. Checks that are due together share one question to each replica.</summary>
/// <param name="peers">The channels to the replicas.</param>
/// <param name="directory">Tells which replicas were removed. They are not asked.</param>
/// <param name="tick">The period of the timer. The period of each check is rounded to a multiple of it.</param>
/// <param name="time">The clock.</param>
internal sealed class StatusPoller(PeerSet peers, ReplicaDirectory directory, TimeSpan tick, TimeProvider time)
{
    private readonly List<(long Ticks, StatusCheck Run)> _checks = [];
    private volatile TaskCompletionSource _hurried = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Adds a check. Must be called before <see cref="RunAsync"/>.</summary>
    public void Add(TimeSpan period, StatusCheck check) => _checks.Add((long.Max(1, (long)Math.Round(period / tick)), check));

    /// <summary>Runs all checks as soon as possible.</summary>
    public void Hurry() => _hurried.TrySetResult();

    /// <summary>Runs all checks at once, and then each with its period, until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (var turn = 0L; ; turn++)
        {
            if (_hurried.Task.IsCompleted) (_hurried, turn) = (new(TaskCreationOptions.RunContinuationsAsynchronously), 0);
            var statuses = new Lazy<Task<IReadOnlyList<PeerStatus>>>(() => peers.AskAllAsync(IsPresent, static (peer, token) => peer.GetStatusAsync(token), stop));
            foreach (var check in _checks.Where(check => turn % check.Ticks == 0)) await check.Run(statuses, stop).ConfigureAwait(false);
            await time.PauseUntilAsync(_hurried.Task, Ticker.PauseOf(tick, time), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
        }
    }

    private bool IsPresent(string replicaId) => !directory.IsFormer(replicaId);
}
