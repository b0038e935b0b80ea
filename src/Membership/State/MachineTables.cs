using System.Net;
using System.Runtime.InteropServices;
using Membership.Collections;

namespace Membership.State;

/// <summary>The maps of machines. All are empty before state version 15. Addresses are member values, and only their indexes are here.</summary>
internal struct MachineTables
{
    /// <summary>Null until a host has mapped the machine routes, or an admin has set a range.</summary>
    public MachineSettings? Settings;

    /// <summary>The last renewal of each node without a lease. Node 0 has the time of the upgrade, before which such renewals were not recorded.</summary>
    public OrderedMap<NodeId, long> Seen;

    /// <summary>The host name that each machine has claimed.</summary>
    public OrderedMap<NodeId, string> Claims;

    public OrderedMap<NodeNetworkKey, string> Names;

    /// <summary>The memberships from join keys that wait for approval or for the hosts' enrolment steps.</summary>
    public OrderedMap<NodeNetworkKey, PendingEnrolment> Pending;

    // The fields below are derived.

    public OrderedMap<NameKey, NodeId> ByName;

    /// <summary>The memberships that are <see cref="PendingEnrolment.IsDue"/>.</summary>
    public OrderedMap<NodeNetworkKey, Present> Due;

    /// <summary>The members by their numbers, across all networks. It is empty without a <see cref="Plan"/>.</summary>
    public OrderedMap<NumberKey, Present> Holders;

    /// <summary>The numbers in <see cref="Holders"/>.</summary>
    public OrderedMap<uint, Present> Taken;

    /// <summary>The numbers that more than one node has. Only these can collide in a machine's view.</summary>
    public OrderedMap<uint, Present> Shared;

    /// <summary>The stored range; null if there is none.</summary>
    public readonly AddressPlan? Plan => Settings?.Plan;

    /// <summary>Returns true for a member that has no peers until a host has run its enrolment steps.</summary>
    public readonly bool AwaitsSteps(NetworkId network, NodeId node) => !Due.IsEmpty && Settings is { HasSteps: true } && Due.ContainsKey(new(node, network));
}

/// <summary>What all hosts of the machine routes must agree on.</summary>
/// <param name="ValueName">The member value that holds the numbers.</param>
/// <param name="Range">The range; null for no addresses, and until it is chosen.</param>
/// <param name="IsChosen">False while each host serves the range of its own options, as in state version 14.</param>
/// <param name="HasSteps">True when a host has enrolment steps.</param>
internal sealed record MachineSettings(string ValueName, IPNetwork? Range, bool IsChosen, bool HasSteps)
{
    public AddressPlan? Plan { get; } = AddressPlan.Of(Range, ValueName);
}

/// <summary>A membership that a join key has created, and that is not complete yet.</summary>
/// <param name="Key">The key.</param>
/// <param name="IsDue">True once only the enrolment steps are missing.</param>
/// <param name="IsFromUpgrade">True if it was waiting at the upgrade, when no host had said whether it has steps.</param>
internal sealed record PendingEnrolment(AdmittingKey Key, bool IsDue = false, bool IsFromUpgrade = false);

/// <summary>Orders members by name, then by network.</summary>
internal readonly record struct NameKey(string Name, NetworkId Network) : IComparable<NameKey>
{
    public int CompareTo(NameKey other) => string.CompareOrdinal(Name, other.Name) is not 0 and var byName ? byName : Network.CompareTo(other.Network);
}

/// <summary>Orders members by their number, then by node and network.</summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct NumberKey(uint Number, NodeId Node, NetworkId Network) : IComparable<NumberKey>
{
    private ulong Packed => (ulong)Number << 32 | Node.Number;

    /// <summary>Returns the range of the numbers from the first to the last. No node has the highest id.</summary>
    public static (NumberKey From, NumberKey To) RangeOf(uint first, uint last) => (new(first, default, default), new(last, new(uint.MaxValue), default));

    public int CompareTo(NumberKey other) => Packed != other.Packed ? Packed.CompareTo(other.Packed) : Network.CompareTo(other.Network);
}
