using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>Lets the timeouts of Raft grow while elections fail or the disks are slow, and shrink when answers come in time again.</summary>
internal sealed class StretchWatch(
    ReplicaCluster cluster, PeerSet peers, Func<string, bool> isVoter, Fitness fitness, MembershipReplicaOptions options, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = Ticker.Tenth;
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait for an answer. A machine that needs longer cannot take part in the cluster.</summary>
    public static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        var rule = new StretchRule(options);
        var last = time.GetTimestamp();
        var probe = default(Deadline);
        while (await ticker.NextAsync(stop).ConfigureAwait(false))
        {
            var now = time.GetTimestamp();
            var flush = fitness.MajorityFlush;
            rule.Look(time.GetElapsedTime(last, now), cluster.LeaderEndPoint is not null || IsSpectator, cluster.Silence);
            rule.LookAtDisks(Period, flush);
            last = now;
            if (rule.IsTooShort || (rule.MayShrinkWithoutLeader && probe.IsOver))
            {
                await AskAsync(rule, stop).ConfigureAwait(false);
                probe = Deadline.After(ProbePause, time);
                last = time.GetTimestamp();
            }

            if (rule.Stretch == cluster.Stretch) continue;
            if (rule.Stretch < cluster.Stretch) logger.TimeoutsShrink(rule.Stretch);
            else if (rule.Stretch > rule.ForDisks) logger.TimeoutsGrow(rule.Stretch, (long)ThreadPoolWatch.Shared.Delay.TotalMilliseconds);
            else if (HasDoubled(rule.Stretch)) logger.TimeoutsFollowDisks((long)flush.TotalMilliseconds, rule.Stretch);
            cluster.Stretch = rule.Stretch;
        }
    }

    // A replica without a vote does not stand for election. The same is true for a replica whose disk, clock or state keeps it from leading.
    private bool IsSpectator => !cluster.IsVoter || !cluster.IsEligible();

    // The factor rises in many small steps during a slow write. Only those that pass a power of two are logged.
    private bool HasDoubled(int stretch) => int.Log2(stretch) > int.Log2(cluster.Stretch);

    // Asks the other voters before the timeouts grow. If no majority answers, this replica is cut off or the others are down. In both cases longer timeouts
    // would only delay the next election. If another voter knows a leader, only this replica's link to that leader is broken, and the timeouts do not grow,
    // either.
    private async Task AskAsync(StretchRule rule, CancellationToken token)
    {
        var others = cluster.Members.Count / 2;
        var asked = time.GetTimestamp();
        var answers = await peers.AskAllAsync(isVoter, (peer, t) => peer.GetStatusAsync(t), token, answers => answers.Count >= others, AnswerMax).ConfigureAwait(false);
        if (answers.Count < others) rule.Reset();
        else if (!rule.IsTooShort) rule.OnProbed(time.GetElapsedTime(asked));
        else if (cluster.LeaderEndPoint is not null || answers.Any(answer => answer.Leader is not null)) rule.Wait();
        else rule.OnAnswered(time.GetElapsedTime(asked));
    }
}
