using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Membership.Client;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Machines;

/// <summary>Turns the numbers that the registry allocates to members into the IP addresses of a range.</summary>
internal sealed class AddressPlan
{
    private readonly IPNetwork _range;

    /// <exception cref="ArgumentException">The range has no usable address, or the name is invalid.</exception>
    public AddressPlan(IPNetwork range, string name)
    {
        var bits = (range.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? 32 : 128) - range.PrefixLength;
        if (bits < 2) throw new ArgumentException($"The address range {range} is too small: its first and its last address stay unused.");
        if (name is null || !NameRules.IsValueName(name)) throw new ArgumentException($"AddressValue '{name}' is not a valid name of a value.");
        (_range, Name, Last) = (range, name, (uint)((1UL << Math.Min(bits, 32)) - 2));
    }

    /// <summary>The name of the member value.</summary>
    public string Name { get; }

    /// <summary>The highest number.</summary>
    public uint Last { get; }

    /// <summary>Returns null for a number outside the range, which an admin can set.</summary>
    public string? AddressOf(uint? number)
    {
        if (number is null or 0 || number > Last) return null;
        var bytes = _range.BaseAddress.GetAddressBytes();
        var end = bytes.AsSpan(^sizeof(uint));
        BinaryPrimitives.WriteUInt32BigEndian(end, BinaryPrimitives.ReadUInt32BigEndian(end) | number.Value);
        return new IPAddress(bytes).ToString();
    }

    public string? AddressOf(Peer peer, NetworkId network) => AddressOf(peer.ValueOf(Name, network)?.AsNumber());

    /// <summary>Adds the steps that give a member a number, unless it has one. An admin's declaration of the value stays.</summary>
    public void Allocate(Transaction change, NodeId node, NetworkId network, bool isDeclared)
    {
        if (!isDeclared) change.DeclareValue(new(Name) { Readers = ValueAccess.Peers, Unique = true, Scopes = ScopeKinds.Member });
        change.AllocateValue(Scope.Of(network, node), Name, 1, Last);
    }

    public bool IsDeclaredIn(MembershipState state) => state.Tables.Values.DeclarationOf(Name) is not null;

    /// <summary>Returns the networks in which a node is active, but has no number.</summary>
    public NetworkId[] FindUnnumbered(MembershipState state, NodeId node) =>
    [
        .. new PeerView(state, new(node)).Networks.Where(
            network => !state.Tables.IsSuspended(network, node) && !state.Tables.Values.Rows.ContainsKey(new(Scope.Of(network, node), Name))),
    ];
}
