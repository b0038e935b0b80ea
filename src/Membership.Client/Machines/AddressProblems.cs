using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>Turns what a machine's own record says about its addresses into its <see cref="MachineState.Failure"/>.</summary>
internal static class AddressProblems
{
    /// <summary>Returns null when the machine has all its addresses and all its peers.</summary>
    public static MembershipRequestException? Find(ImmutableArray<MachineNetwork> networks)
    {
        if (networks.FirstOrDefault(static own => own.LacksAddress) is { } lacking)
        {
            return new(
                Code.RangeFull,
                $"The machine has no address in the network {lacking.Name}, and keeps asking for one. If this lasts, the range {lacking.AddressRange} is full: "
                + "an admin can remove machines, or choose a larger range with 'membership address-range set'.");
        }

        if (networks.FirstOrDefault(static own => own.Conflict is not null) is not { Conflict: var (peer, address) } network) return null;
        return new(
            Code.ValueTaken,
            $"Node {peer} is left out of the network {network.Name}, because this machine has its address {address} for another node. "
            + "An admin can give it another address: 'membership address-range get' shows the command.");
    }
}
