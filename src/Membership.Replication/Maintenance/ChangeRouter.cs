using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Transport;

namespace Membership.Replication;

/// <summary>A change of the cluster was rejected, and nothing was changed. Solve the problem that the message names, then try again.</summary>
/// <param name="code">The reason, as <see cref="Code"/>.</param>
/// <param name="message">A sentence for the operator.</param>
public sealed class ClusterChangeException(Code code, string message) : Exception(message)
{
    /// <summary>
    /// <see cref="Membership.Code.ReplicaNotFound"/>, <see cref="Membership.Code.ReplicaInUse"/>, <see cref="Membership.Code.ReplicaNotReady"/>,
    /// <see cref="Membership.Code.ChangeInProgress"/>, <see cref="Membership.Code.TooManyVoters"/>, <see cref="Membership.Code.LastVoter"/>,
    /// <see cref="Membership.Code.NotCaughtUp"/>, <see cref="Membership.Code.TooManyReaders"/>, <see cref="Membership.Code.UnknownCommand"/> or
    /// <see cref="Membership.Code.NotAuthorized"/>.
    /// </summary>
    public Code Code => code;
}

/// <summary>
/// Sends a change of the cluster to the leader, which may be this replica. Repeats the request until the change is done, refused or cancelled.
/// </summary>
internal sealed class ChangeRouter(
    ClusterChanges changes, ReplicaCluster cluster, PeerSet peers, Func<string?> leader, TimeSpan limit, TimeProvider time, CancellationToken stopped)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // A replica without a vote stops trying after this time. The client can then ask another replica, which may know the leader.
    private static readonly TimeSpan WithoutVoteMax = TimeSpan.FromSeconds(1);

    /// <summary>Makes the change. Does nothing when the cluster is already as requested.</summary>
    /// <exception cref="ClusterChangeException">The change is not possible now. Nothing was changed.</exception>
    /// <exception cref="ReplicaUnavailableException">No leader answered in time. The change may or may not be done.</exception>
    public async Task RunAsync(ClusterChange change, CancellationToken token)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(token, stopped);
        try
        {
            await AskUntilDoneAsync(change, end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!token.IsCancellationRequested)
        {
            throw new ReplicaUnavailableException("The replica has stopped.", e);
        }
    }

    private async Task AskUntilDoneAsync(ClusterChange change, CancellationToken end)
    {
        end.ThrowIfCancellationRequested();
        var since = time.GetTimestamp();
        var former = leader();
        var removesReader = change.Kind == (int)ClusterChangeKind.Remove && peers.Readers?.Find(change.ReplicaId) is not null;
        while (true)
        {
            // A transfer that names no successor is done as soon as another replica leads.
            if (change with { AdminToken = null } == ClusterChange.Transfer(null) && former is not null && leader() is { } present && present != former) return;
            former ??= leader();
            var answer = await AskAsync(change, end).ConfigureAwait(false);
            switch ((Code)answer.Code)
            {
                // A removed reader leaves no trace, and an earlier attempt may have removed it.
                case Code.ReplicaNotFound when removesReader:
                case Code.Ok:
                    return;
                case Code.OutcomeUnknown:
                    since = time.GetTimestamp();
                    break;
                case Code.NotLeader:
                    if (time.GetElapsedTime(since) > (cluster.IsVoter ? limit : WithoutVoteMax)) throw new ReplicaUnavailableException(
                        answer.Message ?? "No leader responds.");
                    break;
                default:
                    throw new ClusterChangeException((Code)answer.Code, answer.Message ?? "");
            }

            await time.PauseAsync(Pause, end).ConfigureAwait(false);
        }
    }

    // Leaders send messages only to voters. So a replica that waits for its vote asks the others which of them leads. This lets an operator add a replica
    // by a request to that replica itself.
    private async Task<PeerClient?> FindLeaderAsync(CancellationToken token)
    {
        var known = peers.Find(leader());
        if (known is not null || cluster.IsVoter) return known;
        var statuses = await peers.AskStatusesAsync(token, answers => answers.Any(status => status.IsLeader)).ConfigureAwait(false);
        return peers.Find(statuses.FirstOrDefault(status => status.IsLeader)?.ReplicaId);
    }

    private async Task<ClusterChangeAnswer> AskAsync(ClusterChange change, CancellationToken token)
    {
        try
        {
            if (cluster.IsLeading)
            {
                await changes.RunAsync(change with { AdminToken = null }, token).ConfigureAwait(false);
                return new((int)Code.Ok);
            }

            if (await FindLeaderAsync(token).ConfigureAwait(false) is { } peer) return await peer.ChangeClusterAsync(
                cluster.IsVoter ? change with { AdminToken = null } : change, token).ConfigureAwait(false);
            return new((int)Code.NotLeader, cluster.IsVoter
                ? "No leader is known."
                : "This replica has no vote, and no replica that it knows leads: "
                    + "ask another one, or start this one with a running voter in its list.");
        }
        catch (Exception e) when (e is ReplicaUnavailableException or PeerUnavailableException)
        {
            return new((int)Code.NotLeader, e.Message);
        }
    }
}
