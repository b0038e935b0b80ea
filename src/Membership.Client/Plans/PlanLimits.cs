using Membership.State;

namespace Membership.Client;

/// <summary>Checks the limits that a plan reaches only over several transactions, so that no single dry run shows them.</summary>
internal static class PlanLimits
{
    /// <summary>The least size of a network in the state, without its name.</summary>
    public const int NetworkBytes = 400;

    /// <summary>The size of a removal with one join key.</summary>
    public const long RemovalBytes = 268;

    /// <summary>The size of a removal without a join key.</summary>
    public const int KeylessRemovalBytes = 220;

    /// <summary>The size of a value, without its content.</summary>
    public const long ValueBytes = 128;

    /// <summary>Checks the number of networks, and the memberships of each ephemeral node.</summary>
    /// <param name="networks">The networks in the order in which they are applied.</param>
    /// <param name="basis">The facts of the plan.</param>
    /// <returns>The error for the first exceeded limit; null for none.</returns>
    public static PlanException? FindExcess(IReadOnlyList<NetworkPlan> networks, PlanBasis basis)
    {
        var freeIds = Limits.Production.MaxNetworkId - basis.NetworkCount;
        if (networks.Where(network => network.Held is null).ElementAtOrDefault(freeIds) is { } surplus)
            return new(new(surplus.Name, null, "name"), Code.IdSpaceExhausted);

        var memberships = basis.Joining.Values.Where(node => node.Lifetime is not null)
            .ToDictionary(node => node.Node, node => node.Networks.Count(id => !id.IsBackbone));
        foreach (var change in networks.SelectMany(network => network.Changes))
        {
            if (change.Node is not { } node || !memberships.ContainsKey(node)) continue;
            memberships[node] += change.Effect switch { AccessEffect.Gains => 1, AccessEffect.Loses => -1, _ => 0 };
            if (memberships[node] > Limits.Production.EphemeralMembershipsMax)
                return new(new(change.Network, node, "node_id"), Code.TooManyMemberships);
        }

        return null;
    }

    /// <summary>Returns the error for the first part that would find the state full; null when all parts fit.</summary>
    /// <remarks>The registry checks the size before each transaction. The estimate errs low, because a false alarm would block a rollback.</remarks>
    public static PlanException? FindOverflow(IReadOnlyList<NetworkPlan> networks, long freeBytes)
    {
        long grown = 0;
        foreach (var network in networks)
        {
            grown -= network.ClearedBytes;
            foreach (var part in network.Parts())
            {
                if (grown > 0 && grown >= freeBytes && part.Find(NeedsCapacity) is { } rejected)
                    return new(rejected.Place, Code.StateFull, $"the earlier parts would add about {grown} bytes to the state, and {freeBytes} are free");
                grown += part.Sum(step => (long)step.Growth.GetValueOrDefault());
            }
        }

        return null;
    }

    /// <summary>Returns the size of a member in the state.</summary>
    public static int BytesOf(IEnumerable<string> tags) => RecordBytes.Of(new Member(Role.Member, 0, 0, [.. tags]));

    // Departures and expiries are accepted in a full state.
    private static bool NeedsCapacity(PlanStep step) => step is { Growth: not null, Place.Field: not ("members" or "expires_at") };
}
