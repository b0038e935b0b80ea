using System.Collections.ObjectModel;
using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;

namespace Membership.Replication.Raft;

/// <summary>
/// An empty list of entries with which <see cref="FollowerSender"/> learns which follower it serves. The Raft package does not name the follower for which it
/// reads, but passes the list on to that follower's member. The member recognizes the list, and fills it in instead of sending a request.
/// </summary>
internal sealed class FollowerIntroduction() : ReadOnlyCollection<LogEntry>([])
{
    /// <summary>The follower's Raft address; null until the member has answered.</summary>
    public EndPoint? EndPoint { get; private set; }

    /// <summary>The term of the leadership; null until the member has answered.</summary>
    public long? Term { get; private set; }

    /// <summary>Fills the list in, and returns a result that nobody reads.</summary>
    public Result<ReplicationStatus> Answer(EndPoint follower, long term)
    {
        (EndPoint, Term) = (follower, term);
        return default;
    }
}
