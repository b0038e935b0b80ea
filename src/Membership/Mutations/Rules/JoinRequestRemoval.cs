using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Removes join requests. The removal of an expired request always has the cause <c>expired</c>.</summary>
internal static class JoinRequestRemoval
{
    /// <summary>Removes a request, if there is one.</summary>
    public static void Remove(MutationContext c, NetworkId network, NodeId node, string cause)
    {
        if (!c.State.Tables.Joins.Requests.TryGetValue(new(node, network), out var createdAt)) return;
        c.State.RemoveJoinRequest(network, node, createdAt);
        c.Emit(new JoinRequestRemoved(network, node, createdAt >= c.State.LiveSince ? cause : JoinRequestCause.Expired));
    }

    public static void OfNode(MutationContext c, NodeId node, string cause)
    {
        foreach (var (key, _) in c.State.Tables.Joins.Requests.CopyRange(Ranges.OfNode(node))) Remove(c, key.Network, node, cause);
    }

    public static void InNetwork(MutationContext c, NetworkId network, string cause)
    {
        foreach (var (key, _) in c.State.Tables.Joins.RequestsByNetwork.CopyRange(Ranges.Members(network))) Remove(c, network, key.Node, cause);
    }

    public static bool HasExpired(Draft state) => state.Tables.Joins.RequestsByAge.TryGetFirst(out var first) && first.Key.Time < state.LiveSince;

    /// <summary>Removes up to <paramref name="max"/> expired requests, the oldest first.</summary>
    public static void Expired(MutationContext c, int max)
    {
        while (max-- > 0 && HasExpired(c.State))
        {
            var first = c.State.Tables.Joins.RequestsByAge.GetFirst();
            Remove(c, first.Key.Network, new(first.Key.Id), JoinRequestCause.Expired);
        }
    }
}
