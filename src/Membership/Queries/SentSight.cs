using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>What a stream's node could see at its latest page. With it, a change of the rules or of the node's own memberships needs no new list.</summary>
/// <param name="Nodes">The peers and the node itself. All streams with one sight share the array.</param>
/// <param name="Networks">The node's selected networks.</param>
/// <param name="Managed">The networks in which the node's role may show it further values.</param>
/// <param name="Heirs">The successors of expired owners.</param>
internal sealed record SentSight(SeenNode[] Nodes, ImmutableArray<NetworkId> Networks, ImmutableArray<NetworkId> Managed, ImmutableArray<NodeId> Heirs)
{
    public static SentSight Of(PeerView view, SeenNode[] nodes) => new(
        nodes, view.Networks, PeerSight.Of(view).Managed,
        [.. view.Networks.Select(network => view.State.Tables.HeirOf(network)).Where(static heir => !heir.IsNobody)]);

    public bool Includes(NodeId node) => Array.BinarySearch(Nodes, new(node)) >= 0;

    /// <summary>Returns the nodes that differ as peers in a later sight, although no event need name them.</summary>
    public List<Suspect> Compare(SentSight later, PeerView view)
    {
        List<Suspect> found = [.. Heirs.Concat(later.Heirs).Select(static heir => new Suspect(heir, IsOfNetwork: true))];
        if (!Managed.SequenceEqual(later.Managed))
            found.AddRange(PeerSuspects.WithValue(view, key => view.State.Tables.Values.DeclarationOf(key.Name) is { Readers: ValueAccess.Holder }));

        // A peer that is in more networks than before may still have lost one that the node has left.
        var hasLeft = Networks.Except(later.Networks).Any();
        foreach (var former in Nodes)
        {
            var present = Array.BinarySearch(later.Nodes, former) is >= 0 and var place ? later.Nodes[place] : default;
            if (present != former) found.Add(new(former.Node, IsOfNetwork: true, IsLoss: hasLeft || present.Networks <= former.Networks));
        }

        found.AddRange(later.Nodes.Where(one => !Includes(one.Node)).Select(static one => new Suspect(one.Node, IsOfNetwork: true)));
        return found;
    }
}
