using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Compares the digests of this replica's state with those of the other voters. A leader compares after every checkpoint, and a follower compares when its
/// digest differs from the checkpoint. A replica in the minority gives up leadership and receives a new state. When no majority has the same digest, no
/// replica serves.
/// </summary>
internal sealed class DivergenceMonitor(
    ReplicaCluster cluster, PeerSet peers, PeerExchange exchange, StateQuarantine quarantine, Checkpoints checkpoints, StateRebuild rebuild,
    ElectionEligibility eligibility, Func<string, bool> isVoter, TimeProvider time)
{
    private static readonly TimeSpan Period = Ticker.Tenth;

    // The time between requests for a new checkpoint. Such requests are needed because an idle leader makes no checkpoints. They are also needed after a
    // restart, when this replica and the others may have no checkpoint in common.
    private static readonly TimeSpan RequestPeriod = TimeSpan.FromSeconds(1);

    private long _agreedIndex;
    private Deadline _nextRequest;

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        while (await ticker.NextAsync(stop).ConfigureAwait(false))
        {
            if (quarantine.Current is { Stage: not DivergenceStage.Comparing })
            {
                await eligibility.RefuseAsync(IneligibilityReason.Divergence, stop).ConfigureAwait(false);
                if (await rebuild.TryAsync(stop).ConfigureAwait(false)) checkpoints.Request();
            }
            else if (quarantine.IsActive || IsUnconfirmed())
            {
                await CompareAsync(stop).ConfigureAwait(false);
            }
            else
            {
                eligibility.Allow(IneligibilityReason.Divergence);
            }
        }
    }

    // A leader's state always matches its own checkpoints. Only a comparison with the other voters can show that the state is wrong.
    private bool IsUnconfirmed() => cluster.IsLeading && checkpoints.Own is [.., var newest] && newest.Index > _agreedIndex;

    private async Task CompareAsync(CancellationToken stop)
    {
        var suspected = quarantine.Current;
        var own = checkpoints.Own.Where(checkpoint => checkpoint.Index > _agreedIndex).ToArray();
        var reports = await exchange.AskForCheckpointsAsync(_agreedIndex, stop).ConfigureAwait(false);
        var answers = reports.Where(report => isVoter(report.Status.ReplicaId)).Select(report => report.Checkpoints).ToList();
        for (var i = own.Length - 1; i >= 0; i--)
        {
            if (Conclude(own[i], Count(own[i], answers), suspected)) return;
        }

        if (quarantine.IsActive) await RequestAsync(stop).ConfigureAwait(false);
    }

    private DigestVote Count(StateCheckpoint own, List<PeerCheckpoint[]> answers)
    {
        var others = answers.Select(answer => answer.FirstOrDefault(checkpoint => checkpoint.Index == own.Index)?.ToDigest());
        return DigestVote.Count(own.Digest, cluster.IsVoter, [.. others.OfType<StateDigest>()], cluster.Members.Count);
    }

    private bool Conclude(StateCheckpoint own, DigestVote vote, ReplicaDivergence? suspected)
    {
        switch (vote.Verdict)
        {
            // An agreement at a checkpoint before the suspected one does not count, because the state may have become wrong after that checkpoint. The
            // other verdicts count at any checkpoint, because a wrong state stays wrong.
            case Verdict.Agrees when own.Index >= (suspected?.Index ?? 0):
                _agreedIndex = own.Index;
                if (suspected is not null) quarantine.Lift(suspected);
                return true;
            case Verdict.Diverged:
                quarantine.Confirm(new(DivergenceStage.Diverged, own.Index, own.Digest, vote.Other!.Value));
                return true;
            case Verdict.Split:
                quarantine.Confirm(new(DivergenceStage.Split, own.Index, own.Digest, vote.Other!.Value));
                return true;
            default:
                if (vote.Other is { } other && suspected is null) quarantine.Suspect(new(DivergenceStage.Comparing, own.Index, own.Digest, other));
                return false;
        }
    }

    private async Task RequestAsync(CancellationToken stop)
    {
        if (!_nextRequest.IsOver) return;
        _nextRequest = Deadline.After(RequestPeriod, time);
        if (cluster.IsLeading) checkpoints.Request();
        else await peers.AskAllAsync(isVoter, (peer, t) => peer.RequestCheckpointAsync(t), stop).ConfigureAwait(false);
    }
}

/// <summary>The result of comparing the voters' digests at one index with this replica's.</summary>
internal enum Verdict
{
    /// <summary>Too few digests are known.</summary>
    Undecided,

    /// <summary>A majority has the same digest as this replica.</summary>
    Agrees,

    /// <summary>A majority has another digest.</summary>
    Diverged,

    /// <summary>All digests are known, and no majority agrees.</summary>
    Split,
}

/// <summary>The result of comparing this replica's digest with those of the other voters.</summary>
/// <param name="Verdict">Whether a majority has the same digest as this replica.</param>
/// <param name="Other">The digest of the majority, or else any digest that differs from this replica's; null when none differs.</param>
internal readonly record struct DigestVote(Verdict Verdict, StateDigest? Other)
{
    /// <summary>Compares this replica's digest with those of the others.</summary>
    /// <param name="own">This replica's digest.</param>
    /// <param name="isVoter">Whether this replica is a voter. The digest of a replica without a vote does not count.</param>
    /// <param name="others">The known digests of the other voters.</param>
    /// <param name="voters">The number of voters.</param>
    public static DigestVote Count(StateDigest own, bool isVoter, IReadOnlyCollection<StateDigest> others, int voters)
    {
        StateDigest[] known = isVoter ? [own, .. others] : [.. others];
        foreach (var group in known.GroupBy(digest => digest))
        {
            if (group.Count() > voters / 2) return group.Key == own ? new(Verdict.Agrees, null) : new(Verdict.Diverged, group.Key);
        }

        var other = others.Where(digest => digest != own).Select(digest => (StateDigest?)digest).FirstOrDefault();
        return new(known.Length >= voters && other is not null ? Verdict.Split : Verdict.Undecided, other);
    }
}
