namespace Membership.Replication;

// Members for work that runs only on the leader.
public sealed partial class MembershipReplica
{
    /// <summary>The replica's clock.</summary>
    internal TimeProvider Time => _time;

    /// <summary>The shortest election timeout.</summary>
    internal TimeSpan ElectionTimeout => TimeSpan.FromMilliseconds(_options.ElectionTimeoutMinMs);

    /// <summary>
    /// Runs work once for each leadership of this replica. When the work begins, <see cref="State"/> contains every change of earlier leaders. The next run
    /// begins only after the previous one has returned.
    /// </summary>
    /// <param name="work">The work. It must return, or throw an <see cref="OperationCanceledException"/>, soon after <see cref="Leadership.Ended"/>.</param>
    /// <param name="token">Cancels the work and the call.</param>
    /// <returns>A task that completes when the token is cancelled or the replica stops. It fails when the work throws while this replica leads.</returns>
    /// <exception cref="InvalidOperationException">The replica is not started.</exception>
    public async Task RunAsLeaderAsync(Func<Leadership, Task> work, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, Engine.Stopped);
        while (true)
        {
            var begun = Engine.Leadership.Begun;
            await ((Task)begun).WaitAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested) return;

            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop.Token, (await begun.ConfigureAwait(false)).Ended);
            try
            {
                while (!await TryConfirmAsync(ended.Token).ConfigureAwait(false)) await _time.PauseAsync(TimeSpan.FromMilliseconds(100), ended.Token).ConfigureAwait(false);
                await work(await begun.ConfigureAwait(false) with { Ended = ended.Token }).ConfigureAwait(false);
                await Task.Delay(Timeout.InfiniteTimeSpan, _time, ended.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is OperationCanceledException or ReplicaUnavailableException && ended.IsCancellationRequested)
            {
                // The leadership has ended. The loop waits for the next one.
            }
        }
    }

    private async Task<bool> TryConfirmAsync(CancellationToken token)
    {
        var read = await TryReadAsync(0, static (_, _) => new Queries.QueryResult<object>(Code.Ok, null), token).ConfigureAwait(false);
        token.ThrowIfCancellationRequested();
        return read.IsOk;
    }
}
