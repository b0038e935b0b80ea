using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for operators.</summary>
internal static class ClusterCatalogue
{
    private const string Change = """
        - Any replica accepts the request, even the one that is being added, and passes it to the leader.
        - After a rejection, the cluster is unchanged. The change ends with `outcome_unknown` after two minutes without a result. After this code or
          `unavailable`, the change may have taken effect, and you can repeat it safely.
        """;

    private const string ReplicaId = "The id of the replica: 1 to 64 bytes of `a-z 0-9 -`.";

    private static RejectionRow[] ChangeGate { get; } =
    [
        BadField,
        new(ReadOnly, "The caller has a read-only token."),
        NotAdmin,
        new(ChangeInProgress, "Another change of the cluster is running.") { ShownBy = "ChangeTurnTests" },
    ];

    private static RejectionRow NoMajority { get; } = new(
        NotCaughtUp, "Too few voters are up to date for the change. Start the replicas that the error names, and try again.")
    {
        ShownBy = "WipedReplicaTests",
    };

    public static CommandEntry[] Entries { get; } =
    [
        new("status")
        {
            Purpose = "The replica also answers without a leader, unless the request names a `consistency`.",
            Callers = Allowed.Everyone,
            Methods = ["GetStatusAsync"],
            Tool = ["status"],
            Rejections = [BadField],
            Answer = new()
            {
                ["cluster"] = "The id of the cluster.",
                ["leader"] = "The id of the leader, if the replica knows it.",
                ["lag_ms"] = "The time by which the replica's state may be behind the leader's. It is 0 if the leader has confirmed the state.",
            },
        },
        new("cluster_status")
        {
            Purpose = "The list has voters, readers, replicas that wait for a vote, and removed ones.",
            Callers = Allowed.Admins,
            Methods = ["GetClusterStatusAsync"],
            Tool = ["cluster status", "peers"],
            Rejections = [BadField, NotAdmin],
            Effects = "- The fields from `term` to `renewal` are present only for a replica that answers.",
            Answer = new()
            {
                ["failures_tolerated"] = "The number of further failures that the cluster "
                    + "[survives](../../operate/monitor.md#fault-tolerance). Absent while no voters are known.",
                ["replicas"] = "The replicas, ordered by id.",
                ["replicas[].role"] = "`leader`, `follower`, `reader`, `standby`, `stopped`, `removed` or `unreachable`.",
                ["replicas[].age_ms"] = "The age of a reader's state, in ms.",
                ["replicas[].revision"] = "The revision of the replica's state.",
                ["replicas[].held_version"] = "The state version at which the replica [holds](../../operate/upgrade.md) the cluster.",
                ["replicas[].state_bytes"] = "The [size of the state](../limits.md#state-size-limit).",
                ["replicas[].fullest_room"] = "The fullest [shared room](../limits.md#shared-quotas) of the state.",
                ["replicas[].certificate_until"] = "The time at which the first of the replica's TLS certificates expires, in Unix ms.",
                ["replicas[].renewal"] = "`soon` or `urgent`, when that certificate must be renewed.",
                ["replicas[].health"] = "The [problems](../protocol.md#replica-status-fields) of the replica. The list is empty for a healthy one.",
            },
        },
        new("cluster_add")
        {
            Purpose = "A cluster has one to five voters. The example repeats the request for a replica that has its vote already.",
            Callers = Allowed.Admins,
            Methods = ["AddReplicaAsync"],
            Tool = ["cluster add"],
            Fields = new() { ["replica"] = ReplicaId, ["raft_address"] = "The address of the replica for other replicas, as `host:port`." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaInUse, "Another voter or a reader has the id or an address. Or the replica is listed as a voter, but has lost its vote."),
                new(TooManyVoters, "The cluster has five voters.") { ShownBy = "VoterCountTests" },
                NoMajority,
                new(
                    ReplicaNotReady,
                    "The replica does not answer, is stopped, is not empty, runs as a reader, has another secret or another address, or runs a release "
                    + "that is too old for a fourth or fifth voter.")
                {
                    ShownBy = "ClusterChangeTests",
                },
            ],
            Effects = $"""
                - The replica receives the state, and then its vote. The command also succeeds if the replica is a voter at this address already.
                {Change}
                """,
        },
        new("cluster_add_reader")
        {
            Purpose = "The [reader](../../operate/readers.md) can start before or after the command.",
            Callers = Allowed.Admins,
            Methods = ["AddReaderAsync"],
            Tool = ["cluster add-reader"],
            Fields = new() { ["replica"] = ReplicaId, ["peer_address"] = "The address of the reader for other replicas, as `host:port`." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaInUse, "A voter has the id or the address, or another reader has the address."),
                new(TooManyReaders, "The cluster has 100 other readers.") { ShownBy = "ReaderListTests" },
            ],
            Effects = $"""
                - The state lists the reader. A reader that is listed already gets the new address.
                {Change}
                """,
        },
        new("cluster_remove")
        {
            Purpose = "The replica is a voter or a reader.",
            Callers = Allowed.Admins,
            Methods = ["RemoveReplicaAsync"],
            Tool = ["cluster remove"],
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaNotFound, "The cluster has no such replica."),
                new(LastVoter, "The replica is the only voter."),
                NoMajority,
                new(ReplicaNotReady, "The replica leads, and no other voter can take over.") { ShownBy = "LeadershipTransferTests" },
            ],
            Effects = $"""
                - A voter loses its vote, and a reader is no longer listed. A leader first hands over its leadership.
                {Change}
                """,
        },
        new("cluster_transfer")
        {
            Purpose = "Use it before you stop the leader.",
            Callers = Allowed.Admins,
            Methods = ["TransferLeadershipAsync"],
            Tool = ["cluster transfer-leader"],
            Fields = new() { ["replica"] = "The new leader. Without this field, the leader chooses another voter." },
            Rejections =
            [
                .. ChangeGate,
                new(ReplicaNotFound, "The replica is not a voter."),
                new(ReplicaNotReady, "No successor can lead, or too few voters answer to elect it."),
                new(NotCaughtUp, "The successor is too far behind to lead.") { ShownBy = "WipedReplicaTests" },
            ],
            Effects = $"""
                - The successor catches up, and becomes the leader. The command also succeeds if the named replica leads already.
                {Change}
                """,
        },
        new("correct_cluster_time")
        {
            Purpose = "[Cluster time](../time.md#setting-the-time-back) that ran ahead usually goes back by itself. You need the command only if "
                + "the registry has accepted signed changes in that time.",
            Callers = Allowed.Admins,
            Methods = ["CorrectClusterTimeAsync", "ConfirmClusterTimeAsync"],
            Tool = ["cluster correct-time", "cluster confirm-time"],
            Rejections = [BadFieldInParser, NotAdmin],
            WhenFull = null,
            Effects = """
                - If cluster time is more than a minute ahead of the leader's clock, the command first removes the expired invites, join keys and join
                  requests that are not held. It then sets cluster time back to that clock, which also ends a hold.
                - Held records become live again, as far as the limits of inboxes and members allow. The others are removed.
                - Afterwards, a recorded copy of a change that was signed for the wrong time can take effect a second time.
                - If cluster time is not that far ahead, `confirm` ends the hold, so that the sweep removes the expired records. Without `confirm`, the
                  command then changes nothing.
                """,
            Events =
            [
                new("network.left", "For each held member that its network has no room for. The further events of its departure follow.", "expired"),
                new("cluster.time_corrected", "Cluster time goes back."),
                new("network.owner_changed", "For each network without an owner whose members become live again.", "succession"),
            ],
            MayYieldNoEvent = true,
        },
        new("snapshot_read")
        {
            Purpose = "Each replica has its own snapshots, so send all requests of one [backup](../../operate/back-up.md) to the same replica.",
            Callers = Allowed.Admins,
            Methods = ["ReadSnapshotAsync"],
            Tool = ["snapshot save"],
            Fields = new()
            {
                ["index"] = "The `index` of the first piece. Without it, the replica takes a snapshot of its current state.",
                ["offset"] = "The position of the first byte.",
                ["length"] = "The number of bytes to read, up to 1 MiB.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(InvalidArgument, "The snapshot with this `index` no longer exists. The error's `index` names the current one. Start again."),
            ],
            Effects = """
                - Leave at most half a minute between two requests, or the replica may delete the snapshot.
                - At the end, compare `sha256` with the hash of all bytes.
                """,
            Answer = new() { ["more"] = "True when further bytes follow this piece." },
        },
    ];
}
