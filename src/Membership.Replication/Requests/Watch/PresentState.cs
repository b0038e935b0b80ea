using Membership.Queries;
using Membership.State;

namespace Membership.Replication.Watch;

/// <summary>
/// A part of the present state, sent when the events that led to this state are gone. All parts between a <see cref="HistoryGone"/> and its
/// <see cref="PresentComplete"/> belong to the same revision.
/// </summary>
public abstract record PresentItem : WatchItem
{
    private protected PresentItem()
    {
    }
}

/// <summary>A registered node.</summary>
/// <param name="Node">The node.</param>
public sealed record PresentNode(NodeAnswer Node) : PresentItem;

/// <summary>A network. The backbone is not included.</summary>
/// <param name="Network">The network.</param>
public sealed record PresentNetwork(NetworkAnswer Network) : PresentItem;

/// <summary>A membership.</summary>
/// <param name="Member">The member. Its address names the network and the node.</param>
public sealed record PresentMember(MemberAnswer Member) : PresentItem;

/// <summary>An open invite.</summary>
/// <param name="Network">The network.</param>
/// <param name="Invite">The invite.</param>
public sealed record PresentInvite(NetworkId Network, InviteAnswer Invite) : PresentItem;

/// <summary>A value of the application.</summary>
/// <param name="Value">The value.</param>
public sealed record PresentValue(StoredValue Value) : PresentItem;

/// <summary>The items of one state that a filter selects: nodes, then each network with its members and invites, then values, ordered by id.</summary>
/// <remarks>The items are created on demand, one page at a time.</remarks>
internal sealed class PresentState(MembershipState state, WatchFilter filter, ulong nextRevision)
{
    private const int PageLength = 256;

    private readonly Viewer _viewer = new(state, Actor.Admin());

    public IEnumerable<PresentItem> Items()
    {
        foreach (var node in Nodes()) yield return new PresentNode(node) { NextRevision = nextRevision };
        foreach (var network in Networks())
        {
            if (filter.SelectsNetworks) yield return new PresentNetwork(network) { NextRevision = nextRevision };
            foreach (var member in Members(network.Id)) yield return new PresentMember(member) { NextRevision = nextRevision };
            foreach (var invite in Invites(network.Id)) yield return new PresentInvite(network.Id, invite) { NextRevision = nextRevision };
        }

        foreach (var value in Values()) yield return new PresentValue(value) { NextRevision = nextRevision };
    }

    private IEnumerable<StoredValue> Values()
    {
        if (!filter.SelectsValues) return [];

        var selection = new ValueSelection(new(filter.Network, null)) { Nested = true };
        return Paged<StoredValue, ValueCursor>(after => _viewer.ListValues(selection, PageLength, after).Answer)
            .Where(value => filter.Node is null || value.Scope.Node == filter.Node);
    }

    private IEnumerable<NodeAnswer> Nodes()
    {
        if (!filter.SelectsNodes) return [];
        if (filter.Node is { } node) return _viewer.GetNode(node) is { Answer: { } found } ? [found] : [];
        return Paged<MemberAnswer, MemberCursor>(after => _viewer.ListNodes(NetworkId.Backbone, PageLength, after).Answer)
            .Select(listed => _viewer.GetNode(listed.Address.Node).Answer!);
    }

    private IEnumerable<NetworkAnswer> Networks()
    {
        if (filter.Network is { } network)
            return !network.IsBackbone && _viewer.GetNetwork(network) is { Answer: { } found } ? [found] : [];
        return Paged<NetworkAnswer, NetworkId>(after => _viewer.ListNetworks(PageLength, after)).Where(listed => !listed.Id.IsBackbone);
    }

    private IEnumerable<MemberAnswer> Members(NetworkId network)
    {
        if (!filter.SelectsMembers) return [];
        if (filter.Node is { } node) return _viewer.GetMember(network, node) is { Answer: { } found } ? [found] : [];
        return Paged<MemberAnswer, MemberCursor>(after => _viewer.ListNodes(network, PageLength, after).Answer);
    }

    private IEnumerable<InviteAnswer> Invites(NetworkId network)
    {
        if (!filter.SelectsInvites) return [];
        var invites = Paged<InviteAnswer, NodeId>(after => _viewer.ListInvites(network, PageLength, after).Answer);
        return filter.Node is { } node ? invites.Where(invite => invite.Target == node || invite.Inviter == node) : invites;
    }

    private static IEnumerable<TItem> Paged<TItem, TCursor>(Func<TCursor?, Page<TItem, TCursor>?> read)
        where TCursor : struct
    {
        TCursor? after = null;
        do
        {
            if (read(after) is not { } page) yield break;
            foreach (var item in page.Items) yield return item;
            after = page.Next;
        }
        while (after is not null);
    }
}
