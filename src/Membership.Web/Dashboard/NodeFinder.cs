using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A node that is deregistered, or that no longer has the name that was searched.</summary>
/// <param name="Id">The node.</param>
/// <param name="IsRegistered">True when the node still exists.</param>
/// <param name="DeregisteredAt">The time in Unix ms; null unless the audit trail has it.</param>
/// <param name="Names">The names in the audit trail, newest first.</param>
/// <param name="Removals">The removals of a deregistered node.</param>
internal sealed record FormerNodeView(uint Id, bool IsRegistered, long? DeregisteredAt, IReadOnlyList<FormerName> Names, IReadOnlyList<RemovalView> Removals);

/// <summary>A name that a node has had in a network.</summary>
internal sealed record FormerName(string Name, ushort Network, string? NetworkName);

/// <summary>The first nodes that a search has found, and the numbers of nodes that need attention.</summary>
internal sealed record FoundNodes(IEnumerable<NodeView> Items, IEnumerable<FormerNodeView> Former, bool HasMore, int Overdue, int Waiting);

/// <summary>Finds nodes by a whole id, name, IP address, external id or key. All but an id or a key can match several nodes.</summary>
internal sealed class NodeFinder(MembershipState state, Viewer viewer, long now)
{
    private const int NodesMax = 20;
    private const int FormerMax = 5;
    private const int DetailsMax = 20;

    private readonly NodeHistory _history = new(state);

    /// <param name="search">The search. It can name a network as in the CLI: <c>NAME.NETWORK</c>.</param>
    /// <param name="network">The network of a name or an address; the backbone for any.</param>
    public FoundNodes Find(NodeSearch search, NetworkId network)
    {
        var (within, scope) = SplitNetwork(search) ?? (search, network);
        List<NodeId> ids = search.IsEmpty ? [] : [.. within.LookUp(viewer, scope)];
        if (search is { IsEmpty: false, Node: null }) ids.AddRange(search.LookUpExternalId(viewer));
        var nodes = ids.Distinct().Select(id => viewer.GetNode(id).Answer).OfType<NodeAnswer>().Take(NodesMax + 1).ToList();
        var former = FindFormer(within, scope).Except(ids.Where(id => state.Tables.HasNode(id))).Take(FormerMax + 1).ToList();
        return new(
            nodes.Take(NodesMax).Select(node => NodeView.Of(node, viewer, state, now)),
            former.Take(FormerMax).Select(Describe).Where(static node => node is not { DeregisteredAt: null, Names: [], Removals: [] }),
            HasMore: nodes.Count > NodesMax || former.Count > FormerMax,
            state.OverdueNodes().Count(),
            state.WaitingMembers().DistinctBy(static member => member.Node).Count());
    }

    private (NodeSearch Search, NetworkId Network)? SplitNetwork(NodeSearch search)
    {
        if (search.Text.Split('.') is not [var name, var suffix] || !MemberNames.IsValid(ExternalIdFolding.Fold(name))) return null;
        var network = NetworkId.TryParse(suffix, out var id) ? id : new CredentialRecords(state).FindNetwork(suffix);
        return network is { } found ? (new(name), found) : null;
    }

    private IEnumerable<NodeId> FindFormer(NodeSearch search, NetworkId network)
    {
        if (search.Node is { } id) return id.IsNobody ? [] : [id];
        var name = ExternalIdFolding.Fold(search.Text);
        if (!MemberNames.IsValid(name)) return [];
        return _history.FindHolders(name).Where(given => network.IsBackbone || given.Network == network).Select(static given => given.Node);
    }

    private FormerNodeView Describe(NodeId id)
    {
        var names = _history.NamesOf(id).Distinct().Select(given => new FormerName(given.Name, given.Network.Value, new Names(state).OfNetwork(given.Network)));
        var isRegistered = state.Tables.HasNode(id);
        var removals = isRegistered ? [] : RemovalTable.OfDeregistered(state, viewer, id);
        return new(id.Value, isRegistered, _history.FindDeregistration(id)?.Time, [.. names.Take(DetailsMax)], [.. removals.Take(DetailsMax)]);
    }
}
