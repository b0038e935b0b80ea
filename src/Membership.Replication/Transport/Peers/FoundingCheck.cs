using System.Collections.Concurrent;

namespace Membership.Replication.Transport;

/// <summary>Keeps two clusters with the same id and secret apart, by the random id of their founding.</summary>
/// <remarks>
/// An end without a founding id passes the check. It may be empty, may lack the entry with the id, or may belong to a cluster before state version 9.
/// Thread-safe.
/// </remarks>
/// <param name="own">Returns the founding id in this replica's state; 0 while the state has none.</param>
internal sealed class FoundingCheck(Func<ulong> own)
{
    private readonly ConcurrentDictionary<string, bool> _isForeign = [];

    /// <summary>The founding id of this replica; 0 while it has none.</summary>
    public ulong Id => own();

    /// <summary>Called before a Raft connection from another founding is refused. The caller has this replica among its voters.</summary>
    public Action? ForeignVoterCalled { get; set; }

    /// <summary>The reason for the last refusal of a replica that this replica has called. It is set before <see cref="IsForeign"/> returns true.</summary>
    public string? LastRefusal { get; private set; }

    /// <summary>Returns a founding id as operators see it; null for none.</summary>
    public static string? ToText(ulong id) => id == 0 ? null : $"{id:x16}";

    /// <summary>Returns true when the replica belonged to another founding in the last handshake that this replica began.</summary>
    public bool IsForeign(string replicaId) => _isForeign.GetValueOrDefault(replicaId);

    /// <summary>Checks the replica that this replica has called.</summary>
    /// <exception cref="PreambleException">The peer belongs to another founding.</exception>
    public void CheckCalled(PeerIdentity peer, ulong theirs)
    {
        var refusal = Differs(theirs) ? Refusal(peer, theirs) : null;
        if (refusal is not null) LastRefusal = refusal.Message;
        _isForeign[peer.ReplicaId] = refusal is not null;
        if (refusal is not null) throw refusal;
    }

    /// <summary>Checks a replica that calls this replica.</summary>
    /// <returns>The link. If only the caller has an id, the link ends when this replica gets a different one.</returns>
    /// <exception cref="PreambleException">The peer belongs to another founding.</exception>
    public PeerLink CheckCaller(PeerLink link, ulong theirs)
    {
        var isUndecided = theirs != 0 && Id == 0;
        Check();
        return isUndecided ? link with { Stream = new CheckedStream(link.Stream, Check) } : link;

        void Check()
        {
            if (!Differs(theirs)) return;
            if (link.Protocol == PreambleProtocol.Raft) ForeignVoterCalled?.Invoke();
            throw Refusal(link.Peer, theirs);
        }
    }

    private bool Differs(ulong theirs) => theirs != 0 && Id is not 0 and var id && id != theirs;

    private PreambleException Refusal(PeerIdentity peer, ulong theirs) => new(
        $"{peer} belongs to another cluster with the same id: its founding id is {ToText(theirs)}, and this replica's is {ToText(Id)}. "
        + "Give each cluster its own id");
}
