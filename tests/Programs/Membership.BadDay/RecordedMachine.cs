using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay;

/// <summary>A machine with the sample agent's requests. In place of WireGuard, it records each tunnel that ends.</summary>
internal sealed class RecordedMachine(Site site, Ledger ledger, string joinKey, TimeSpan clockError) : IAsyncDisposable
{
    // Permanent machines renew as often as leased ones, so that the test sees each machine being served.
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    private readonly NodeKey _key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
    private readonly string _tunnelKey = NewTunnelKey();
    private readonly Tunnels _tunnels = new();
    private MachineState? _saved;
    private MachineClient? _client;
    private Task _running = Task.CompletedTask;
    private TimeSpan _connectedAt;
    private TimeSpan _renewedAt;
    private TimeSpan _appliedAt;
    private int _moves;

    public string JoinKey => joinKey;

    public TimeSpan CreatedAt { get; } = ledger.Now;

    public (string Key, string Endpoint) Tunnel => (_tunnelKey, $"192.0.2.1:{1 + _moves}");

    /// <summary>The machine's node; 0 before its enrolment.</summary>
    public uint Node => _saved?.Node?.Value ?? 0;

    public int PeerCount => _saved?.Peers.Count ?? 0;

    /// <summary>Returns the applied configuration of a peer; null for another node.</summary>
    public string? ConfigOf(uint node) => _saved?.Peers.TryGetValue(new(node), out var peer) is true ? Tunnels.ConfigOf(peer).GetString() : null;

    /// <summary>Returns true when the service has accepted a renewal, and the stream has brought a change, both after this time.</summary>
    public bool IsServedSince(TimeSpan time) => _renewedAt > time && _appliedAt > time;

    public void Start()
    {
        // A machine that has just started needs a moment to connect.
        _connectedAt = ledger.Now + TimeSpan.FromSeconds(2);
        var connections = new Renewals(site.Connect(), () => _renewedAt = ledger.Now);
        _client = new(_key, new()
        {
            Hosts = [Site.Address],
            JoinKey = joinKey,
            Cluster = Site.Cluster,
            IdOfPeer = _tunnels.Announce,
            SavedState = _saved,
            RenewalIntervalMax = RenewalInterval,
            Handler = connections,
            TimeProvider = new WrongClock(clockError),
        });
        Publish();
        _running = RunAsync(_client, connections);
    }

    /// <summary>Switches the machine off. It can be started again.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_client is not { } client) return;
        _client = null;
        await client.DisposeAsync();
        await _running;
    }

    public void Move()
    {
        _moves++;
        Publish();
    }

    private static string NewTunnelKey()
    {
        using var key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        return $"{key.PublicKey}";
    }

    private void Publish() => _client?.Publish("me/tunnel", new JsonObject { ["key"] = Tunnel.Key, ["endpoint"] = Tunnel.Endpoint });

    private async Task RunAsync(MachineClient client, HttpMessageHandler connections)
    {
        using var owned = connections;
        await foreach (var state in client.ReadChangesAsync())
        {
            var problem = (state.Failure as MembershipRequestException)?.CodeName ?? state.Failure?.Message.Split(". ")[0];
            if (problem is not null) ledger.Reports.AddOrUpdate(problem, 1, (_, count) => count + 1);
            if (state.Peers != _saved?.Peers) Apply(state);
            _saved = state;
        }
    }

    private void Apply(MachineState state)
    {
        foreach (var peer in _tunnels.Apply(state.Peers)) ledger.NoteLoss(Node, _connectedAt, peer.Value);
        _appliedAt = ledger.Now;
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
