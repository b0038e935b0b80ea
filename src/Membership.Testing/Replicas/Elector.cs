using Membership.Replication;
using Membership.Replication.Raft;
using Membership.Testing.Transport;

namespace Membership.Testing.Replicas;

/// <summary>
/// Holds elections on demand, in place of the replicas' timers. A timer cannot tell a dead leader from a busy machine. This class can, because it sees all
/// replicas and links. It only ends the timeouts: the Raft package still holds the election, and decides who may win.
/// </summary>
internal sealed class Elector : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);

    // The patience with an election that may be under way. It is a number of looks, so that it grows on a busy machine.
    private const int LooksMax = 200;

    private readonly Func<IReadOnlyDictionary<string, MembershipReplica>> _running;
    private readonly LinkFaults _links;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private volatile bool _isPaused;

    public Elector(Func<IReadOnlyDictionary<string, MembershipReplica>> running, LinkFaults links)
    {
        (_running, _links) = (running, links);
        _watching = Task.Run(WatchAsync);
    }

    /// <summary>True while no election may begin.</summary>
    public bool IsPaused
    {
        get => _isPaused;
        set => _isPaused = value;
    }

    /// <summary>Sets timeouts that do not end during a test. Heartbeats stay frequent, so that a follower that returns catches up soon.</summary>
    public static void SwitchTimersOff(MembershipReplicaOptions options)
    {
        (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs, options.HeartbeatThreshold) = (300_000, 300_001, 50.0 / 300_000);
        (options.RequestTimeoutMs, options.HandOverLimitMs, options.RequestLimitMs) = (5_000, 10_000, 60_000);
        options.Peers = new() { AnswerTimeout = AnswerMax, CallTimeout = AnswerMax, ConnectTimeout = AnswerMax };
    }

    /// <summary>True when the replica has a vote.</summary>
    public static bool IsVoter(MembershipReplica replica) => replica.Engine.Cluster.IsVoter;

    /// <summary>True when the replica is the only voter of its cluster.</summary>
    public static bool IsSoleVoter(MembershipReplica replica) => replica.Engine.Cluster is { IsVoter: true, Members.Count: 1 };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task WatchAsync()
    {
        var (situation, looks, attempts) = ("", 0, 0);
        while (!_stop.IsCancellationRequested)
        {
            await Task.Delay(Pause, TimeProvider.System).ConfigureAwait(false);
            if (IsPaused) continue;
            var voters = _running().Select(pair => new Voter(pair.Key, pair.Value)).Where(voter => voter.CanVote).OrderBy(voter => voter.Id).ToArray();
            var candidates = voters.Where(voter => HasMajority(voter, voters)).ToArray();
            var before = situation;
            situation = string.Join(' ', candidates.Select(voter => $"{voter.Id}:{voter.Replica.GetHashCode()}"));
            if (candidates.Length == 0 || candidates.Any(voter => voter.Cluster.IsLeading || voter.IsHandingOver))
            {
                (looks, attempts) = (0, 0);
                continue;
            }

            // The first attempt follows a start, a stop or a cut at once. But a replica that has just won must get time to commit its first entry.
            var isDue = attempts == 0 && situation != before && !candidates.Any(voter => voter.Cluster.IsElected);
            if (!isDue && ++looks < LooksMax) continue;
            looks = 0;

            // A healthy candidate with the longest log usually wins. If it does not, the others take turns.
            var ranked = candidates.OrderBy(voter => !voter.Cluster.IsEligible()).ThenByDescending(voter => voter.Replica.Status.LastIndex);
            await StandAsync(ranked.ElementAt(attempts++ % candidates.Length), voters).ConfigureAwait(false);
        }
    }

    private async Task StandAsync(Voter candidate, Voter[] voters)
    {
        try
        {
            foreach (var voter in voters) voter.Cluster.Contact.EndElectionTimeout();
            await candidate.Replica.Engine.Voter!.Elections.StandAsync(_stop.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException or OperationCanceledException or InvalidOperationException)
        {
            // The test has just stopped the candidate.
        }
    }

    private bool HasMajority(Voter candidate, Voter[] voters) =>
        voters.Count(voter => voter == candidate || Reaches(candidate, voter)) > candidate.Cluster.Members.Count / 2;

    private bool Reaches(Voter one, Voter other) => new Link(one.Id, other.Id, Traffic.Raft) is var link && !_links.IsCut(link) && !_links.IsCut(link.Back);

    private sealed record Voter(string Id, MembershipReplica Replica)
    {
        public ReplicaCluster Cluster => Replica.Engine.Cluster;

        public bool IsHandingOver => Replica.Engine.Leadership.IsHeld;

        public bool CanVote => Cluster.IsVoter && Replica.Engine.Fault.Current is null;
    }
}
