using System.Diagnostics;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay.Embedded;

/// <summary>Machines that run <see cref="MachineClient"/> with one-day leases, in networks of 20. Each has its own loopback address.</summary>
internal sealed class ClientFleet(Hosts hosts, Uri? proxy) : IAsyncDisposable
{
    private const int NetworkSize = 20;
    private const int ConcurrentStarts = 100;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(6);

    public List<Machine> Machines { get; } = [];

    /// <summary>Returns how long the condition took to hold.</summary>
    public static async Task<TimeSpan> WaitAsync(string what, Func<ValueTask<bool>> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed > WaitMax) throw new TimeoutException($"Timed out waiting for {what}.");
            await Task.Delay(250);
        }

        return clock.Elapsed;
    }

    public async Task CreateAsync(int count, NodeId owner)
    {
        for (var first = 0; first < count; first += NetworkSize)
        {
            var network = (await hosts.Admin.CreateNetworkAsync(
                new() { Creator = owner, Name = $"site-{first}", Enterprise = true, JoinRule = JoinRule.Open })).Require().Network;
            var key = (await hosts.Admin.CreateJoinKeyAsync(
                network, new() { Enrols = true, NodeLifetime = TimeSpan.FromDays(1), Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require().Key;
            Machines.AddRange(Enumerable.Range(first + 1, Math.Min(NetworkSize, count - first)).Select(number => new Machine(number, network, key)));
        }
    }

    /// <summary>Starts or restarts all machines, and returns when each has had a current list.</summary>
    public Task StartAsync(TimeSpan renewalIntervalMax) =>
        Parallel.ForEachAsync(Machines, new ParallelOptions { MaxDegreeOfParallelism = ConcurrentStarts }, async (machine, _) =>
        {
            await machine.StartAsync(proxy is null ? [.. hosts.All.Select(host => new Uri($"http://{host.Http}"))] : [proxy], renewalIntervalMax);
            using var timeout = new CancellationTokenSource(WaitMax);
            await machine.Client!.ReadChangesAsync(timeout.Token).FirstAsync(state => state.IsCurrent, timeout.Token);
        });

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in Machines) await machine.DisposeAsync();
        Machines.Clear();
    }

    internal sealed class Machine(int number, NetworkId network, string joinKey) : IAsyncDisposable
    {
        private readonly NodeKey _key = Agents.KeyOf(number);
        private readonly SocketsHttpHandler _sockets = new()
        {
            UseProxy = false,
            MaxResponseDrainSize = 0,
            ConnectCallback = (context, cancel) => LoadBalancer.ConnectAsync(LoadBalancer.AddressOf(number), context.DnsEndPoint.Port, cancel),
        };

        public NetworkId Network => network;

        public MachineClient? Client { get; private set; }

        public MachineState State => Client!.Current;

        public async Task StartAsync(Uri[] addresses, TimeSpan renewalIntervalMax)
        {
            if (Client is not null) await Client.DisposeAsync();
            Client = new(_key, new()
            {
                Hosts = addresses,
                JoinKey = joinKey,
                Cluster = Hosts.Cluster,
                RenewalRoute = "signed",
                RenewalIntervalMax = renewalIntervalMax,
                Handler = _sockets,
            });
        }

        public async ValueTask DisposeAsync()
        {
            if (Client is not null) await Client.DisposeAsync();
            _sockets.Dispose();
            _key.Dispose();
        }
    }
}
