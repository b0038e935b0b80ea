using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>The kinds of Raft requests. The values are the first byte of a request.</summary>
internal enum RaftRequestKind : byte
{
    Vote = 1,
    Append = 4,
    Snapshot = 5,
    PreVote = 7,
}

/// <summary>A request of a leader or a candidate.</summary>
/// <param name="Kind">The kind of the request.</param>
/// <param name="Sender">The package's id for the sender's Raft address.</param>
/// <param name="Term">The sender's term. In a pre-vote, the sender has not raised it yet.</param>
/// <param name="Position">The candidate's last entry, the entry before <see cref="Entries"/>, or the last entry that a snapshot includes.</param>
internal sealed record RaftRequest(RaftRequestKind Kind, ClusterMemberId Sender, long Term, EntryId Position)
{
    /// <summary>The leader's commit index, in a request to append.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The entries to append, or the snapshot.</summary>
    public RaftEntry[] Entries { get; init; } = [];

    /// <summary>The voters that come with a snapshot.</summary>
    public ReadOnlyMemory<byte> Configuration { get; init; }

    /// <summary>The log index of <see cref="Configuration"/>.</summary>
    public long ConfigurationVersion { get; init; }

    /// <summary>True for a vote and for a pre-vote.</summary>
    public bool IsForVote => Kind is RaftRequestKind.Vote or RaftRequestKind.PreVote;
}

/// <summary>The answer to a <see cref="RaftRequest"/>.</summary>
/// <param name="Term">The term of the answering replica.</param>
/// <param name="Result"><see cref="Granted"/> or <see cref="Refused"/> for a vote, and otherwise a <see cref="HeartbeatResult"/>.</param>
/// <param name="LastIndex">The follower's last index, in the answer to an append.</param>
internal readonly record struct RaftAnswer(long Term, byte Result, long LastIndex = 0)
{
    public const byte Refused = 0;
    public const byte Granted = 1;
}
