using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Membership.Replication.Transport;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Sends proposals over the peer channel as a replica does. The client protocol would require credentials for them.</summary>
/// <param name="clusterId">The cluster.</param>
/// <param name="replicaId">The replica whose identity is used.</param>
/// <param name="key">The key that the replicas share.</param>
internal sealed class ClusterClient(string clusterId, string replicaId, byte[] key) : IAsyncDisposable
{
    private static readonly TimeSpan Attempt = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly SortedDictionary<string, PeerClient> _peers = new(StringComparer.Ordinal);
    private readonly PeerIdentity _self = new(clusterId, replicaId, Draw()) { Proof = new(key) };
    private readonly RequestIds _ids = new();
    private string? _leader;

    /// <summary>The number of requests that were sent more than once.</summary>
    public int RetryCount { get; private set; }

    /// <summary>Adds a replica. A replica that restarts at the same address is found again without a second call.</summary>
    public void Add(string id, IPEndPoint endPoint) => _peers.TryAdd(id, new(new(id, endPoint), _self));

    /// <summary>Creates a proposal with a new request id.</summary>
    public Proposal Make(Actor actor, Mutation mutation) => _ids.Make(actor, mutation);

    /// <summary>Sends a proposal until it is decided. Throws after 90 s.</summary>
    public async Task<Outcome> SendAsync(Proposal proposal)
    {
        var outcomes = await SendAsync([proposal]);
        return outcomes[0];
    }

    /// <summary>Sends a batch in one message and repeats it with the same ids until it is decided.</summary>
    public async Task<IReadOnlyList<Outcome>> SendAsync(IReadOnlyList<Proposal> proposals)
    {
        var encoded = proposals.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode()).ToList();
        var clock = Stopwatch.StartNew();
        for (var attempt = 0; clock.Elapsed < Limit; attempt++)
        {
            if (attempt == 1) RetryCount += proposals.Count;
            var peer = Choose(attempt);
            var result = await peer.ForwardAsync(encoded, Attempt);
            switch (result.Verdict)
            {
                case ForwardVerdict.Decided when result.Outcomes.All(IsFinal):
                    _leader = peer.Address.ReplicaId;
                    return result.Outcomes;
                case ForwardVerdict.NotLeader:
                    _leader = result.LeaderHint;
                    break;
                default:
                    _leader = null;
                    break;
            }

            await Task.Delay(Pause);
        }

        throw new TimeoutException($"No replica decided within {Limit.TotalSeconds:F0} s.");
    }

    /// <summary>Returns a replica's status, or null when it does not answer.</summary>
    public async Task<PeerStatus?> StatusOfAsync(string id)
    {
        try
        {
            using var limit = new CancellationTokenSource(Attempt);
            return await _peers[id].GetStatusAsync(limit.Token);
        }
        catch (Exception e) when (e is PeerUnavailableException or OperationCanceledException)
        {
            return null;
        }
    }

    public PeerClient this[string id] => _peers[id];

    public async ValueTask DisposeAsync()
    {
        foreach (var peer in _peers.Values) await peer.DisposeAsync();
    }

    private PeerClient Choose(int attempt) =>
        _leader is { } known && _peers.TryGetValue(known, out var leader)
            ? leader
            : _peers.Values.ElementAt(attempt % _peers.Count);

    private static bool IsFinal(Outcome outcome) =>
        outcome.Code is not (Code.NotLeader or Code.Unavailable or Code.Overloaded or Code.OutcomeUnknown);

    private static ulong Draw() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
}

/// <summary>Creates request ids as a client does: a random client number and a rising sequence.</summary>
internal sealed class RequestIds
{
    private readonly ulong _client = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
    private ulong _sequence;

    /// <summary>The last sequence number, or null before the first.</summary>
    public ulong? Last => _sequence == 0 ? null : _sequence;

    /// <summary>Creates a proposal with the next request id. The id is also its fingerprint, because this client never reuses an id.</summary>
    public Proposal Make(Actor actor, Mutation mutation)
    {
        var sequence = Interlocked.Increment(ref _sequence);
        return new(new(_client, sequence), new(_client, sequence), actor, mutation);
    }
}
