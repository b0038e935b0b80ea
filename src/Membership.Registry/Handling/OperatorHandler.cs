using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Handling;

/// <summary>
/// Answers commands about this replica and the cluster: status, snapshots, changes of the cluster. These commands also work without a leader.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class OperatorHandler(MembershipReplica replica, Authenticator authenticator, QueryHandler queries, TimeProvider time, ILogger logger)
{
    private readonly ClusterHandler _cluster = new(replica, time);

    /// <summary>Writes the answer and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The state is not as fresh as the request demands.</exception>
    public async ValueTask<Identity> HandleAsync(Request request, Query query, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        // A replica in quarantine reports its status to every caller, because its state cannot authenticate anyone.
        if (query is GetStatus && replica.Status.Divergence is not null)
        {
            WriteStatus(writer, request, isFresh: false);
            return Identity.Nobody;
        }

        var (identity, isRefused, isFresh) = await BeginAsync(request, query, source, writer, token).ConfigureAwait(false);
        if (isRefused) return identity;
        if (query is GetStatus) WriteStatus(writer, request, isFresh);
        else if (identity.Actor is not { IsAdmin: true }) writer.WriteError(new(Code.AdminRequired));
        else if (query is SnapshotRead read) await WriteSnapshotAsync(request, read, writer, token).ConfigureAwait(false);
        else await _cluster.HandleAsync(request, writer, token).ConfigureAwait(false);
        return identity;
    }

    // A replica without a leader must report its status, although it cannot confirm its state. A request can still demand a confirmed state if it names a
    // consistency.
    private async ValueTask<(Identity Identity, bool IsRefused, bool IsFresh)> BeginAsync(
        Request request, Query query, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        if (query.NamesConsistency)
        {
            var (asked, isAnswered) = await queries.BeginAsync(request, query with { AtRevision = null }, source, writer, token).ConfigureAwait(false);
            return (asked, isAnswered, query.Consistency != Consistency.Stale);
        }

        var isFresh = query is GetStatus or ClusterStatus or SnapshotRead { Index: null } && await queries.TryConfirmAsync(token).ConfigureAwait(false);
        var identity = await authenticator.IdentifyAsync(request, PipelineSlot.None, token).ConfigureAwait(false);
        identity = queries.CheckSignature(request, identity);
        if (identity.Code != Code.Ok) writer.WriteError(new(identity.Code));
        return (identity, identity.Code != Code.Ok, isFresh);
    }

    private void WriteStatus(AnswerWriter writer, Request request, bool isFresh)
    {
        var status = replica.Status;
        writer.WriteStatus(request, new()
        {
            Cluster = status.ClusterId,
            Replica = status.ReplicaId,
            Leader = status.Leader,
            Term = status.Term,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            Revision = status.Revision,
            Digest = status.Digest.ToString(),
            Lag = Math.Max(0, status.CommitIndex - status.AppliedIndex),
            LagMs = isFresh || status.Role == ReplicaRole.Leader ? 0 : (long?)status.StateAge?.TotalMilliseconds ?? LagSince(status.ClusterTime),
            Version = status.StateVersion,
            ClusterTime = status.ClusterTime,
            Clock = time.GetUtcNow().ToUnixTimeMilliseconds(),
        });
    }

    // Returns the time that has passed since this state was last known to be equal to the leader's state.
    private long? LagSince(long clusterTime) => clusterTime == 0 ? null : Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - clusterTime);

    private async ValueTask WriteSnapshotAsync(Request request, SnapshotRead read, AnswerWriter writer, CancellationToken token)
    {
        try
        {
            if (await replica.ReadSnapshotAsync((long?)read.Index, (long)read.Offset, read.Length, token).ConfigureAwait(false) is { } chunk)
            {
                writer.WriteSnapshotPiece(
                    request, replica.Status.Revision, new(chunk.Index, chunk.Size, chunk.Sha256, chunk.Offset, chunk.Data, chunk.HasMore));
                return;
            }

            // The snapshot that the request names was deleted. The answer contains the index of the current snapshot, so that the client can restart the
            // download.
            if (read.Index is not null)
            {
                var present = replica.Status.SnapshotIndex;
                writer.WriteError(new(Code.InvalidArgument) { Field = "index", SnapshotIndex = present > 0 ? present : null });
                return;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            logger.SnapshotUnreadable(e);
        }

        writer.WriteError(new(Code.Unavailable));
    }
}
