using System.Text.Json;

namespace WireGuardAgent;

/// <summary>The parts of a machine that the agent needs.</summary>
internal interface IMachine
{
    /// <summary>The machine's own end of all tunnels. The agent publishes a change with its next renewal.</summary>
    Tunnel Tunnel { get; }

    /// <summary>Returns the mesh that was applied before the agent started; null for none.</summary>
    Mesh? Load();

    /// <summary>Configures the addresses and the tunnels, and stores the mesh.</summary>
    void Apply(Mesh mesh);

    void Report(string problem);
}

/// <summary>The knowledge that a machine has of its network.</summary>
/// <param name="Me">The machine's node.</param>
/// <param name="Cursor">The position from which the stream continues these peers; null without a list.</param>
/// <param name="Peers">The configuration of each peer, by node id.</param>
/// <param name="Addresses">The machine's own addresses, from the stream. Until it names them, the address from the enrolment applies.</param>
internal sealed record Mesh(Enrolled Me, string? Cursor, Dictionary<uint, string> Peers, string[]? Addresses = null);

/// <summary>Keeps the tunnels of a machine current until its access ends. After any other failure, the agent keeps them and tries again.</summary>
internal sealed class Agent(Service service, IMachine machine, string cluster, string joinKey)
{
    // The shortest lease lasts 30 s.
    private static readonly TimeSpan RenewalPause = TimeSpan.FromSeconds(10);

    private Mesh? _mesh;
    private volatile Enrolled? _me;
    private bool _hasShownKey;

    // Only the stream shows whether the peers are from this registry. An enrolment at another one would replace them.
    private volatile bool _isOwnRegistry;

    public async Task RunAsync(CancellationToken stop)
    {
        // A machine that starts during an outage has its tunnels at once. A member then needs no enrolment to follow its peers.
        if ((_mesh = machine.Load()) is not null) machine.Apply(_mesh);
        _me = _mesh?.Cursor is null ? null : _mesh.Me;
        await await Task.WhenAny(RepeatAsync(FollowAsync, stop), RepeatAsync(RenewAsync, stop));
    }

    private async Task RepeatAsync(Func<BackOff, CancellationToken, Task> work, CancellationToken stop)
    {
        for (var backOff = new BackOff(); ; await backOff.PauseAsync(stop))
        {
            try
            {
                await work(backOff, stop);
            }
            catch (Exception e) when (e is RefusedException or HttpRequestException or IOException or JsonException or OperationCanceledException)
            {
                stop.ThrowIfCancellationRequested();
                machine.Report(e.Message);
                if (e is RefusedException refusal) backOff.WaitAtLeast(refusal.RetryAfter);
            }
        }
    }

    private async Task FollowAsync(BackOff backOff, CancellationToken stop)
    {
        try
        {
            if (_me is null) await EnrolAsync(stop);
            if (_me != _mesh?.Me) Become(_me!);

            // A new list replaces the peers only when it is complete.
            var peers = _mesh!.Peers;
            var addresses = _mesh.Addresses;
            await foreach (var page in service.FollowAsync(_mesh.Me.Network, _mesh.Cursor, stop))
            {
                backOff.Reset();
                _isOwnRegistry = true;
                if (_me != _mesh.Me) return;
                if (page.Self is { } self && !self.Addresses.SequenceEqual(addresses ?? [])) addresses = self.Addresses;
                if (page.Reset) peers = [];
                foreach (var node in page.Removed) peers.Remove(node);
                foreach (var (node, config) in page.Peers) peers[node] = config;
                if (page.Partial) continue;
                var hasChanged = peers != _mesh.Peers || addresses != _mesh.Addresses || page.Removed.Length + page.Peers.Length > 0;
                _mesh = _mesh with { Cursor = page.Cursor, Peers = peers, Addresses = addresses };
                if (hasChanged) machine.Apply(_mesh);
            }
        }
        catch (RefusedException e)
        {
            if (e.IsLasting) _isOwnRegistry = !e.IsOtherRegistry;
            if (e.EndsAccess) EndAccess();
            throw;
        }
    }

    // A machine keeps its peers when only its address changes.
    private void Become(Enrolled me)
    {
        _mesh = _mesh is not null && _mesh.Me with { Address = me.Address } == me ? _mesh with { Me = me } : new(me, Cursor: null, []);
        machine.Apply(_mesh);
    }

    // The lease may have ended during a long absence, so the machine shows its join key again. The registry refuses a machine that an admin has removed.
    private void EndAccess()
    {
        _me = null;
        if (_mesh is { Cursor: not null }) machine.Apply(_mesh = new(_mesh.Me, Cursor: null, []));
    }

    // If the service refuses the tunnel, the machine still follows its peers, and the renewals try again.
    private async Task EnrolAsync(CancellationToken stop)
    {
        var (me, isKeyApplied, isSuspended) = await service.EnrolAsync(cluster, joinKey, stop);
        _hasShownKey = true;
        _me = me;
        if (isSuspended) machine.Report("The machine is suspended. It has no peers until an admin resumes it.");
        if (!isKeyApplied) machine.Report("The join key has not taken full effect. The machine keeps tags or lifetimes that differ from those of the key.");
        await service.PublishAsync(machine.Tunnel, stop);
    }

    private async Task RenewAsync(BackOff backOff, CancellationToken stop)
    {
        while (true)
        {
            if (_me is not null) await (machine.Tunnel == service.Published ? service.RenewAsync(stop) : service.PublishAsync(machine.Tunnel, stop));
            try
            {
                // A member shows its join key once after each start, so that a new key takes effect.
                if (_me is not null && _isOwnRegistry && !_hasShownKey) await EnrolAsync(stop);
            }
            catch (RefusedException e) when (e.IsLasting)
            {
                _hasShownKey = true;
                throw;
            }

            backOff.Reset();
            await Task.Delay(BackOff.Spread(RenewalPause), TimeProvider.System, stop);
        }
    }

    // The pauses grow and are random, so that a fleet does not return all at once.
    private sealed class BackOff
    {
        private static readonly TimeSpan First = TimeSpan.FromMilliseconds(250);
        private static readonly TimeSpan Longest = TimeSpan.FromSeconds(8);

        // A proxy's maintenance page may ask for hours.
        private static readonly TimeSpan RequestedMax = TimeSpan.FromMinutes(1);

        private TimeSpan _next = First;
        private TimeSpan _requested;

        public static TimeSpan Spread(TimeSpan pause) => pause * (1 - (Random.Shared.NextDouble() / 2));

        public void Reset() => _next = First;

        public void WaitAtLeast(TimeSpan pause) => _requested = pause < RequestedMax ? pause : RequestedMax;

        public Task PauseAsync(CancellationToken stop)
        {
            var pause = Spread(_next);
            if (pause < _requested) pause = _requested;
            _requested = TimeSpan.Zero;
            _next = _next * 2 < Longest ? _next * 2 : Longest;
            return Task.Delay(pause, TimeProvider.System, stop);
        }
    }
}
