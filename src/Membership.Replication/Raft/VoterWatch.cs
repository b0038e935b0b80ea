using System.Collections.Concurrent;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

/// <summary>
/// Asks the other voters for their vitals, and so learns which of them this replica can call, and which can call this replica. Heartbeats do not show that,
/// because followers forward changes and confirm reads on connections that they open themselves.
/// </summary>
/// <remarks>The class counts looks instead of measuring time, so that a pause of this process does not look like silence of the others. Thread-safe.</remarks>
internal sealed class VoterWatch(ReplicaCluster cluster, PeerSet peers, Func<IEnumerable<string>> others, MembershipReplicaOptions options)
{
    private const int LooksPerTimeout = 2;
    private const int TimeoutsMax = 3;

    // A voter of an earlier release calls only once a second, and any voter may wait a second before it connects again.
    private static readonly TimeSpan PatienceMin = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Peer> _peers = new(StringComparer.Ordinal);

    /// <summary>The time between two calls of <see cref="Look"/>.</summary>
    public TimeSpan Period { get; } = TimeSpan.FromMilliseconds(options.ElectionTimeoutMaxMs) / LooksPerTimeout;

    /// <summary>The time after which silence or a standstill counts as a fault.</summary>
    public TimeSpan Patience => TimeoutsMax * cluster.LongestTimeout is var time && time > PatienceMin ? time : PatienceMin;

    /// <summary>The latest vitals of the other voters that answer, in the order of their ids.</summary>
    public IEnumerable<(string Id, Vitals Vitals)> Answers =>
        from peer in _peers
        let vitals = peer.Value.Vitals
        where vitals is not null && Answered(peer.Value)
        orderby peer.Key
        select (peer.Key, vitals);

    /// <summary>False when too few voters for a majority answer this replica's calls.</summary>
    public bool CallsMajority => IsMajorityWithout(peer => !Answered(peer));

    /// <summary>False when too few voters for a majority call this replica.</summary>
    public bool IsCalledByMajority => IsMajorityWithout(peer => peer.LooksWithoutCall * Period > Patience);

    /// <summary>Returns false for another voter that has not answered for longer than <see cref="Patience"/>.</summary>
    public bool CanCall(string? replicaId) => replicaId is null || !_peers.TryGetValue(replicaId, out var peer) || Answered(peer);

    /// <summary>Records that a call of another replica has arrived.</summary>
    public void OnCalled(string replicaId)
    {
        if (_peers.TryGetValue(replicaId, out var peer)) peer.LooksWithoutCall = 0;
    }

    /// <summary>Counts the silence of each voter, and asks those that have no open question. Only one caller at a time may use this method.</summary>
    public void Look(CancellationToken stop)
    {
        var voters = others().ToList();
        foreach (var former in _peers.Keys.Except(voters)) _peers.TryRemove(former, out _);
        foreach (var id in voters)
        {
            var peer = _peers.GetOrAdd(id, static _ => new());
            peer.LooksWithoutCall++;
            peer.LooksWithoutAnswer++;
            if (peers.Find(id) is not { } client) continue;

            // Any answer counts. An earlier release answers with an error, and under load the question may wait behind other calls.
            if (client.Received is var received and > 0 && received != peer.Received) (peer.LooksWithoutAnswer, peer.Received) = (0, received);
            peer.BatchBytes = client.BatchBytes;
            if (peer.Question.IsCompleted) peer.Question = AskAsync(peer, client, stop);
        }
    }

    private static async Task AskAsync(Peer peer, PeerClient client, CancellationToken stop)
    {
        try
        {
            peer.Vitals = await client.GetVitalsAsync(stop).ConfigureAwait(false);
            peer.LooksWithoutAnswer = 0;
        }
        catch (Exception e) when (e is PeerUnavailableException or OperationCanceledException)
        {
            peer.Vitals = null;
        }
    }

    private bool Answered(Peer peer) => peer.LooksWithoutAnswer * Period <= Patience + TransferTime.Of(peer.BatchBytes);

    private bool IsMajorityWithout(Func<Peer, bool> isMissing) => cluster.Members.Count is var voters && voters - _peers.Values.Count(isMissing) > voters / 2;

    // A reset that races with an increment may be lost. The next reset corrects that.
    private sealed class Peer
    {
        public volatile int LooksWithoutCall;
        public volatile int LooksWithoutAnswer;
        public volatile Vitals? Vitals;

        public long Received { get; set; }

        public long BatchBytes { get; set; }

        public Task Question { get; set; } = Task.CompletedTask;
    }
}
