using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>What a stream's node could see at its latest page. With it, a change of the rules or of the node's own memberships needs no new list.</summary>
/// <param name="Nodes">The peers and the node itself. All streams with one sight share the array.</param>
/// <param name="Sight">The node's networks, rules and roles.</param>
/// <param name="Heirs">The successors of expired owners.</param>
internal sealed record SentSight(SeenNode[] Nodes, PeerSight Sight, ImmutableArray<NodeId> Heirs)
{
    public static SentSight Of(PeerView view, SeenNode[] nodes) => new(
        nodes, PeerSight.Of(view), [.. view.Networks.Select(network => view.State.Tables.HeirOf(network)).Where(static heir => !heir.IsNobody)]);

    public bool Includes(NodeId node) => Array.BinarySearch(Nodes, new(node)) >= 0;

    /// <summary>Returns the nodes that differ as peers in a later sight, although no event need name them.</summary>
    public List<Suspect> Compare(SentSight later, PeerView view)
    {
        List<Suspect> found = [.. Heirs.Concat(later.Heirs).Select(static heir => new Suspect(heir, IsOfNetwork: true))];
        if (!Sight.Managed.SequenceEqual(later.Sight.Managed))
            found.AddRange(PeerSuspects.WithValue(view, key => view.State.Tables.Values.DeclarationOf(key.Name) is { Readers: ValueAccess.Holder }));

        foreach (var former in Nodes.Where(one => one.Node != view.Selection.Node))
        {
            var present = Array.BinarySearch(later.Nodes, former) is >= 0 and var place ? later.Nodes[place] : default;

            // Two sets of several networks can have the same summary.
            if (present == former && present.Networks == 1) continue;
            var kept = FindKept(view, former.Node);
            if (kept != former || kept != present) found.Add(new(former.Node, IsOfNetwork: true, IsLoss: kept != former));
        }

        found.AddRange(later.Nodes.Where(one => !Includes(one.Node)).Select(static one => new Suspect(one.Node, IsOfNetwork: true)));
        return found;
    }

    // Summarizes the networks in which both sights include a peer, so that a gained network cannot hide a lost one.
    private SeenNode FindKept(PeerView view, NodeId peer)
    {
        var kept = new SeenNode(peer);
        foreach (var network in view.NetworksWith(peer))
        {
            var place = Sight.Networks.BinarySearch(network);
            if (place < 0 || !view.Sees(network, peer)) continue;
            if (Sight.Seen.IsEmpty || Peering.HasSeenTag(view.State.Tables, Sight.Seen[place], network, peer)) kept = kept.With(network);
        }

        return kept;
    }
}
