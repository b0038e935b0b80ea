namespace Membership.Client;

/// <summary>Orders the networks of a plan in parts. Machines that move to another network should meet there before they part in the former one.</summary>
internal static class NetworkOrder
{
    /// <summary>Returns the networks in the order in which to apply them. They must have been previewed.</summary>
    public static List<NetworkPlan> Of(IEnumerable<NetworkPlan> networks) => [.. networks.OrderBy(RankOf)];

    /// <summary>Names the networks that may reconnect machines which an earlier network disconnects.</summary>
    public static IEnumerable<PlanRemark> FindGaps(IEnumerable<NetworkPlan> ordered)
    {
        HashSet<NodeId> parted = [];
        foreach (var network in ordered)
        {
            if (network.Peers.Gained > 0 && network.FinalMembers.Count(parted.Contains) > 1)
                yield return new(network.Name, null, "shares members with a network that loses peers earlier, so they can lose peers between the parts");
            if (network.Peers.Lost > 0) parted.UnionWith(network.Held!.Members.Select(member => member.Node));
        }
    }

    // Renames stay first, because they free names.
    private static int RankOf(NetworkPlan network) => network switch
    {
        { IsRenamed: true } => 0,
        { IsDeletion: true } => 4,
        { Peers.Lost: 0 } => 1,
        { Peers.Gained: > 0 } => 2,
        _ => 3,
    };
}
