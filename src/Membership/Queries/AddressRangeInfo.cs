using System.Collections.Immutable;

namespace Membership.Queries;

/// <summary>The range from which machines get their IP addresses.</summary>
/// <param name="IsStored">False without machine routes, and while each host serves the range of its own options after an upgrade.</param>
/// <param name="Range">The range in CIDR notation; null for none.</param>
/// <param name="ValueName">The member value that holds each machine's offset in the range.</param>
/// <param name="Used">The number of addresses that a member has.</param>
/// <param name="Capacity">The number of usable addresses. Once all are used, new machines share addresses with those of other networks.</param>
/// <param name="Conflicts">Up to ten of the peers that a machine does not get, because it already has their address for another node.</param>
public sealed record AddressRangeInfo(bool IsStored, string? Range, string ValueName, int Used, uint Capacity, ImmutableArray<AddressConflict> Conflicts)
{
    /// <inheritdoc/>
    public bool Equals(AddressRangeInfo? other) => RecordContent<AddressRangeInfo>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<AddressRangeInfo>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<AddressRangeInfo>.Print(this);
}

/// <summary>A peer that is left out of one machine's stream. Remove or change the peer's address to fix it.</summary>
/// <param name="Machine">The machine that does not get the peer.</param>
/// <param name="Network">The network that they share.</param>
/// <param name="Peer">The peer.</param>
/// <param name="IpAddress">The peer's address, which the machine has itself, or knows from an older membership.</param>
public sealed record AddressConflict(NodeId Machine, NetworkId Network, NodeId Peer, string IpAddress);
