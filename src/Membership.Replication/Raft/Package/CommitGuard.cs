using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Raft;

/// <summary>Lets a follower's answer count for a commit only if the follower then holds every entry of the round.</summary>
/// <remarks>
/// The package commits the median of the answers that it has so far. With more than three voters, a majority holds that median only if all counted answers
/// name the same index.
/// </remarks>
internal static class CommitGuard
{
    /// <summary>Returns the answer to a request in the form in which the package may see it.</summary>
    /// <param name="isWhole">True when the request reaches the last entry of the round.</param>
    /// <param name="sent">The request in progress.</param>
    public static ValueTask<Result<ReplicationStatus>> CountIf(bool isWhole, ValueTask<Result<ReplicationStatus>> sent)
    {
        return isWhole ? sent : WaitAsync(sent);

        static async ValueTask<Result<ReplicationStatus>> WaitAsync(ValueTask<Result<ReplicationStatus>> sent) => Uncounted(await sent.ConfigureAwait(false));
    }

    /// <summary>Returns an answer that counts for no commit. The package still continues after the entries that were sent.</summary>
    public static Result<ReplicationStatus> Uncounted(Result<ReplicationStatus> answer) => answer.Value.Result == HeartbeatResult.ReplicatedWithLeaderTerm
        ? answer with { Value = answer.Value with { Result = HeartbeatResult.Replicated } }
        : answer;
}
