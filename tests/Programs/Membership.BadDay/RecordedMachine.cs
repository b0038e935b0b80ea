using System.Collections;
using Membership.Protocol.Signing;
using WireGuardAgent;

namespace Membership.BadDay;

/// <summary>A machine with the sample's agent. In place of WireGuard, it records each tunnel that ends.</summary>
internal sealed class RecordedMachine(Site site, Ledger ledger, string joinKey, TimeSpan clockError) : IMachine
{
    private const int NodesMax = 1 << 14;

    private readonly Lock _sync = new();
    private readonly NodeKey _key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
    private readonly string _tunnelKey = NewTunnelKey();
    private BitArray _tunnels = new(NodesMax);
    private Mesh? _saved;
    private CancellationTokenSource? _stop;
    private Task _running = Task.CompletedTask;
    private TimeSpan _connectedAt;
    private TimeSpan _renewedAt;
    private TimeSpan _appliedAt;
    private int _moves;

    public string JoinKey => joinKey;

    public TimeSpan CreatedAt { get; } = ledger.Now;

    public Tunnel Tunnel => new(_tunnelKey, $"192.0.2.1:{1 + _moves}");

    /// <summary>The machine's node; 0 before its enrolment.</summary>
    public uint Node => _saved?.Me.Node.Value ?? 0;

    /// <summary>The applied configuration of each peer. Read it only while the network is at rest.</summary>
    public IReadOnlyDictionary<uint, string> Peers => _saved?.Peers ?? [];

    /// <summary>Returns true when the service has accepted a renewal, and the stream has brought a change, both after this time.</summary>
    public bool IsServedSince(TimeSpan time) => _renewedAt > time && _appliedAt > time;

    public void Start()
    {
        // A machine that has just started needs a moment to connect.
        (_stop, _connectedAt) = (new(), ledger.Now + TimeSpan.FromSeconds(2));
        _running = RunAsync(_stop.Token);
    }

    public async Task StopAsync()
    {
        if (_stop is not { } stop) return;
        _stop = null;
        await stop.CancelAsync();
        await _running;
        stop.Dispose();
    }

    public void Move() => _moves++;

    public Mesh? Load() => _saved is null ? null : _saved with { Peers = new(_saved.Peers) };

    public void Apply(Mesh mesh)
    {
        lock (_sync)
        {
            var tunnels = new BitArray(NodesMax);
            foreach (var (node, config) in mesh.Peers) tunnels[(int)node] = config.Length > 0;
            var lost = new BitArray(tunnels).Not().And(_tunnels);
            for (var node = lost.HasAnySet() ? 0 : NodesMax; node < NodesMax; node++)
            {
                if (lost[node]) ledger.NoteLoss(Node, _connectedAt, (uint)node);
            }

            (_tunnels, _saved) = (tunnels, mesh);
            _appliedAt = ledger.Now;
        }
    }

    public void Report(string problem) => ledger.Reports.AddOrUpdate(problem.Split('.')[0], 1, (_, count) => count + 1);

    private static string NewTunnelKey()
    {
        using var key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        return $"{key.PublicKey}";
    }

    private async Task RunAsync(CancellationToken stop)
    {
        using var service = new Service(Site.Address, _key, new Renewals(site.Connect(), () => _renewedAt = ledger.Now), new WrongClock(clockError));
        try
        {
            await Task.Run(() => new Agent(service, this, Site.Cluster, joinKey).RunAsync(stop), stop);
        }
        catch (Exception e)
        {
            if (!stop.IsCancellationRequested) ledger.Faults.Enqueue($"The agent of node {Node} has ended: {e}");
        }
    }

    // Each accepted request renews the lease. A stream does not count, because it is opened only once.
    private sealed class Renewals(HttpMessageHandler connections, Action note) : DelegatingHandler(connections)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = await base.SendAsync(request, cancellationToken);
            if (answer.IsSuccessStatusCode && request.Method != HttpMethod.Get) note();
            return answer;
        }
    }

    private sealed class WrongClock(TimeSpan error) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + error;
    }
}
