namespace Membership.Events;

/// <summary>What an event can change in a peer list, which decides the peer streams that it wakes.</summary>
internal enum PeerEffect
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>It changes no peer, but what a host's stream tells a machine about its network.</summary>
    OwnRecord,

    /// <summary>It can change or remove the affected node, but never adds a peer. Streams that do not list this node can ignore it.</summary>
    ListedPeer,

    /// <summary>It can add, change or remove peers.</summary>
    AnyPeer,

    /// <summary>It can change peers that it does not name, so streams must send their whole list again.</summary>
    Reset,
}
