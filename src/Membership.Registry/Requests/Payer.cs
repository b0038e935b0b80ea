using System.Net;
using System.Net.Sockets;

namespace Membership.Registry.Requests;

/// <summary>The holder of a budget or a share: a node, the admin token of a network, all admins together, or a source address.</summary>
/// <remarks>A new key or a new token does not make a new payer.</remarks>
internal readonly record struct Payer(ActorKind Kind, uint Id, IPAddress? Source = null)
{
    private const int NetworkBytes = 8;

    public static Payer Admins => new(ActorKind.Admin, 0);

    public bool IsAdmin => Kind == ActorKind.Admin;

    /// <summary>Returns the caller. Anyone can create a key pair, so the source stands for a key without a node, as it does for a stranger.</summary>
    public static Payer Of(Actor? caller, IPAddress? address = null) => caller switch
    {
        { IsAdmin: true } => Admins,
        { Kind: ActorKind.Node or ActorKind.NetworkAdmin } known => new(known.Kind, known.Id),
        _ => Of(address),
    };

    /// <summary>Returns the source of an address: the IPv4 address itself, or the /64 network of an IPv6 address, which one host usually has.</summary>
    public static Payer Of(IPAddress? address)
    {
        if (address?.AddressFamily != AddressFamily.InterNetworkV6) return new(default, 0, address);

        // A socket for both families reports IPv4 clients in this form, and all of them lie in one /64 network.
        if (address.IsIPv4MappedToIPv6) return new(default, 0, address.MapToIPv4());
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(NetworkBytes).Clear();
        return new(default, 0, new(bytes));
    }
}
