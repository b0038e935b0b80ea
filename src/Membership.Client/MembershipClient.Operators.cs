using System.Collections.Immutable;
using Membership.Audit;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    // A replica completes or abandons a change of the cluster within two minutes. The client waits a little longer.
    private static readonly TimeSpan ClusterChangeLimit = TimeSpan.FromSeconds(150);

    /// <summary>Gets one replica's status.</summary>
    /// <remarks>To query a specific replica, use a client configured with only that replica.</remarks>
    /// <returns><include file="Commands.xml" path="commands/status/*"/></returns>
    public Task<ClientOutcome<StatusAnswer>> GetStatusAsync(CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.Status.With(default), options: null, cancel);

    /// <summary>Lists the status of every replica, including voters, readers, pending voters and removed replicas.</summary>
    /// <remarks>Pass the result to <see cref="ReplicaAnswer.ToleranceOf"/> to find how many more failures the cluster can tolerate.</remarks>
    /// <returns><include file="Commands.xml" path="commands/cluster_status/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<ReplicaAnswer>>> GetClusterStatusAsync(CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.ClusterStatus.With(default), options: null, cancel);

    /// <summary>Adds a running replica to the cluster as a voter.</summary>
    /// <param name="replica">The replica's id.</param>
    /// <param name="raftAddress">The replica's Raft address, as <c>host:port</c>.</param>
    /// <param name="peerAddress">The replica's peer channel address. For a single-address replica, pass its Raft address again.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The registry's current revision. Retry on <c>outcome_unknown</c> (the replica is still catching up) or <c>unavailable</c> (the response may have been
    /// lost), and the operation resumes where it left off.
    /// <include file="Commands.xml" path="commands/cluster_add/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> AddReplicaAsync(
        string replica, string raftAddress, string peerAddress, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.Add.With(new(replica, raftAddress, peerAddress)), cancel);

    /// <summary>Adds a replica as a reader, or updates a reader's address. You can start the reader before or after this call.</summary>
    /// <param name="replica">The reader's id.</param>
    /// <param name="address">The address at which other replicas reach the reader, as <c>host:port</c>.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The registry's current revision. Fails with <c>unknown_command</c> until every voter runs a release that supports readers. Retry on <c>unavailable</c>.
    /// <include file="Commands.xml" path="commands/cluster_add_reader/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> AddReaderAsync(string replica, string address, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.AddReader.With(new(replica, address)), cancel);

    /// <summary>Removes a voter or a reader from the cluster.</summary>
    /// <returns>
    /// The registry's current revision. Retry on <c>unavailable</c> (the response may have been lost), and the operation resumes where it left off.
    /// <include file="Commands.xml" path="commands/cluster_remove/*"/>
    /// </returns>
    public async Task<ClientOutcome<ulong>> RemoveReplicaAsync(string replica, CancellationToken cancel = default)
    {
        // A removed reader leaves no trace. If the answer is lost, the next attempt finds no such replica. This happens when the reader itself forwards the
        // request, because it stops at its removal.
        using var channel = _channel.OpenAnother(ClusterChangeLimit);
        var before = await AskAsync(channel, ClusterCommands.ClusterStatus.With(default), options: null, Limit, cancel).ConfigureAwait(false);
        var wasReader = before is Done<ImmutableArray<ReplicaAnswer>> status && status.Answer.Any(known => known.Replica == replica && known.IsReader);
        var outcome = await AskAsync(channel, ClusterCommands.Remove.With(new(replica)), options: null, ClusterChangeLimit, cancel).ConfigureAwait(false);
        if (!wasReader || outcome.Code != Code.ReplicaNotFound) return outcome;
        var after = await AskAsync(channel, ClusterCommands.Status.With(default), options: null, Limit, cancel).ConfigureAwait(false);
        var revision = after.IsDone ? after.Revision : before.Revision;
        return new Done<ulong>(revision, revision, sent: null);
    }

    /// <summary>Transfers leadership to another replica.</summary>
    /// <param name="replica">The new leader, or null for any replica other than the current leader.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The registry's current revision. On <c>unavailable</c>, check which replica is the leader, because the transfer may have succeeded and only the response
    /// been lost.
    /// <include file="Commands.xml" path="commands/cluster_transfer/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> TransferLeadershipAsync(string? replica = null, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.Transfer.With(new(replica)), cancel);

    /// <summary>
    /// Resets cluster time (the clock shared by all replicas) to the leader's clock after it has run ahead. Cluster time corrects itself unless the registry
    /// accepted signed writes while it was ahead, so you need this only in that case. After the reset, a captured copy of such a write can be replayed.
    /// </summary>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// How far cluster time was set back, or zero if it was less than a minute ahead. Fails with <c>unknown_command</c> until every voter runs a release that
    /// supports this command.
    /// <include file="Commands.xml" path="commands/correct_cluster_time/*"/>
    /// </returns>
    public Task<ClientOutcome<TimeSpan>> CorrectClusterTimeAsync(CancellationToken cancel = default) =>
        MutateAsync(ClusterCommands.CorrectClusterTime.With(false), cancel);

    /// <summary>
    /// Confirms that the replicas' clocks are correct. After a long outage, the cluster holds expired records in case a clock is wrong. This call releases the
    /// hold, and the records are permanently deleted.
    /// </summary>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The same as <see cref="CorrectClusterTimeAsync"/>.
    /// <include file="Commands.xml" path="commands/correct_cluster_time/*"/>
    /// </returns>
    public Task<ClientOutcome<TimeSpan>> ConfirmClusterTimeAsync(CancellationToken cancel = default) => MutateAsync(ClusterCommands.CorrectClusterTime.With(true), cancel);

    /// <summary>Reads one chunk of a snapshot.</summary>
    /// <param name="index">
    /// The snapshot's log index. Pass null for the first chunk, which makes the replica snapshot its current state. For later chunks, pass the first chunk's
    /// <see cref="SnapshotPieceAnswer.Index"/>, with at most 30 seconds between requests. When you have all chunks, verify them against
    /// <see cref="SnapshotPieceAnswer.Sha256"/>.
    /// </param>
    /// <param name="offset">The byte offset to read from.</param>
    /// <param name="length">The chunk size, from 1 byte to 1 MiB.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// If the snapshot has been deleted, the call fails with <c>invalid_argument</c>. Restart from the first chunk.
    /// <include file="Commands.xml" path="commands/snapshot_read/*"/>
    /// </returns>
    /// <remarks>Snapshots are local to each replica, so use a client configured with only one replica.</remarks>
    public Task<ClientOutcome<SnapshotPieceAnswer>> ReadSnapshotAsync(
        ulong? index, ulong offset, int length, CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.SnapshotRead.With(new(index, offset, length)), options: null, cancel);

    /// <summary>Reads the audit trail.</summary>
    /// <param name="filter">The record filter, or null for all records.</param>
    /// <param name="options">Pagination and read consistency options.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/get_audit/*"/></returns>
    public Task<ClientOutcome<AuditPage>> GetAuditAsync(
        AuditFilter? filter = null, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(HistoryCommands.GetAudit.With(filter), options, cancel);

    /// <summary>Enumerates the audit trail. Requires a registry admin.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<AuditEntry> EnumerateAuditAsync(
        AuditFilter? filter = null, QueryOptions? options = null, CancellationToken cancel = default) => EnumerateAsync(
        async (page, stop) =>
        {
            var audit = (await GetAuditAsync(filter, page, stop).ConfigureAwait(false)).Require();
            return new ListPage<AuditEntry>(audit.Records, audit.Next);
        },
        options,
        cancel);

    // A change of the cluster has its own connection, because it would delay other requests on a shared one. It can last until a new replica has caught up.
    private async Task<ClientOutcome<ulong>> ChangeClusterAsync(Call<ulong> change, CancellationToken cancel)
    {
        using var channel = _channel.OpenAnother(ClusterChangeLimit);
        return await AskAsync(channel, change, options: null, ClusterChangeLimit, cancel).ConfigureAwait(false);
    }
}
