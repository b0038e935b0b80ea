using System.Net;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

/// <summary>The action that an operator should take after a log event. An event without this attribute requires no action.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class OperatorActionAttribute(string text) : Attribute
{
    /// <summary>One or more sentences.</summary>
    public string Text => text;
}

/// <summary>
/// All log events of a replica. Ids are stable and never reused; ids from 300 on belong to the registry. The manual's table of log events is
/// generated from the methods and their <see cref="OperatorActionAttribute"/>.
/// </summary>
internal static partial class ReplicaLog
{
    // Leadership.

    /// <summary>This replica became the leader.</summary>
    [LoggerMessage(100, LogLevel.Information, "This replica is the leader in term {Term}.")]
    public static partial void Leads(this ILogger logger, long term);

    /// <summary>This replica lost or gave up leadership.</summary>
    [OperatorAction("If it happens often, check that the latency between replicas is below the election timeout.")]
    [LoggerMessage(101, LogLevel.Information, "This replica is no longer the leader of term {Term}.")]
    public static partial void LeadsNoMore(this ILogger logger, long term);

    /// <summary>This failure ends the leadership. The next leadership starts anew.</summary>
    [OperatorAction("If it recurs, investigate the exception.")]
    [LoggerMessage(102, LogLevel.Warning, "An entry could not be replicated.")]
    public static partial void EntryFailed(this ILogger logger, Exception problem);

    /// <summary>The chosen successor leads.</summary>
    [LoggerMessage(103, LogLevel.Information, "Transferred leadership to {Replica}.")]
    public static partial void GaveLeadership(this ILogger logger, string replica);

    /// <summary>The leader stops before another replica took over.</summary>
    [OperatorAction("Nothing. If the other replicas are a majority, they elect a leader within an election timeout.")]
    [LoggerMessage(104, LogLevel.Information, "The leader stops without a successor: {Reason}")]
    public static partial void StopsWithoutSuccessor(this ILogger logger, string reason);

    /// <summary>The leader chose this replica as its successor.</summary>
    [LoggerMessage(105, LogLevel.Information, "Starting an election at the request of the leader of term {Term}.")]
    public static partial void StandsForElection(this ILogger logger, long term);

    /// <summary>The other replicas may have elected a leader already.</summary>
    [OperatorAction("Check that the other replicas are running and reachable. If they form a majority, they elect a leader and clients fail over.")]
    [LoggerMessage(106, LogLevel.Warning, "The leader steps down: no majority has responded within {Limit} ms. The requests to {Addresses} have failed.")]
    public static partial void LostMajority(this ILogger logger, int limit, string addresses);

    // The clock.

    /// <summary>This replica does not lead while its clock is wrong.</summary>
    [OperatorAction("Correct the clock, for example with NTP.")]
    [LoggerMessage(110, LogLevel.Warning, "This replica's clock differs from the clocks of a majority by at least {Difference} ms.")]
    public static partial void ClockIsOff(this ILogger logger, double difference);

    /// <summary>This replica may lead again.</summary>
    [LoggerMessage(111, LogLevel.Warning, "This replica's clock agrees with a majority again.")]
    public static partial void ClockAgrees(this ILogger logger);

    // The cluster's configuration.

    /// <summary>A replica lost its vote.</summary>
    [OperatorAction("Nothing, if an operator asked for it.")]
    [LoggerMessage(120, LogLevel.Warning, "Removed {Replica} from the cluster.")]
    public static partial void RemovedReplica(this ILogger logger, string replica);

    /// <summary>A replica received its vote.</summary>
    [OperatorAction("Nothing, if an operator asked for it.")]
    [LoggerMessage(121, LogLevel.Warning, "Added {Replica} to the cluster.")]
    public static partial void AddedReplica(this ILogger logger, string replica);

    /// <summary>The replica reads the addresses again from the configuration, and receives them from its peers.</summary>
    [OperatorAction("Check the disk.")]
    [LoggerMessage(122, LogLevel.Warning, "Ignoring the unreadable address file '{File}': {Problem}")]
    public static partial void DirectoryUnreadable(this ILogger logger, string file, string problem);

    /// <summary>This replica has no vote.</summary>
    [OperatorAction("Add the replica to the cluster. If it was a voter, remove it first. The server creates a new cluster with `--bootstrap`.")]
    [LoggerMessage(123, LogLevel.Warning,
        "The data folder is empty, so this replica has no vote until it is added to the cluster. "
        + "To create a new cluster, set Bootstrap on the command line or in the environment. It is ignored in a settings file.")]
    public static partial void FolderEmpty(this ILogger logger);

    /// <summary>The leader proposes the upgrade to that version.</summary>
    [LoggerMessage(124, LogLevel.Information, "All voters support state version {Version}.")]
    public static partial void VersionKnown(this ILogger logger, uint version);

    /// <summary>The new replica votes as soon as the leader reaches it.</summary>
    [OperatorAction("Check that it is running and reachable.")]
    [LoggerMessage(125, LogLevel.Warning, "{Replica} was added as a voter, but does not respond.")]
    public static partial void AddedIsSilent(this ILogger logger, string replica);

    /// <summary>This replica had missed the configuration, and there was no leader to send it.</summary>
    [LoggerMessage(126, LogLevel.Warning, "Copied the cluster's configuration at index {Index} from {Replica}.")]
    public static partial void TookConfiguration(this ILogger logger, long index, string replica);

    // Snapshots.

    /// <summary>This replica was too far behind for the leader's log.</summary>
    [LoggerMessage(130, LogLevel.Information, "Fetching the snapshot at index {Index}, {Length} bytes.")]
    public static partial void FetchesSnapshot(this ILogger logger, long index, long length);

    /// <summary>The transfer continues, with the same peer or another one.</summary>
    [LoggerMessage(131, LogLevel.Information, "The transfer of snapshot {Hash} was interrupted at {Source}: {Problem}")]
    public static partial void SnapshotBrokeOff(this ILogger logger, string hash, string source, string problem);

    /// <summary>The snapshot is fetched again.</summary>
    [OperatorAction("If it recurs, check the other replicas' disks.")]
    [LoggerMessage(132, LogLevel.Warning, "Discarded the received snapshot {Hash}, which is invalid: {Problem}")]
    public static partial void SnapshotReceivedBad(this ILogger logger, string hash, string problem);

    /// <summary>The file was deleted.</summary>
    [LoggerMessage(133, LogLevel.Debug, "Snapshot {Path} is no longer needed.")]
    public static partial void SnapshotNeedless(this ILogger logger, string path);

    /// <summary>The replica uses an older snapshot, or fetches one.</summary>
    [OperatorAction("Check the disk.")]
    [LoggerMessage(134, LogLevel.Error, "Snapshot {Path} cannot be used and is set aside: {Reason}")]
    public static partial void SnapshotBad(this ILogger logger, string path, string reason);

    /// <summary>The state of this replica is that of the snapshot, or a newer one.</summary>
    [LoggerMessage(135, LogLevel.Information, "Installed the snapshot at index {Index}, revision {Revision}.")]
    public static partial void InstalledSnapshot(this ILogger logger, long index, ulong revision);

    /// <summary>A follower reports to the leader that entries or its changes make no progress.</summary>
    [OperatorAction("If this continues, check that replica's disk, network and log.")]
    [LoggerMessage(136, LogLevel.Warning, "{Replica} makes no progress towards index {Index}.")]
    public static partial void StandsStill(this ILogger logger, string replica, long index);

    /// <summary>No snapshot could be read, so this replica gave up its vote.</summary>
    [OperatorAction("Check the disk, then remove and add the replica.")]
    [LoggerMessage(137, LogLevel.Error, "{Problem} The files were moved to {Aside}. This replica has no vote until it is added again.")]
    public static partial void SetAside(this ILogger logger, string problem, string aside);

    [OperatorAction("Check the disk. The replica replaces the file automatically.")]
    [LoggerMessage(138, LogLevel.Error, "A file of the data folder is damaged: {Problem}")]
    public static partial void FileDamaged(this ILogger logger, string problem);

    [LoggerMessage(139, LogLevel.Information, "A new snapshot at index {Index} has replaced the damaged file.")]
    public static partial void FileReplaced(this ILogger logger, long index);

    // Diverged states.

    /// <summary>The replicas compare their states. This one serves nothing until a majority agrees.</summary>
    [OperatorAction("Wait for the result.")]
    [LoggerMessage(140, LogLevel.Error, "{Problem}")]
    public static partial void StateInDoubt(this ILogger logger, string problem);

    /// <summary>A majority has another state. This replica repairs itself from a peer, unless there is no majority.</summary>
    [OperatorAction("Keep the `evidence` folder, and report the bug.")]
    [LoggerMessage(141, LogLevel.Critical, "{Problem}")]
    public static partial void StateDiverged(this ILogger logger, string problem);

    /// <summary>The next checkpoint shows whether the new state is right.</summary>
    [LoggerMessage(142, LogLevel.Warning, "The state was replaced by a copy from another replica at index {Index}.")]
    public static partial void StateReplaced(this ILogger logger, long index);

    /// <summary>The comparison showed that the state is correct.</summary>
    [LoggerMessage(143, LogLevel.Warning, "The state matches the majority, so this replica serves clients again.")]
    public static partial void ServesAgain(this ILogger logger);

    /// <summary>The replica tries again.</summary>
    [OperatorAction("Fix the problem in the message. Usually another replica is down.")]
    [LoggerMessage(144, LogLevel.Warning, "The diverged state cannot be replaced yet: {Obstacle}.")]
    public static partial void CannotRebuild(this ILogger logger, string obstacle);

    /// <summary>The states were not compared at this checkpoint.</summary>
    [OperatorAction("Report it if it recurs.")]
    [LoggerMessage(145, LogLevel.Warning, "Ignored a checkpoint for index {Index}, because the entry before it has index {Applied}.")]
    public static partial void CheckpointOutOfPlace(this ILogger logger, long index, long applied);

    // Faults and the disk.

    /// <summary>The replica serves nothing until the process starts again.</summary>
    [OperatorAction("Follow the message, and look up the code under [exit codes](exit-codes.md#replica).")]
    [LoggerMessage(150, LogLevel.Critical, "The replica stops ({Code}): {Message}")]
    public static partial void Stops(this ILogger logger, Exception? problem, string code, string message);

    /// <summary>The replica still closes its other parts.</summary>
    [OperatorAction("Report it if it recurs.")]
    [LoggerMessage(151, LogLevel.Error, "A part of the replica could not be closed.")]
    public static partial void CannotClose(this ILogger logger, Exception problem);

    /// <summary>A write takes very long. The replica continues by itself when the disk responds.</summary>
    [OperatorAction("Check the disk, unless the pause was planned.")]
    [LoggerMessage(152, LogLevel.Warning, "The disk has not responded for {Seconds:0.0} s. This replica cannot lead meanwhile, and stops after {Limit:0} s.")]
    public static partial void DiskPauses(this ILogger logger, double seconds, double limit);

    /// <summary>This replica may lead again.</summary>
    [LoggerMessage(153, LogLevel.Warning, "The disk responds again after {Seconds:0.0} s.")]
    public static partial void DiskAnswers(this ILogger logger, double seconds);

    /// <summary>The replica tries again. It stops when there is no room for the log either.</summary>
    [OperatorAction("Free up disk space.")]
    [LoggerMessage(154, LogLevel.Warning, "There is no disk space for a snapshot, so the log keeps growing: {Problem}")]
    public static partial void SnapshotLacksRoom(this ILogger logger, string problem);

    /// <summary>A snapshot was written.</summary>
    [LoggerMessage(155, LogLevel.Information, "There is disk space for snapshots again.")]
    public static partial void SnapshotHasRoom(this ILogger logger);

    /// <summary>A supervisor starts the program again only after exit code 75.</summary>
    [OperatorAction("Repair the disk. Until then, transfer leadership to another replica.")]
    [LoggerMessage(156, LogLevel.Error, "A damaged file cannot be replaced: {Problem}")]
    public static partial void FileNotReplaced(this ILogger logger, string problem);

    /// <summary>A replica that can continue repeats the write from its source.</summary>
    [OperatorAction("Free up disk space, or repair the disk.")]
    [LoggerMessage(173, LogLevel.Warning, "A write to the disk has failed: {Problem}")]
    public static partial void WriteFailed(this ILogger logger, string problem);

    [OperatorAction("Follow the message.")]
    [LoggerMessage(158, LogLevel.Critical, "The process is exiting with code {Code}: {Message}")]
    public static partial void CannotRun(this ILogger logger, int code, string message);

    /// <summary>Other changed settings take effect only when the program starts again.</summary>
    [OperatorAction("Nothing. To apply other settings, restart the process.")]
    [LoggerMessage(159, LogLevel.Information, "SIGHUP is ignored: changed certificates and tokens are loaded without it.")]
    public static partial void IgnoresHangUp(this ILogger logger);

    // Connections between replicas.

    /// <summary>Another program or replica listens at the address of a peer.</summary>
    [OperatorAction("Correct the address, or stop the process that is listening on it.")]
    [LoggerMessage(160, LogLevel.Warning, "{EndPoint} is not the expected replica: {Reason}")]
    public static partial void NotTheReplica(this ILogger logger, EndPoint endPoint, string reason);

    /// <summary>The caller is a replica of another cluster, has a wrong certificate, or is an unknown program.</summary>
    [OperatorAction("Find out which program connects from there.")]
    [LoggerMessage(161, LogLevel.Warning, "A connection from {RemoteEndPoint} was rejected: {Reason}")]
    public static partial void RaftConnectionRefused(this ILogger logger, EndPoint? remoteEndPoint, string reason);

    /// <summary>The peer sends the proposals again under the same request ids.</summary>
    [OperatorAction("Report it if it recurs.")]
    [LoggerMessage(162, LogLevel.Warning, "A batch that {Peer} forwarded failed without an outcome.")]
    public static partial void ForwardedBatchFailed(this ILogger logger, Exception problem, string peer);

    /// <summary>The peer receives an error.</summary>
    [OperatorAction("If it recurs, investigate the exception.")]
    [LoggerMessage(163, LogLevel.Warning, "A request of {Peer} failed.")]
    public static partial void PeerRequestFailed(this ILogger logger, Exception problem, string peer);

    /// <summary>The operating system refused to accept a connection.</summary>
    [OperatorAction("Check the open file limit.")]
    [LoggerMessage(164, LogLevel.Warning, "Cannot accept connections from other replicas at {EndPoint}.")]
    public static partial void CannotAcceptPeers(this ILogger logger, Exception problem, EndPoint endPoint);

    /// <summary>Three replicas need only a few connections, so another program probably opened the others.</summary>
    [OperatorAction("Find out which program opens these connections.")]
    [LoggerMessage(165, LogLevel.Warning, "A connection from {Remote} was closed: the limit of {Max} connections is reached.")]
    public static partial void TooManyPeers(this ILogger logger, EndPoint? remote, int max);

    /// <summary>The caller broke the protocol, or stopped.</summary>
    [OperatorAction("Nothing, if that replica was stopped. Otherwise follow the message, or find out which program connects from there.")]
    [LoggerMessage(166, LogLevel.Warning, "The connection from {Remote} closed: {Problem}")]
    public static partial void PeerConnectionEnded(this ILogger logger, EndPoint? remote, string problem);

    /// <summary>This replica tries again at the next request.</summary>
    [OperatorAction("Start that replica, or check the network.")]
    [LoggerMessage(167, LogLevel.Information, "{Peer} cannot be reached: {Problem}")]
    public static partial void PeerUnreachable(this ILogger logger, string peer, string problem);

    /// <summary>The caller did not identify itself in time.</summary>
    [OperatorAction("If it recurs, check the load on both machines and the network, and look for other processes connecting from that address.")]
    [LoggerMessage(168, LogLevel.Warning, "The connection from {Remote} was closed during its handshake: {Reason}.")]
    public static partial void HandshakeSlow(this ILogger logger, EndPoint? remote, string reason);

    /// <summary>The caller proved its id, and the configuration does not contain it.</summary>
    [OperatorAction("If that replica was removed from the cluster, stop it. If you do not recognize it, a replica's key or the CA key was stolen.")]
    [LoggerMessage(169, LogLevel.Warning, "{Peer} is not a member of the cluster, so it may only read this replica's status.")]
    public static partial void PeerIsNoMember(this ILogger logger, string peer);

    /// <summary>The change was refused.</summary>
    [OperatorAction("Send the request to a replica of the cluster, or add an admin token. If no operator sent it, stop that program.")]
    [LoggerMessage(170, LogLevel.Warning, "{Peer} is not a member of the cluster, and tried to change it without an admin token.")]
    public static partial void PeerMayNotChangeCluster(this ILogger logger, string peer);

    /// <summary>This happens when a replica starts or stops, and when a program only tests whether the port is open.</summary>
    [LoggerMessage(171, LogLevel.Debug, "A connection from {RemoteEndPoint} closed before the caller identified itself.")]
    public static partial void RaftConnectionGone(this ILogger logger, EndPoint? remoteEndPoint);

    [OperatorAction("Fix the DNS server. Until then, a replica that changes its address is discovered late or not at all.")]
    [LoggerMessage(172, LogLevel.Warning, "The DNS lookup for {Host} is slow or fails, so its last known addresses are used: {Problem}.")]
    public static partial void NameServerFails(this ILogger logger, string host, string problem);

    // Certificates, including those for clients.

    /// <summary>New connections use the new certificates. Open connections continue.</summary>
    [OperatorAction("Nothing, if you renewed them.")]
    [LoggerMessage(180, LogLevel.Information, "Loaded the changed certificates for {Use} in {File}. They are valid until {Until:u}.")]
    public static partial void CertificateRenewed(this ILogger logger, string use, string file, DateTimeOffset until);

    /// <summary>The replica continues to use the former certificates.</summary>
    [OperatorAction("Correct the file.")]
    [LoggerMessage(181, LogLevel.Error, "The changed certificates for {Use} cannot be loaded: {Problem}")]
    public static partial void CertificateUnusable(this ILogger logger, string use, string problem);

    /// <summary>This reminder comes once a day.</summary>
    [OperatorAction("Overwrite the file with a new certificate. The replica loads it without a restart.")]
    [LoggerMessage(182, LogLevel.Warning, "The certificate for {Use} in {File} expires at {Until:u}.")]
    public static partial void CertificateExpires(this ILogger logger, string use, string file, DateTimeOffset until);

    /// <summary>No new connection succeeds after that time.</summary>
    [OperatorAction("Overwrite the file with a new certificate.")]
    [LoggerMessage(183, LogLevel.Error, "The certificate for {Use} in {File} has to be renewed now: it is valid until {Until:u}.")]
    public static partial void CertificateExpiresNow(this ILogger logger, string use, string file, DateTimeOffset until);

    // The first start, and new addresses.

    /// <summary>A silent replica may hold the data of an existing cluster, so no cluster is founded without its answer.</summary>
    [OperatorAction("Start the other replicas, or check that they can be reached.")]
    [LoggerMessage(190, LogLevel.Information, "Waiting to create the cluster until these replicas report an empty data folder: {Replicas}.")]
    public static partial void WaitsToFound(this ILogger logger, string replicas);

    /// <summary>The data folder is empty, but the server has found backups of its cluster.</summary>
    [OperatorAction("Restore a backup, or move the backups away.")]
    [LoggerMessage(195, LogLevel.Error, "The data folder is empty. {Reason}")]
    public static partial void RefusesToFound(this ILogger logger, string reason);

    /// <summary>The cluster exists, and this replica has a vote in it.</summary>
    [LoggerMessage(191, LogLevel.Information, "Created the cluster with {Replicas}.")]
    public static partial void Founded(this ILogger logger, string replicas);

    /// <summary>A replica that this one has called proves another peer key.</summary>
    [OperatorAction("Give all replicas the same secret file, and the same `PeerKey` if you set one. Then restart them.")]
    [LoggerMessage(196, LogLevel.Warning, "{Replica} and this replica have different keys: give all replicas the same cluster secret or PeerKey.")]
    public static partial void KeysDiffer(this ILogger logger, string replica);

    [OperatorAction("Run 2.0.0 on every replica without a hold, wait for state version 14, and then continue the upgrade.")]
    [LoggerMessage(231, LogLevel.Error, "A replica is too old to share a cluster with this one. {Problem}.")]
    public static partial void ReleaseTooOld(this ILogger logger, string problem);

    /// <summary>A replica outside development has bootstrapped a cluster.</summary>
    [OperatorAction("Nothing on the first start. Otherwise stop the replicas before they reissue ids, and mount the original volumes or restore a backup.")]
    [LoggerMessage(
        197, LogLevel.Warning, "Bootstrap created the new, empty cluster {Cluster} in {Folder}. If you expected existing data, stop now and check the volume.")]
    public static partial void CreatedEmptyCluster(this ILogger logger, string cluster, string folder);

    /// <summary>A replica outside development has <c>Bootstrap</c> set although its cluster exists.</summary>
    [OperatorAction("Remove `Bootstrap`, `--bootstrap` or `MEMBERSHIP_BOOTSTRAP`. No restart is needed.")]
    [LoggerMessage(
        198, LogLevel.Warning, "Bootstrap is still set, but cluster {Cluster} exists. Remove it, or a start without the data could create an empty cluster.")]
    public static partial void BootstrapIsStillSet(this ILogger logger, string cluster);

    /// <summary>An intact snapshot has records that break an invariant.</summary>
    [OperatorAction("Report the bug, and [correct the records](../operate/repair.md#a-broken-invariant).")]
    [LoggerMessage(146, LogLevel.Warning, "The snapshot at revision {Revision} is intact and usable, but breaks an invariant: {Violations}.")]
    public static partial void InvariantsBroken(this ILogger logger, ulong revision, string violations);

    /// <summary>Later writes have corrected the records.</summary>
    [LoggerMessage(147, LogLevel.Information, "All invariants hold again at revision {Revision}.")]
    public static partial void InvariantsHold(this ILogger logger, ulong revision);

    /// <summary>The replica's own address in `Replicas` changed, and the cluster does not know the new one.</summary>
    [OperatorAction("Follow the message.")]
    [LoggerMessage(192, LogLevel.Error, "{Problem}")]
    public static partial void HasMoved(this ILogger logger, string problem);

    /// <summary>No cluster is founded until all replicas have the same secret.</summary>
    [OperatorAction("Give all replicas the same secret file, and restart them.")]
    [LoggerMessage(193, LogLevel.Error, "{Replica} has a different cluster secret.")]
    public static partial void HasOtherSecret(this ILogger logger, string replica);

    // The application's work.

    /// <summary>Later events of a subscription wait until the call succeeds.</summary>
    [OperatorAction("Check the exception, and fix the application or the system it calls.")]
    [LoggerMessage(210, LogLevel.Warning, "The job or subscription {Name} failed. It is tried again in {Seconds} s.")]
    public static partial void JobFails(this ILogger logger, string name, double seconds, Exception exception);

    /// <summary>The host waits for the application's code.</summary>
    [OperatorAction("Pass the cancellation token to every call in that code.")]
    [LoggerMessage(211, LogLevel.Warning, "The job or subscription {Name} has not finished yet, and is delaying shutdown.")]
    public static partial void JobDelaysStop(this ILogger logger, string name);

    // Load.

    /// <summary>Until the load falls, a lost leader is replaced more slowly.</summary>
    [OperatorAction("Look for saturated thread pools, CPUs, disks or network links.")]
    [LoggerMessage(
        200, LogLevel.Warning,
        "Elections fail although the replicas respond. Raised the timeouts to {Times} times their configured values. The thread pool's delay is {PoolDelayMs} ms.")]
    public static partial void TimeoutsGrow(this ILogger logger, int times, long poolDelayMs);

    /// <summary>The load has fallen.</summary>
    [LoggerMessage(201, LogLevel.Information, "The replicas respond in time. Lowered the timeouts to {Times} times their configured values.")]
    public static partial void TimeoutsShrink(this ILogger logger, int times);
}
