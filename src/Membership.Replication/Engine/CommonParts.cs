using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>The parts that voters and readers open in the same way, in the order of their opening.</summary>
internal sealed record CommonParts(ReplicaContext Context, ReplicaLifetime Lifetime, FolderParts Files, PeerParts Peers, StorageParts Storage, RaftParts Raft)
{
    /// <summary>False while the state is in doubt, and after a fault.</summary>
    public bool IsStateSound => !Files.Quarantine.IsActive && Lifetime.Fault.Current is null;

    /// <summary>Returns the part of an answer to a reader that describes this replica; null while the replica must not serve readers.</summary>
    public PullAnswer? DescribeSource(long term, string? leaderId) => IsStateSound
        ? new(PullVerdict.Served) { Term = term, Leader = leaderId, Via = Peers.Sources.Via, MayCompress = Context.Options.Peers.Network is TcpNetwork }
        : null;
}
