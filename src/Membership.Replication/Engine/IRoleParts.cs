using Membership.Replication.Readers;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>The parts in which a voter and a reader differ.</summary>
internal interface IRoleParts
{
    RequestParts Requests { get; }

    /// <summary>Answers the requests of readers.</summary>
    EntrySource Source { get; }

    /// <summary>The role of the replica, as long as it has no fault.</summary>
    ReplicaRole Role { get; }

    /// <summary>The id of the leader, as far as this replica knows.</summary>
    string? LeaderId { get; }

    /// <summary>True while this replica knows a leader.</summary>
    bool HasLeader { get; }

    /// <summary>True while the replica waits for its vote in an existing cluster, or for its first state as a reader. It serves no clients meanwhile.</summary>
    bool IsWaiting { get; }

    /// <summary>The reason for a missing vote; null while the replica has a vote, and on a reader.</summary>
    MissingVote? MissingVote { get; }

    /// <inheritdoc cref="MembershipReplica.StateAge"/>
    TimeSpan? StateAge { get; }

    /// <summary>Does the work that must be done before the replica answers its peers.</summary>
    Task JoinAsync(CancellationToken token);

    /// <summary>Starts the loops that ask other replicas. The replica answers its peers by then.</summary>
    void StartAsking();
}
