using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>The background tasks of a <see cref="MachineClient"/>.</summary>
internal sealed class MachineTasks
{
    public const string Rotating = "Rotating the key";
    public const string LoggingOut = "Logging out";
    public const string Saving = "Saving the state";

    private const int RenewalsPerLifetime = 3;
    private const double JitterMax = 0.25;

    private static readonly TimeSpan ShortestLifetime = TimeSpan.FromSeconds(Limits.Production.EphemeralLifetimeMinS);
    private static readonly TimeSpan AwayMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan IntervalWithoutAddress = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SignInPauseMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SaveIntervalMin = TimeSpan.FromSeconds(1);

    // A host accepts a signature for two minutes, and the machine's clock may be one minute ahead.
    private static readonly TimeSpan SignatureLifetime = TimeSpan.FromMinutes(3);

    private readonly MachineClientOptions _options;
    private readonly HostRoutes _routes;
    private readonly MachineKeys _keys;
    private readonly MachineFolder? _folder;
    private readonly Watched<MachineStage> _stage;
    private readonly CancellationToken _stop;
    private readonly Retries _retries;
    private readonly SignedCalls _calls;
    private readonly Follower _follower;

    public MachineTasks(
        MachineClientOptions options, HostRoutes routes, MachineKeys keys, MachineFolder? folder, Watched<MachineStage> stage, CancellationToken stop)
    {
        (_options, _routes, _keys, _folder, _stage, _stop) = (options, routes, keys, folder, stage, stop);
        _retries = new(options, stage, stop);
        _calls = new(keys, routes, stage, stop);
        _follower = new(options, routes, _calls, stage, stop);
    }

    private TimeProvider Time => _options.TimeProvider;

    /// <summary>Runs the tasks that every client has, until it is disposed.</summary>
    public Task RunAsync() => Task.WhenAll(
        _retries.RepeatAsync(MachineStage.Following, static now => !now.IsLoggedOut, _follower.FollowAsync),
        _retries.RepeatAsync("Presenting the join key", HasNode, _follower.PresentKeyAsync),
        _retries.RepeatAsync(MachineStage.Renewing, HasNode, RenewAsync),
        _retries.RepeatAsync("Sending the host name", HasNode, ClaimAsync),
        _retries.RepeatAsync("Returning to the preferred host", HasNode, ReturnHomeAsync),
        _retries.RepeatAsync(LoggingOut, static now => now.IsLoggedOut, LeaveAsync),
        _options.JoinKey is null ? _retries.RepeatAsync("Waiting for a sign-in", static _ => false, AwaitReadmissionAsync) : Task.CompletedTask,
        _folder is null ? Task.CompletedTask : _retries.RepeatAsync(Rotating, HasNode, RotateAsync),
        _folder is null ? Task.CompletedTask : _retries.RepeatAsync(Saving, static _ => true, SaveAsync));

    /// <summary>Sends each value of a route, and the latest one again when the registry may have lost it.</summary>
    public async Task PublishAsync(string route)
    {
        // A frozen host can apply a request that has timed out, and so overwrite a later value.
        using var later = Time.CreateTimer(
            _ => _stage.Update(static now => now with { Generation = now.Generation + 1 }), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        (string Json, int Generation) rejected = default;
        await _retries.RepeatAsync($"Publishing to {route}", HasNode, SendChangesAsync, now => (now.Values[route].Json, now.Generation) != rejected)
            .ConfigureAwait(false);

        async Task SendChangesAsync(Action succeeded)
        {
            for ((Publication, int) sent = default; ; succeeded())
            {
                var now = await _stage.WaitAsync(IsDue, _stop).ConfigureAwait(false);
                await SendAsync(now).ConfigureAwait(false);
                sent = (now.Values[route], now.Generation);

                bool IsDue(MachineStage next) => next.State.Status is MachineStatus.Member && (next.Values[route], next.Generation) != sent;
            }
        }

        async Task SendAsync(MachineStage now)
        {
            try
            {
                await _calls.SendAsNodeAsync(now, signer => _routes.PublishAsync(route, now.Values[route].Json, signer, _stop)).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                later.Change(SignatureLifetime, Timeout.InfiniteTimeSpan);
                throw;
            }
            catch (MembershipRequestException e) when (e.IsFinal && !e.Means(Meaning.EndsAccess))
            {
                rejected = (now.Values[route].Json, now.Generation);
                e.WaitsForAdmin = true;
                throw;
            }
        }
    }

    // While the machine has no node, the application sees no failures of the tasks that need one.
    private static bool HasNode(MachineStage now) => now.HasNode;

    // After a deployment, the host that was restarted last would otherwise stay without machines.
    private async Task ReturnHomeAsync(Action succeeded)
    {
        await Task.Delay(AwayMax * (1 - (Random.Shared.NextDouble() / 2)), Time, _stop).ConfigureAwait(false);
        if (_stage.Value.State is not { IsCurrent: true } state) return;
        if (!await _routes.TryReturnHomeAsync(new(_keys.Current, state), _stop).ConfigureAwait(false)) return;
        _stage.Update(static now => now with { Moves = now.Moves + 1 });
    }

    // Sends once for each node, so that a lagging host or a clone with another name cannot make it repeat.
    private async Task ClaimAsync(Action succeeded)
    {
        if (!LacksHostName(_stage.Value)) succeeded();
        var now = await _stage.WaitAsync(LacksHostName, _stop).ConfigureAwait(false);
        await _calls.SendAsNodeAsync(now, signer => _routes.ClaimAsync(_options.HostName!, signer, _stop)).ConfigureAwait(false);
        succeeded();
        await _stage.WaitAsync(next => next.Generation != now.Generation, _stop).ConfigureAwait(false);
    }

    private bool LacksHostName(MachineStage now) =>
        _options.HostName is { } name && now is { HasNode: true, State: { IsCurrent: true, StoredHostName: { } stored } } && stored != name;

    private async Task RenewAsync(Action succeeded)
    {
        await WaitUntilDueAsync().ConfigureAwait(false);
        var now = await _stage.WaitAsync(HasNode, _stop).ConfigureAwait(false);

        // Set RenewedAt before sending, so that another task can reset it meanwhile to request a further renewal.
        var sentAt = Time.GetTimestamp();
        _stage.Update(next => next with { RenewedAt = sentAt });
        try
        {
            await _calls.SendAsNodeAsync(now, signer => _routes.RenewAsync(signer, _stop)).ConfigureAwait(false);
        }
        catch
        {
            // A retry must not wait for another interval.
            _stage.Update(static next => next with { RenewedAt = null });
            throw;
        }

        succeeded();
    }

    // Each page of the peer stream carries the lease's TTL. So if an admin shortens it, the machine knows within 10 s, well inside the minimum TTL of 30 s.
    private async Task WaitUntilDueAsync()
    {
        var share = 1 - (JitterMax * Random.Shared.NextDouble());
        while (await _stage.WaitAsync(HasNode, _stop).ConfigureAwait(false) is { RenewedAt: { } renewedAt } now)
        {
            var left = (IntervalFor(now) * share) - Time.GetElapsedTime(renewedAt);
            if (left <= TimeSpan.Zero) return;
            using var due = new CancellationTokenSource(left, Time);
            using var ends = CancellationTokenSource.CreateLinkedTokenSource(_stop, due.Token);
            Task changed = _stage.WaitAsync(next => (next.Lifetime, next.RenewedAt) != (now.Lifetime, renewedAt), ends.Token);
            await changed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (changed.IsCanceled) return;
        }
    }

    private TimeSpan IntervalFor(MachineStage now)
    {
        var longest = _options.RenewalIntervalMax;
        if (!now.Unaddressed.IsEmpty && IntervalWithoutAddress < longest) longest = IntervalWithoutAddress;
        var interval = (now.Lifetime ?? ShortestLifetime) / RenewalsPerLifetime;
        return interval == TimeSpan.Zero || interval > longest ? longest : interval;
    }

    private async Task RotateAsync(Action succeeded)
    {
        var now = await _stage.WaitAsync(static next => next is { NextKey: not null, HasNode: true, State.Node: not null }, _stop).ConfigureAwait(false);
        var key = now.NextKey!;
        if (_keys.Next == key) await _calls.SendAsNodeAsync(now, SendAsync).ConfigureAwait(false);
        _keys.Commit();
        succeeded();
        _stage.Update(next => next.NextKey == key ? next with { NextKey = _keys.Next } : next);

        async Task SendAsync(Signer signer)
        {
            if (signer.Key == key) return;
            _keys.Verify(key);
            await _routes.RotateAsync(now.State.Node!.Value, key, signer, _stop).ConfigureAwait(false);
            _keys.Switch(signer.Key, key, _routes.Cluster);
        }
    }

    private async Task LeaveAsync(Action succeeded)
    {
        var now = await _stage.WaitAsync(static next => next.State.Status is MachineStatus.Leaving, _stop).ConfigureAwait(false);
        await _follower.WaitForEnrolmentAsync().ConfigureAwait(false);
        try
        {
            await _calls.SendAsync(key => _routes.LeaveAsync(new(key, new() { Cursor = now.CursorOfLogout }), _stop)).ConfigureAwait(false);
        }
        catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner) && e.NamedNode is null)
        {
            // The machine has no node, for example because the response to an earlier attempt was lost.
        }
        catch (MembershipRequestException e) when (e.Code is Code.Suspended || e.Means(Meaning.UnknownSigner))
        {
            _folder?.CancelLogout();
            _stage.Update(next => next.LogoutEnded(MachineStatus.Joining, e));
            return;
        }

        var staysOut = _folder?.FinishLogout() ?? true;
        _stage.Update(next => next.LogoutEnded(staysOut ? MachineStatus.Left : MachineStatus.Joining));
        succeeded();
    }

    // Only the host can bring back a machine without a join key, so a second sign-in needs no restart of the agent.
    private async Task AwaitReadmissionAsync(Action succeeded)
    {
        await _stage.WaitAsync(static next => next.State.Status is MachineStatus.Left, _stop).ConfigureAwait(false);
        var backOff = new BackOff(SignInPauseMin, Retries.SignInPauseMax, Time);
        Task renewal;
        do
        {
            await backOff.PauseAsync(_stop);
            _stop.ThrowIfCancellationRequested();
            renewal = _routes.RenewAsync(new(_keys.Current, new()), _stop);
            await renewal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!renewal.IsCompletedSuccessfully);
        _stage.Update(static next => next.LogoutEnded(MachineStatus.Joining));
    }

    // A change of the cursor alone, as on an idle stream, is not saved. At worst, resuming from an older cursor downloads the whole peer list again.
    private async Task SaveAsync(Action succeeded)
    {
        var file = _folder!.State;
        await _stage.WaitAsync(next => next.State.Peers != file.Saved.Peers || !next.State.HasOwnRecordOf(file.Saved) || RetriesSaving(next), _stop)
            .ConfigureAwait(false);
        file.Save(() => _stage.Value.State);
        succeeded();
        await Task.Delay(SaveIntervalMin, Time, _stop).ConfigureAwait(false);

        // A problem at the start lasts until the folder has proved to work.
        static bool RetriesSaving(MachineStage now) => now.State.IsCurrent && now.Failures.ContainsKey(Saving);
    }
}
