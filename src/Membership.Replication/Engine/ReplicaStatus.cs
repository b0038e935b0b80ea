using Membership.State;

namespace Membership.Replication;

/// <summary>
/// The status that a replica reports about itself. The figures of the state and <see cref="AppliedIndex"/> belong to the same moment. The other figures are
/// read one after another, so they can belong to slightly different moments.
/// </summary>
public sealed record ReplicaStatus
{
    /// <summary>The id of the cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The id of the replica.</summary>
    public required string ReplicaId { get; init; }

    /// <summary>The replica's role in the cluster.</summary>
    public required ReplicaRole Role { get; init; }

    /// <summary>The reason for a missing vote and what to do about it; null while the replica has a vote.</summary>
    internal string? MissingVote { get; init; }

    /// <summary>The id of the leader, as far as the replica knows; null when it knows no leader.</summary>
    public required string? Leader { get; init; }

    /// <summary>The replica from which a reader copies the log; null for a voter, and while no replica serves the reader.</summary>
    public string? Source { get; init; }

    /// <inheritdoc cref="MembershipReplica.StateAge"/>
    public TimeSpan? StateAge { get; init; }

    /// <summary>The current term.</summary>
    public required long Term { get; init; }

    /// <summary>The last index of the log.</summary>
    public required long LastIndex { get; init; }

    /// <summary>The last index known to be committed.</summary>
    public required long CommitIndex { get; init; }

    /// <summary>The last applied index. Entries without a mutation count, too.</summary>
    public required long AppliedIndex { get; init; }

    /// <summary>The last applied revision.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The digest of the state at <see cref="AppliedIndex"/>.</summary>
    public required StateDigest Digest { get; init; }

    /// <summary>The state version in force.</summary>
    public required uint StateVersion { get; init; }

    /// <summary>The newest state version that this replica supports. The cluster upgrades to the newest version that all voters support.</summary>
    public uint NewestStateVersion { get; init; }

    /// <summary>The value of <see cref="MembershipReplicaOptions.HoldStateVersion"/>.</summary>
    public uint? HeldStateVersion { get; init; }

    /// <summary>The cluster time in Unix ms.</summary>
    public required long ClusterTime { get; init; }

    /// <summary>This replica's own clock in Unix ms.</summary>
    internal long Clock { get; init; }

    /// <summary>The index of the last snapshot on the disk; 0 for none.</summary>
    public required long SnapshotIndex { get; init; }

    /// <summary>The duration of the last write to the disk.</summary>
    public required TimeSpan LastFlush { get; init; }

    /// <summary>True when this replica's clock differs too much from those of a majority. The replica does not lead while this is true.</summary>
    public required bool HasClockSkew { get; init; }

    /// <summary>
    /// The time for which the disk has not responded; null while the disk responds. A replica whose disk does not respond does not lead and accepts no
    /// changes.
    /// </summary>
    public TimeSpan? DiskPause { get; init; }

    /// <summary>The reason why the state is not served; null while the state equals that of a majority, as far as this replica knows.</summary>
    public ReplicaDivergence? Divergence { get; init; }

    /// <summary>The reason why the replica stopped for good; null while it runs.</summary>
    public required ReplicaFault? Fault { get; init; }
}

/// <summary>The role of a replica in the cluster.</summary>
public enum ReplicaRole
{
    /// <summary>The replica follows a leader or waits for one.</summary>
    Follower,

    /// <summary>The replica leads, as far as it knows. Only a confirmed read or a committed change proves that it still leads.</summary>
    Leader,

    /// <summary>The replica has no vote: it waits to be added, or was removed.</summary>
    Standby,

    /// <summary>The replica has stopped permanently because of a fatal error.</summary>
    Stopped,

    /// <summary>The replica was removed from the cluster. Only other replicas report this role.</summary>
    Removed,

    /// <summary>The replica is a voter or a reader, but does not respond. Only other replicas report this role.</summary>
    Unreachable,

    /// <summary>The replica never has a vote, and copies the log from other replicas.</summary>
    Reader,
}
