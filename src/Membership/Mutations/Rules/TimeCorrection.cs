using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Sets cluster time back to the leader's clock. Records that have expired only by the wrong time become live again, as far as their limits allow.</summary>
/// <remarks>Source: reference/time.md.</remarks>
internal static class TimeCorrection
{
    public static void SetBack(MutationContext c)
    {
        var (before, now) = (c.Now, c.State.LeaderTime);
        var networks = c.State.Tables.Ends.AreDates ? MakeRoom(c) : [];
        ClusterClock.SetBack(c.State, now);
        c.Emit(new ClusterTimeCorrected(before, now));
        foreach (var network in networks.Where(id => !c.State.Tables.HasOwner(c.State.GetNetwork(id)))) Departure.Succeed(c, network, NodeId.Nobody);
    }

    // Newer records may have taken the places of expired ones. Returns the networks that may need a new owner.
    private static List<NetworkId> MakeRoom(MutationContext c)
    {
        ref var t = ref c.State.Tables;
        foreach (var (invite, _) in t.InvitesByAge.CopyRange((default, new(c.State.LiveSince, default, default))))
        {
            var (from, to) = Ranges.OfNode(invite.Target);
            if (t.Invites.CountBetween(from, to) > c.Limits.InboxMax) InviteRemoval.Remove(c, invite.Target, invite.Network, cause: "");
        }

        List<NetworkId> networks = [];
        foreach (var member in FindAffectedMembers(c))
        {
            var network = c.State.GetNetwork(member.Network);
            networks.Add(network.Id);
            if (IsOverfull(c, network)) Departure.End(c, network.Id, new(member.Id), InviteRevokeCause.InviterLeft, DepartureCause.Expired);
        }

        return networks;
    }

    // Returns the expired members of networks that are overfull or have no owner. Dry runs repeat this search, so it must not copy all expired members.
    private static List<TimeKey> FindAffectedMembers(MutationContext c)
    {
        List<TimeKey> members = [];
        foreach (var (id, network) in c.State.Tables.Networks)
        {
            if (!IsOverfull(c, network) && c.State.Tables.HasOwner(network)) continue;
            foreach (var (key, _) in c.State.Tables.Ends.MembersByNetwork.Between(new(id, 0, default), new(id, c.Now + 1, default))) Add(id, key.Node);
            foreach (var node in c.State.Tables.FindUnindexed(id, c.Now, c.Now)) Add(id, node);
        }

        members.Sort();
        return members;

        void Add(NetworkId network, NodeId node) => members.Add(new(c.State.Tables.Ends.EndOf(network, node), network, node.Number));
    }

    private static bool IsOverfull(MutationContext c, Network network) => network.Policy.MaxMembers is > 0 and var max && c.State.CountHeld(network.Id) > max;
}
