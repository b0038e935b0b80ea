using System.Collections.Concurrent;
using System.Net;
using DotNext.Diagnostics;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Ends a leadership when no majority has answered for the longest election timeout. By then the others may have another leader, and callers that wait here
/// must try again with that leader.
/// </summary>
/// <remarks>
/// The Raft package replicates in rounds, and notices the loss of the majority only when the requests of a round have failed. A follower that was behind
/// and then stopped answering can have unanswered requests of many rounds. The package waits for each of these rounds in turn, which takes several seconds.
/// This class does not wait for rounds. A slow follower that still answers counts for the majority.
/// </remarks>
internal sealed class QuorumWatch(ReplicaCluster cluster, FollowerAnswers answers, MembershipReplicaOptions options, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(50);

    // The number of checks in a row that must find no majority. After a pause of the whole process, the first checks see only old answers. So the followers
    // get two heartbeat rounds to answer again.
    private readonly int _looksMin = Math.Max(6, (int)Math.Ceiling(2 * options.HeartbeatThreshold * options.ElectionTimeoutMinMs / Period.TotalMilliseconds));

    private TimeSpan SilenceMax => cluster.Stretch * TimeSpan.FromMilliseconds(options.ElectionTimeoutMaxMs);

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        var looks = 0;
        while (await ticker.NextAsync(stop))
        {
            looks = !HasMajority() && cluster.IsLeading ? looks + 1 : 0;
            if (looks < _looksMin) continue;
            looks = 0;
            if (await cluster.StepDownAsync(stop)) logger.LostMajority((int)SilenceMax.TotalMilliseconds);
        }
    }

    private bool HasMajority()
    {
        var members = cluster.Members;
        var silenceMax = SilenceMax;
        answers.Keep(members.Select(member => member.EndPoint).ToHashSet());
        return members.Count(member => !member.IsRemote || !answers.IsSilent(member.EndPoint, silenceMax)) > members.Count / 2;
    }
}

/// <summary>
/// Records the time of each follower's last answer. The package reports answers to failure detectors, so this class provides the detectors. They never report
/// a failure.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class FollowerAnswers(TimeProvider time)
{
    private readonly ConcurrentDictionary<EndPoint, Follower> _followers = [];

    /// <summary>Called when a leadership begins to replicate to a follower. This moment counts as the follower's first answer.</summary>
    public IFailureDetector Begin(EndPoint follower) => _followers[follower] = new(time);

    /// <summary>
    /// Keeps the records of these followers and removes all others. A follower that left the cluster no longer answers, and the time of its last answer
    /// must not count when it is added again.
    /// </summary>
    public void Keep(IReadOnlySet<EndPoint> followers)
    {
        foreach (var known in _followers.Keys.Where(known => !followers.Contains(known))) _followers.TryRemove(known, out _);
    }

    /// <summary>
    /// Returns whether a follower was asked and has not answered within this time. A follower that was just added has not been asked, so it does not count as
    /// silent.
    /// </summary>
    public bool IsSilent(EndPoint follower, TimeSpan within) =>
        _followers.TryGetValue(follower, out var known) && time.GetElapsedTime(known.LastAnswer) > within;

    private sealed class Follower(TimeProvider time) : IFailureDetector
    {
        private long _lastAnswer = time.GetTimestamp();

        public long LastAnswer => Volatile.Read(ref _lastAnswer);

        public bool IsHealthy => true;

        public bool IsMonitoring => true;

        public void ReportHeartbeat() => Volatile.Write(ref _lastAnswer, time.GetTimestamp());

        public void Reset()
        {
        }
    }
}
