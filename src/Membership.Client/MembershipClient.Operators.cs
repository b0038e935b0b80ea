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

    /// <summary>Reads the status of one replica.</summary>
    /// <remarks>For the status of a certain replica, use a client with only this replica in its options.</remarks>
    /// <returns><include file="Commands.xml" path="commands/status/*"/></returns>
    public Task<ClientOutcome<StatusAnswer>> GetStatusAsync(CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.Status.With(default), options: null, cancel);

    /// <summary>Lists all replicas with their status: voters, readers, replicas that wait for a vote, and removed ones.</summary>
    /// <remarks><see cref="ReplicaAnswer.ToleranceOf"/> computes from the answer how many more failures the cluster survives.</remarks>
    /// <returns><include file="Commands.xml" path="commands/cluster_status/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<ReplicaAnswer>>> GetClusterStatusAsync(CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.ClusterStatus.With(default), options: null, cancel);

    /// <summary>Makes a running replica a voter.</summary>
    /// <param name="replica">The replica's id.</param>
    /// <param name="raftAddress">The replica's Raft address, as <c>host:port</c>.</param>
    /// <param name="peerAddress">The replica's address for the peer channel. A replica with one address has its Raft address here, too.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The current revision of the registry. After <c>outcome_unknown</c> (the replica is still catching up) or <c>unavailable</c> (the answer may have been
    /// lost), send the request again. The change then continues where it stopped.
    /// <include file="Commands.xml" path="commands/cluster_add/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> AddReplicaAsync(
        string replica, string raftAddress, string peerAddress, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.Add.With(new(replica, raftAddress, peerAddress)), cancel);

    /// <summary>Lists a replica as a reader, or stores the new address of a reader. The reader can start before or after.</summary>
    /// <param name="replica">The reader's id.</param>
    /// <param name="address">The reader's address for other replicas, as <c>host:port</c>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The current revision of the registry. The code is <c>unknown_command</c> until every voter has a release with readers. After <c>unavailable</c>, send
    /// the request again.
    /// <include file="Commands.xml" path="commands/cluster_add_reader/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> AddReaderAsync(string replica, string address, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.AddReader.With(new(replica, address)), cancel);

    /// <summary>Removes a voter or a reader from the cluster.</summary>
    /// <returns>
    /// The current revision of the registry. After <c>unavailable</c> (the answer may have been lost), send the request again. The change then continues where
    /// it stopped.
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
    /// <param name="replica">The new leader. If null, any replica other than the current leader can become the leader.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The current revision of the registry. After <c>unavailable</c>, check which replica leads, because the transfer may have succeeded although no answer
    /// arrived.
    /// <include file="Commands.xml" path="commands/cluster_transfer/*"/>
    /// </returns>
    public Task<ClientOutcome<ulong>> TransferLeadershipAsync(string? replica = null, CancellationToken cancel = default) =>
        ChangeClusterAsync(ClusterCommands.Transfer.With(new(replica)), cancel);

    /// <summary>
    /// Sets cluster time, the time on which all replicas agree, back to the leader's clock after cluster time ran ahead. This command is necessary only if the
    /// registry accepted signed changes while cluster time was ahead. Without such changes, cluster time goes back by itself. After the command, a recorded
    /// copy of such a change can take effect a second time.
    /// </summary>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The time by which cluster time was set back. Zero if cluster time was less than a minute ahead. The code is <c>unknown_command</c> until every voter has
    /// a release with this command.
    /// <include file="Commands.xml" path="commands/correct_cluster_time/*"/>
    /// </returns>
    public Task<ClientOutcome<TimeSpan>> CorrectClusterTimeAsync(CancellationToken cancel = default) =>
        MutateAsync(ClusterCommands.CorrectClusterTime.With(false), cancel);

    /// <summary>
    /// Confirms that the replicas' clocks are right. After a long outage, the cluster holds expired records, because a clock may be wrong. This call ends the
    /// hold, so the cluster removes them for good.
    /// </summary>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The same as <see cref="CorrectClusterTimeAsync"/>.
    /// <include file="Commands.xml" path="commands/correct_cluster_time/*"/>
    /// </returns>
    public Task<ClientOutcome<TimeSpan>> ConfirmClusterTimeAsync(CancellationToken cancel = default) => MutateAsync(ClusterCommands.CorrectClusterTime.With(true), cancel);

    /// <summary>Reads a piece of a snapshot.</summary>
    /// <param name="index">
    /// The log index of the snapshot. For the first piece, use null: the replica then takes a snapshot of its current state. For the other pieces, use the
    /// <see cref="SnapshotPieceAnswer.Index"/> of the first piece, with at most half a minute between two requests. At the end, compare
    /// <see cref="SnapshotPieceAnswer.Sha256"/> with the hash of all bytes.
    /// </param>
    /// <param name="offset">The position of the first byte.</param>
    /// <param name="length">The number of bytes, 1 to 1 MiB.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// After <c>invalid_argument</c>, the snapshot was deleted: start again with the first piece.
    /// <include file="Commands.xml" path="commands/snapshot_read/*"/>
    /// </returns>
    /// <remarks>Every replica has its own snapshots, so use a client with only one replica in its options.</remarks>
    public Task<ClientOutcome<SnapshotPieceAnswer>> ReadSnapshotAsync(
        ulong? index, ulong offset, int length, CancellationToken cancel = default) =>
        AskAsync(ClusterCommands.SnapshotRead.With(new(index, offset, length)), options: null, cancel);

    /// <summary>Reads the audit trail.</summary>
    /// <param name="filter">Selects the records; null for all.</param>
    /// <param name="options">The page, and the required consistency.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/get_audit/*"/></returns>
    public Task<ClientOutcome<AuditPage>> GetAuditAsync(
        AuditFilter? filter = null, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(HistoryCommands.GetAudit.With(filter), options, cancel);

    /// <summary>Enumerates the audit trail. Registry admins only.</summary>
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
