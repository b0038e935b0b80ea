using Membership.State;

namespace Membership.Legacy;

/// <summary>Gives the networks without an owner to the registry. Up to state version 13, the next node to join would own them.</summary>
internal static class Version14Migration
{
    public static void Run(Draft state)
    {
        List<Network> ownerless = [];
        foreach (var (_, network) in state.Tables.Networks)
        {
            if (!state.Tables.HasOwner(network)) ownerless.Add(network);
        }

        foreach (var network in ownerless) state.PutNetwork(network with { IsOwnedByRegistry = true });
    }
}
