using Membership.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Membership.Client;

/// <summary>The background tasks of a <see cref="MachineClient"/>. Each retries on its own, so that a rejected one cannot hold up the others.</summary>
internal sealed partial class MachineTasks(MachineClientOptions options, HostRoutes routes, Watched<MachineStage> stage, CancellationToken stop)
{
    private const string EnrolmentDenied = "Membership.EnrolmentDenied";
    private const int RenewalsPerLifetime = 3;
    private const double JitterMax = 0.25;

    private static readonly TimeSpan ShortestLifetime = TimeSpan.FromSeconds(Limits.Production.EphemeralLifetimeMinS);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);

    // Kicked machines keep running, and must not load the hosts more than members do.
    private static readonly TimeSpan RejectedPauseMax = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan AwayMax = TimeSpan.FromMinutes(5);

    // A proxy's maintenance page may ask for hours.
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(1);

    // A host accepts a signature for two minutes, and the machine's clock may be one minute ahead.
    private static readonly TimeSpan SignatureLifetime = TimeSpan.FromMinutes(3);

    // The pages of an unfinished list, with the access and the cursor that they build on. A slow link would otherwise lose them with each broken stream.
    private (PeerPages List, object? Access, string? Cursor)? _unfinished;

    private TimeProvider Time => options.TimeProvider;

    /// <summary>Enrols, follows the peers and renews the lease, until the client is disposed.</summary>
    public Task RunAsync() => Task.WhenAll(
        RepeatAsync(MachineStage.Following, FollowAsync),
        RepeatAsync(MachineStage.Renewing, RenewAsync),
        RepeatAsync("Presenting the join key", PresentKeyAsync),
        RepeatAsync("Returning to the preferred host", ReturnHomeAsync));

    /// <summary>Sends each new value of a route, and the latest one again when the registry may have lost it.</summary>
    public async Task PublishAsync(string route)
    {
        // A frozen host can apply a request that has timed out, and so overwrite a later value.
        using var later = Time.CreateTimer(
            _ => stage.Update(static now => now with { Generation = now.Generation + 1 }), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        await RepeatAsync($"Publishing to {route}", async succeeded =>
        {
            try
            {
                await PublishChangesAsync(route, succeeded).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                later.Change(SignatureLifetime, Timeout.InfiniteTimeSpan);
                throw;
            }
        }).ConfigureAwait(false);
    }

    [LoggerMessage(400, LogLevel.Warning, "{Task} failed, and will be retried: {Problem}")]
    private static partial void LogFailure(ILogger logger, string task, string problem);

    [LoggerMessage(401, LogLevel.Warning, "The join key was rejected. The machine stays a member on its former terms: {Problem}")]
    private static partial void LogRejectedKey(ILogger logger, string problem);

    private async Task RepeatAsync(string task, Func<Action, Task> run)
    {
        var first = new BackOff(PauseMin, PauseMax, Time);
        var firstAfterRejection = new BackOff(PauseMin, RejectedPauseMax, Time);
        var (backOff, afterRejection) = (first, firstAfterRejection);
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await run(Succeeded).ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // While the machine has no access, only its enrolment matters.
                stage.Update(now => now.Access is null && task != MachineStage.Following ? now : now.With(task, e));
                Log(logger => LogFailure(logger, task, e.Message));
                var demanded = e.Data[HostRoutes.RetryAfter] as TimeSpan? ?? TimeSpan.Zero;
                if (e.Data.Contains(EnrolmentDenied)) await WaitForAdmissionAsync(afterRejection.Next()).ConfigureAwait(false);
                else await backOff.PauseAsync(stop, demanded < RetryAfterMax ? demanded : RetryAfterMax);
            }
        }

        void Succeeded()
        {
            (backOff, afterRejection) = (first, firstAfterRejection);
            stage.Update(now => now.State.Failure is null ? now : now.With(task, failure: null));
        }
    }

    // A logger can fail, for example on a full disk. There is nowhere to report that.
    private void Log(Action<ILogger> write)
    {
        try
        {
            if (options.Logger is { } logger) write(logger);
        }
        catch (Exception)
        {
            // The message is lost.
        }
    }

    // A first peer shows that an admin has admitted the machine in another way.
    private async Task WaitForAdmissionAsync(TimeSpan pause)
    {
        var hasPeers = !stage.Value.State.Peers.IsEmpty;
        using var due = new CancellationTokenSource(pause, Time);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, due.Token);
        Task admitted = stage.WaitAsync(next => !hasPeers && !next.State.Peers.IsEmpty, ends.Token);
        await admitted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // After a deployment, the host that was restarted last would otherwise stay without machines.
    private async Task ReturnHomeAsync(Action succeeded)
    {
        await Task.Delay(AwayMax * (1 - (Random.Shared.NextDouble() / 2)), Time, stop).ConfigureAwait(false);
        if (stage.Value.State is not { IsCurrent: true } state || !await routes.TryReturnHomeAsync(state, stop).ConfigureAwait(false)) return;
        stage.Update(static now => now with { Moves = now.Moves + 1 });
    }

    private async Task PublishChangesAsync(string route, Action succeeded)
    {
        for ((string, int) sent = default; ; succeeded())
        {
            var now = await stage.WaitAsync(next => next.Access is not null && (next.Values[route], next.Generation) != sent, stop).ConfigureAwait(false);
            await AsNodeAsync(now, routes.PublishAsync(route, now.Values[route], now.State, stop)).ConfigureAwait(false);
            sent = (now.Values[route], now.Generation);
        }
    }

    private async Task EnrolAsync()
    {
        var sentAt = Time.GetTimestamp();
        try
        {
            var response = await routes.EnrolAsync(stop).ConfigureAwait(false);
            stage.Update(now => now.Enrolled(response, routes.Cluster, sentAt));
        }
        catch (MembershipRequestException e) when (HostRoutes.IsDenial(e) && e.Code is not Code.Suspended)
        {
            // A suspended machine keeps its short retries, because they renew its lease.
            e.Data[EnrolmentDenied] = true;
            throw;
        }
    }

    private async Task FollowAsync(Action succeeded)
    {
        var start = stage.Value;
        try
        {
            await (start.Access is null ? EnrolAsync() : StreamAsync(start, succeeded)).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (HostRoutes.IsLasting(e)) _unfinished = null;
            UpdateFor(start, now => now.Rejected(e));
            throw;
        }
    }

    // It returns when another task has ended the access, has enrolled the machine in another network, or has moved it to another host.
    private async Task StreamAsync(MachineStage start, Action succeeded)
    {
        var continues = _unfinished is { } earlier && earlier.Access == start.Access && earlier.Cursor == start.State.Cursor;
        var list = continues ? _unfinished!.Value.List : new(start.State, options.IdOfPeer);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var stream = routes.FollowAsync(start.State with { Cursor = list.Cursor }, (page, cluster) =>
        {
            _unfinished = null;
            if (!list.Add(page))
            {
                _unfinished = (list, start.Access, stage.Value.State.Cursor);
                return;
            }

            UpdateFor(start, now => now.Listed(list, cluster));
            succeeded();
        }, ends.Token);
        await Task.WhenAny(stream, stage.WaitAsync(now => now.Access != start.Access || now.Moves != start.Moves, ends.Token)).ConfigureAwait(false);
        var isReplaced = !stream.IsCompleted;
        await ends.CancelAsync().ConfigureAwait(false);
        await stream.ConfigureAwait(isReplaced ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
    }

    // With peers, a rejected key does no harm. Without any, it means that the machine is no member, so the application must see it.
    private async Task PresentKeyAsync(Action succeeded)
    {
        if (stage.Value.HasPresentedKey) succeeded();
        await stage.WaitAsync(static next => next is { HasPresentedKey: false, Access: not null, IsOwnRegistry: true }, stop).ConfigureAwait(false);
        try
        {
            await EnrolAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (HostRoutes.IsDenial(e) && !stage.Value.State.Peers.IsEmpty)
        {
            stage.Update(static now => now with { HasPresentedKey = true });
            Log(logger => LogRejectedKey(logger, e.Message));
        }

        succeeded();
    }

    private async Task RenewAsync(Action succeeded)
    {
        await WaitUntilDueAsync().ConfigureAwait(false);
        var now = await stage.WaitAsync(static next => next.Access is not null, stop).ConfigureAwait(false);
        var sentAt = Time.GetTimestamp();
        long? renewedAt = null;
        try
        {
            await AsNodeAsync(now, routes.RenewAsync(now.State, stop)).ConfigureAwait(false);
            renewedAt = sentAt;
        }
        finally
        {
            // A retry must not wait for another interval.
            stage.Update(next => next with { RenewedAt = renewedAt });
        }

        succeeded();
    }

    // Each page of the stream has the lifetime. So a lease that an admin has just shortened is known within 10 s, well before its first 30 s are over.
    private async Task WaitUntilDueAsync()
    {
        var share = 1 - (JitterMax * Random.Shared.NextDouble());
        while (await stage.WaitAsync(static next => next.Access is not null, stop).ConfigureAwait(false) is { RenewedAt: { } renewedAt } now)
        {
            var left = (IntervalFor(now.Lifetime) * share) - Time.GetElapsedTime(renewedAt);
            if (left <= TimeSpan.Zero) return;
            using var due = new CancellationTokenSource(left, Time);
            using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, due.Token);
            Task changed = stage.WaitAsync(next => (next.Lifetime, next.RenewedAt) != (now.Lifetime, renewedAt), ends.Token);
            await changed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (changed.IsCanceled) return;
        }
    }

    private TimeSpan IntervalFor(TimeSpan? lifetime)
    {
        var interval = (lifetime ?? ShortestLifetime) / RenewalsPerLifetime;
        return interval == TimeSpan.Zero || interval > options.RenewalIntervalMax ? options.RenewalIntervalMax : interval;
    }

    // Only these two codes are certainly about the signer. On the host's own route, not_a_member may be about any node or network.
    private async Task AsNodeAsync(MachineStage sender, Task request)
    {
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (MembershipRequestException e) when (e.Code is Code.UnknownSigner or Code.StaleCredential)
        {
            UpdateFor(sender, now => now.Rejected(e));
            throw;
        }
    }

    private void UpdateFor(MachineStage sender, Func<MachineStage, MachineStage> change) =>
        stage.Update(now => now.Access == sender.Access ? change(now) : now);
}
