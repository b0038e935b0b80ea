using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for operators.</summary>
internal static class ClusterCatalogue
{
    private const string Change = """
        - Any replica, even one that is being added, accepts the request and forwards it to the leader.
        - A rejected request leaves the cluster unchanged. If there is no result within two minutes, the request times out with `outcome_unknown`. After that
          code or `unavailable`, the change may have been applied, and it is safe to retry.
        """;

    private const string ReplicaId = "The replica id: 1 to 64 bytes of `a-z 0-9 -`.";

    private static RejectionRow[] ChangeGate { get; } =
    [
        BadField,
        new(ReadOnly, "The caller has a read-only token."),
        NotAdmin,
        new(ChangeInProgress, "Another cluster configuration change is in progress.") { ShownBy = "ChangeTurnTests" },
    ];

    private static RejectionRow NoMajority { get; } = new(
        NotCaughtUp, "Too few voters are up to date for the change. Start the replicas listed in the error, then retry.")
    {
        ShownBy = "WipedReplicaTests",
    };

    public static CommandEntry[] Entries { get; } =
    [
        new("status")
        {
            Purpose = "The replica responds even when there is no leader, unless the request specifies a `consistency`.",
            Callers = Allowed.Everyone,
            Methods = ["GetStatusAsync"],
            Tool = ["status"],
            Rejections = [BadField],
            Answer = new()
            {
                ["cluster"] = "The cluster id.",
                ["leader"] = "The leader's id, if the replica knows it.",
                ["lag_ms"] = "How far the replica's state may lag behind the leader's, or 0 if the leader has confirmed the state.",
            },
        },
        new("cluster_status")
        {
            Purpose = "The list includes voters, readers, replicas waiting to become voters, and removed replicas.",
            Callers = Allowed.Admins,
            Methods = ["GetClusterStatusAsync"],
            Tool = ["cluster status", "peers"],
            Rejections = [BadField, NotAdmin],
            Effects = "- The fields from `term` to `renewal` are present only for replicas that respond.",
            Answer = new()
            {
                ["failures_tolerated"] = "How many more failures the cluster can [tolerate](../../operate/monitor.md#fault-tolerance). Absent while no "
                    + "voters are known.",
                ["replicas"] = "The replicas, ordered by id.",
                ["replicas[].role"] = "`leader`, `follower`, `reader`, `standby`, `stopped`, `removed` or `unreachable`.",
                ["replicas[].age_ms"] = "The age of a reader's state, in ms.",
                ["replicas[].revision"] = "The revision of the replica's state.",
                ["replicas[].held_version"] = "The state version at which the replica [holds](../../operate/upgrade.md) the cluster.",
                ["replicas[].state_bytes"] = "The [state size](../limits.md#state-size-limit).",
                ["replicas[].fullest_room"] = "The [shared quota](../limits.md#shared-quotas) with the highest utilization.",
                ["replicas[].certificate_until"] = "The earliest expiry among the replica's TLS certificates, in Unix ms.",
                ["replicas[].renewal"] = "`soon` or `urgent`, when that certificate must be renewed.",
                ["replicas[].health"] = "The replica's [health problems](../protocol.md#replica-status-fields). Empty if it is healthy.",
            },
        },
        new("cluster_add")
        {
            Purpose = "A cluster has one to five voters. The example sends the request for a replica that is already a voter.",
            Callers = Allowed.Admins,
            Methods = ["AddReplicaAsync"],
            Tool = ["cluster add"],
            Fields = new() { ["replica"] = ReplicaId, ["raft_address"] = "The `host:port` at which other replicas reach this one." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaInUse, "Another voter or a reader uses the id or an address, or the replica is listed as a voter but has lost its vote."),
                new(TooManyVoters, "The cluster already has five voters.") { ShownBy = "VoterCountTests" },
                NoMajority,
                new(
                    ReplicaNotReady,
                    "The replica is unreachable, is stopped, is not empty, runs as a reader, has a different cluster secret or address, or supports or holds "
                    + "a state version [below 13](../../operate/upgrade.md#supported-releases).")
                {
                    ShownBy = "ClusterChangeTests",
                },
            ],
            Effects = $"""
                - The replica receives the state and then becomes a voter. The command also succeeds if it is already a voter at this address.
                {Change}
                """,
        },
        new("cluster_add_reader")
        {
            Purpose = "You can start the [reader](../../operate/readers.md) before or after sending the command.",
            Callers = Allowed.Admins,
            Methods = ["AddReaderAsync"],
            Tool = ["cluster add-reader"],
            Fields = new() { ["replica"] = ReplicaId, ["peer_address"] = "The `host:port` at which other replicas reach the reader." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaInUse, "A voter uses the id or address, or another reader uses the address."),
                new(TooManyReaders, "The cluster has 100 other readers.") { ShownBy = "ReaderListTests" },
            ],
            Effects = $"""
                - The reader is added to the replicated reader list. If it is already listed, its address is updated.
                {Change}
                """,
        },
        new("cluster_remove")
        {
            Purpose = "This works for both voters and readers.",
            Callers = Allowed.Admins,
            Methods = ["RemoveReplicaAsync"],
            Tool = ["cluster remove"],
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaNotFound, "The cluster has no such replica."),
                new(LastVoter, "The replica is the only voter."),
                NoMajority,
                new(ReplicaNotReady, "The replica is the leader, and no other voter can take over.") { ShownBy = "LeadershipTransferTests" },
            ],
            Effects = $"""
                - A voter loses its vote, and a reader is dropped from the reader list. A leader transfers leadership first.
                {Change}
                """,
        },
        new("cluster_transfer")
        {
            Purpose = "Use it before you stop the leader.",
            Callers = Allowed.Admins,
            Methods = ["TransferLeadershipAsync"],
            Tool = ["cluster transfer-leader"],
            Fields = new() { ["replica"] = "The new leader. If omitted, the leader chooses another voter." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaNotFound, "The replica is not a voter."),
                new(ReplicaNotReady, "No successor is able to lead, or too few voters are reachable to elect it."),
                new(NotCaughtUp, "The successor is too far behind to lead.") { ShownBy = "WipedReplicaTests" },
            ],
            Effects = $"""
                - The successor catches up and becomes the leader. The command also succeeds if the specified replica is already the leader.
                {Change}
                """,
        },
        new("correct_cluster_time")
        {
            Purpose = "If [cluster time](../time.md#setting-the-time-back) has run ahead, it usually corrects itself. You need this command only if the "
                + "registry accepted signed writes in the meantime.",
            Callers = Allowed.Admins,
            Methods = ["CorrectClusterTimeAsync", "ConfirmClusterTimeAsync"],
            Tool = ["cluster correct-time", "cluster confirm-time"],
            Rejections = [BadFieldInParser, NotAdmin],
            WhenFull = null,
            Effects = """
                - If cluster time is more than a minute ahead of the leader's clock, the command first deletes the expired invites, join keys and join requests
                  that are not [held](../time.md#holds), emitting the join key and join request events before its own. It then sets cluster time back to the
                  leader's clock, which also releases any hold.
                - Held records become live again, up to the inbox and member limits. The rest are deleted. If nodes or memberships were held, the log entry ends
                  with the system event `cluster.held_records_changed`.
                - A network that the registry owns stays with the registry. A node's `renewed_at` is cleared if it is later than the corrected time.
                - Afterwards, a captured write that was signed with the wrong time can be replayed and applied a second time.
                - If cluster time is not that far ahead, `confirm` releases the hold so that the sweep deletes the expired records. Without `confirm`, the
                  command does nothing in this case.
                """,
            Events =
            [
                new("network.left", "For each held member that exceeds its network's capacity, followed by its other departure events.", "expired"),
                new("cluster.time_corrected", "Cluster time is set back."),
            ],
            MayYieldNoEvent = true,
        },
        new("snapshot_read")
        {
            Purpose = "Snapshots are local to each replica, so send all requests for one [backup](../../operate/back-up.md) to the same replica.",
            Callers = Allowed.Admins,
            Methods = ["ReadSnapshotAsync"],
            Tool = ["snapshot save"],
            Fields = new()
            {
                ["index"] = "The `index` returned with the first chunk. If omitted, the replica takes a snapshot of its current state.",
                ["offset"] = "The byte offset to read from.",
                ["length"] = "The number of bytes to read, up to 1 MiB.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(InvalidArgument, "The snapshot with this `index` no longer exists. Start over. The error gives the current `index`."),
            ],
            Effects = """
                - Wait no more than 30 seconds between requests, or the replica may delete the snapshot.
                - After the last chunk, check the hash of the whole download against `sha256`.
                """,
            Answer = new() { ["more"] = "True if more data follows this chunk." },
        },
    ];
}
