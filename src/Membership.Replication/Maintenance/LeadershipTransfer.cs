using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Hands leadership to another voter without waiting for an election timeout. The leader stops accepting proposals, waits until the successor has the whole
/// log, gives up leadership, and asks the successor to stand for election. New proposals wait for the next leader.
/// </summary>
/// <remarks>Source: Raft dissertation, 3.10. The Raft package has no such request, so the peer channel carries it.</remarks>
internal sealed class LeadershipTransfer(
    ReplicaCluster cluster, Elections elections, DurableLog log, LeadershipLoop leadership, PeerSet peers, ReplicaDirectory directory,
    MembershipReplicaOptions options, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly TimeSpan _tellMax = TimeSpan.FromMilliseconds(options.ElectionTimeoutMinMs / 4.0);

    // The longest wait for the successor. Callers cannot make changes meanwhile, so a longer wait would harm them more than a transfer helps. A successor
    // that needs more time is too far behind.
    private TimeSpan WaitMax => 2 * cluster.LongestTimeout;

    /// <summary>Hands leadership over. Returns when the successor leads, and at once when this replica is the successor.</summary>
    /// <param name="successor">The next leader; null to choose the voter with the longest log among those that answer first.</param>
    /// <param name="token">Cancels the hand-over while this replica still leads.</param>
    /// <exception cref="ClusterChangeException">The successor cannot lead now. This replica still leads.</exception>
    /// <exception cref="ReplicaUnavailableException">Another replica leads, or no replica leads yet.</exception>
    public async Task RunAsync(string? successor, CancellationToken token)
    {
        if (successor == directory.Self.Id) return;
        var next = await ChooseAsync(successor, token).ConfigureAwait(false);
        using (await leadership.HoldAsync(token).ConfigureAwait(false))
        {
            await CatchUpAsync(next, token).ConfigureAwait(false);
            await HandOverAsync(next).ConfigureAwait(false);
        }
    }

    // Any voter that answers and has all committed entries can take over. So the method does not wait for the answers of all voters.
    private async Task<PeerClient> ChooseAsync(string? successor, CancellationToken token)
    {
        var voters = OtherVoters();
        if (successor is not null && !voters.Contains(successor))
            throw new ClusterChangeException(Code.ReplicaNotFound, $"'{successor}' has no vote, so it cannot lead.");
        var committed = log.LastCommittedEntryIndex;
        var statuses = await peers.AskAllAsync(
            id => successor is null ? voters.Contains(id) : id == successor,
            (peer, t) => peer.GetStatusAsync(t),
            token,
            answers => answers.Any(status => CanLead(status) && status.LastIndex >= committed)).ConfigureAwait(false);
        return peers.Find(statuses.Where(CanLead).MaxBy(status => status.LastIndex)?.ReplicaId)
            ?? throw new ClusterChangeException(
                Code.ReplicaNotReady, $"No successor can lead: {Obstacles.Describe(successor is null ? voters.OfType<string>() : [successor], statuses)}.");
    }

    private HashSet<string?> OtherVoters() => cluster.Members.Where(member => member.IsRemote).Select(member => directory.FindIdByRaftEndPoint(member.EndPoint))
        .ToHashSet();

    private static bool CanLead(PeerStatus status) =>
        status is { IsVoter: true, Fault: null, IsClosed: false, HasClockSkew: false, HasDiverged: false, IsDiskPaused: false };

    private async Task CatchUpAsync(PeerClient next, CancellationToken token)
    {
        using var limit = new TimeLimit(WaitMax, time, token);
        try
        {
            while (IsBehind(await next.GetStatusAsync(limit.Token).ConfigureAwait(false))) await time.PauseAsync(Pause, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is PeerUnavailableException || (e is OperationCanceledException && !token.IsCancellationRequested))
        {
            throw new ClusterChangeException(Code.NotCaughtUp, $"'{next.Address.ReplicaId}' is too far behind to lead.");
        }
    }

    // A replica cannot stand for election while it applies a list of voters.
    private bool IsBehind(PeerStatus status) => status.LastIndex < log.LastEntryIndex || status.ConfigurationIndex < cluster.VotersVersion;

    // A voter grants its vote at once only after it was told. With up to three voters, this replica and the successor are a majority, so the third voter gets
    // only a short time to answer.
    private async Task TellVotersAsync(HandOverNotice notice)
    {
        var voters = OtherVoters();
        var needed = cluster.Members.Count / 2 - 1;
        var answers = await peers.AskAllAsync(
            id => id != notice.Successor && voters.Contains(id),
            (peer, token) => peer.HandOverAsync(notice, token),
            CancellationToken.None,
            isEnough: answers => answers.Count(isTold => isTold) >= int.Max(needed, 1),
            answerMax: needed > 0 ? null : _tellMax).ConfigureAwait(false);
        if (answers.Count(isTold => isTold) < needed)
            throw new ClusterChangeException(Code.ReplicaNotReady, $"Too few voters are reachable to elect '{notice.Successor}'.");
    }

    // From here on the hand-over cannot be cancelled, because the cluster needs a leader.
    private async Task HandOverAsync(PeerClient next)
    {
        var name = next.Address.ReplicaId;
        var notice = new HandOverNotice(cluster.AuditTrail.Term, log.LastEntryIndex, name);
        await TellVotersAsync(notice).ConfigureAwait(false);
        if (!await elections.StepDownAsync(CancellationToken.None).ConfigureAwait(false)) throw new ReplicaUnavailableException("Leadership was lost before the hand-over.");
        elections.OnSucceeded();
        using var limit = new CancellationTokenSource(WaitMax, cluster.Clock);
        try
        {
            if (!await next.HandOverAsync(notice, limit.Token).ConfigureAwait(false)) throw new ReplicaUnavailableException(
                $"'{name}' cannot stand for election: check which replica leads.");
            while (cluster.LeaderEndPoint is not { } leader || directory.FindIdByRaftEndPoint(leader) != name) await time.PauseAsync(Pause, limit.Token).ConfigureAwait(false);
            logger.GaveLeadership(name);
        }
        catch (Exception e) when (e is PeerUnavailableException or OperationCanceledException)
        {
            throw new ReplicaUnavailableException($"'{name}' has not taken over: check which replica leads.", e);
        }
    }
}
