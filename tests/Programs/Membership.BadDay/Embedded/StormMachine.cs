using System.Diagnostics;
using Membership.Client;
using Membership.FleetHost;
using Membership.Protocol.Signing;

namespace Membership.BadDay.Embedded;

/// <summary>A machine with the machine client's requests and backoff, whose single requests the test can observe.</summary>
internal sealed class StormMachine(int number, string joinKey, SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report)
{
    private const string Endpoint = "192.0.2.1:51820";

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(8);

    private bool _isLost;
    private long? _confirmedAt;

    /// <summary>The <see cref="Stopwatch"/> timestamp of the latest successful enrolment.</summary>
    public long EnrolledAt { get; private set; }

    /// <summary>The <see cref="Stopwatch"/> timestamp at which the latest successful renewal was sent.</summary>
    public long RenewedAt { get; private set; }

    /// <summary>Whether <see cref="RunAsync"/> has an open peer stream.</summary>
    public bool IsFollowing { get; private set; }

    public bool IsLost => _isLost;

    private int Source => settings.OneAddress ? 1 : number;

    public static TimeSpan Jitter(TimeSpan pause) => pause * (1 - (Random.Shared.NextDouble() / 2));

    /// <summary>Calls a method at random intervals until the token is cancelled.</summary>
    public static async Task RepeatAsync(Func<Task> call, TimeSpan interval, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Jitter(interval), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested) return;
            await call();
        }
    }

    /// <summary>Starts the machine, and closes its peer stream after the first list.</summary>
    public Task BootAsync(CancellationToken stop) => settings.Tcp ? RetryAsync("boot", () => WithKeyAsync(BootOverTcpAsync), stop) : BootOverHttpAsync(stop);

    public async Task JoinAsync(CancellationToken stop)
    {
        await RetryAsync("enrolment", () => WithKeyAsync(EnrolAsync), stop);
        await PublishAsync(Endpoint, stop);
    }

    public Task PublishAsync(string endpoint, CancellationToken stop) =>
        RetryAsync("endpoint", () => WithKeyAsync(key => balancer.PostAsync("endpoint", Source, () => endpoint, key)), stop);

    /// <summary>Keeps the lease and the peer stream of a machine that has joined.</summary>
    public async Task RunAsync(TimeSpan renewalInterval, CancellationToken stop)
    {
        using var key = Agents.KeyOf(number);
        await Task.WhenAll(
            RepeatAsync(() => RetryAsync("renewal", () => RenewAsync(key), stop), renewalInterval, stop),
            RepeatAsync(() => RetryAsync("stream", () => FollowAsync(key, stop), stop), FirstPause, stop));
    }

    public Task<Response> RenewAsync() => WithKeyAsync(RenewAsync);

    public Task RenewUntilDoneAsync(CancellationToken stop) => RetryAsync("renewal", RenewAsync, stop);

    private async Task<Response> RenewAsync(NodeKey key)
    {
        var sentAt = Stopwatch.GetTimestamp();
        var response = await balancer.PostAsync("signed", Source, signer: key);
        if (response.Error is not null) return response;
        if (_confirmedAt is { } previous) report.RecordRenewalGap(Stopwatch.GetElapsedTime(previous));
        (RenewedAt, _confirmedAt) = (sentAt, Stopwatch.GetTimestamp());
        return response;
    }

    private async Task BootOverHttpAsync(CancellationToken stop)
    {
        await JoinAsync(stop);
        await RetryAsync("stream", () => WithKeyAsync(key => balancer.ReadFirstEventAsync("peers", Source, key)), stop);
        await RenewUntilDoneAsync(stop);
    }

    private async Task<Response> FollowAsync(NodeKey key, CancellationToken stop)
    {
        var response = await balancer.FollowAsync("peers", Source, key, () => IsFollowing = true, stop);
        IsFollowing = false;
        return response;
    }

    private async Task<Response> EnrolAsync(NodeKey key)
    {
        var response = await balancer.PostAsync("enrol", Source, () => Enrolment.Create(key, joinKey, Hosts.Cluster, hosts.Clock.GetUtcNow()));
        if (response.Error is null) EnrolledAt = Stopwatch.GetTimestamp();
        return response;
    }

    private async Task<Response> BootOverTcpAsync(NodeKey key)
    {
        await using var client = hosts.Connect(hosts.All);
        try
        {
            var node = (await client.EnrolNodeAsync(key, joinKey)).Require().Node;
            EnrolledAt = Stopwatch.GetTimestamp();
            var me = client.As(ClientIdentity.Node(node, key));
            (await me.SetValueAsync(node, FleetHostProgram.Endpoint, Endpoint)).Require();
            await me.WatchPeersAsync(new(node) { Values = [FleetHostProgram.Endpoint] }).FirstAsync();
            (await me.RenewNodeAsync(node)).Require();
            return new("", Error: null);
        }
        catch (MembershipRequestException e)
        {
            return new("", $"{e.CodeName}");
        }
    }

    // A key needs several memory mappings, and the kernel allows a process too few for all fleets.
    private async Task<Response> WithKeyAsync(Func<NodeKey, Task<Response>> send)
    {
        using var key = Agents.KeyOf(number);
        return await send(key);
    }

    private async Task RetryAsync(string what, Func<Task<Response>> send, CancellationToken stop)
    {
        for (var pause = FirstPause; !stop.IsCancellationRequested && !_isLost; pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, LongestPause.Ticks)))
        {
            var response = await report.TryAsync(what, send());
            if (response.Error is not { } error) return;
            if (error.EndsWith(Code.UnknownSigner.ToName(), StringComparison.Ordinal))
            {
                if (!Interlocked.Exchange(ref _isLost, true)) report.Fail("a live machine lost its node");
                return;
            }

            var wait = TimeSpan.FromTicks(Math.Max(Jitter(pause).Ticks, response.RetryAfter.Ticks));
            await Task.Delay(wait, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
