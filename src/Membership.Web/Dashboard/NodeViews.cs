using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Finds the names of nodes and networks in the present state. The name of a node is its external id.</summary>
internal readonly record struct Names(Viewer Viewer)
{
    /// <summary>Returns null for a node that is unknown or has no name.</summary>
    public string? OfNode(ulong id) =>
        id is > 0 and <= uint.MaxValue
            && Viewer.ListAllNodes(NodeSelection.All, limit: 1, new(new((uint)id - 1))).Answer is { Items: [{ ExternalId.Length: > 0 } node] }
            && node.Address.Node.Value == id
            ? node.ExternalId
            : null;

    /// <summary>Returns null for an unknown network.</summary>
    public string? OfNetwork(ulong id) => id <= ushort.MaxValue ? Viewer.GetNetwork(new((ushort)id)).Answer?.Name : null;
}

/// <summary>A node with its first networks and its invites.</summary>
internal sealed record NodeView(
    uint Id, string? Name, string PublicKey, uint KeyVersion, long RegisteredAt, int NetworkCount, IReadOnlyList<MembershipView> Networks,
    IReadOnlyList<InviteView> Invites)
{
    private const int NetworksMax = 200;

    /// <summary>The end of the node in Unix ms; null for none.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>The lifetime of an ephemeral node in seconds; 0 for other nodes.</summary>
    public uint LifetimeS { get; init; }

    /// <summary>The last renewal of an ephemeral node in Unix ms; null for other nodes.</summary>
    public long? RenewedAt { get; init; }

    /// <summary>The setter of the lifetime; null when it is unknown or there is none.</summary>
    public string? LifetimeSetBy { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>The join requests of the node.</summary>
    public IReadOnlyList<JoinRequestView> Requests { get; init; } = [];

    /// <summary>The removals of the node's current key.</summary>
    public IReadOnlyList<RemovalView> Removals { get; init; } = [];

    public static NodeView Of(NodeAnswer node, Viewer viewer, MembershipState state, long now)
    {
        var (names, networks) = (new Names(viewer), node.Networks.Where(network => !network.IsBackbone).ToList());
        var memberships =
            from network in networks.Take(NetworksMax)
            let member = viewer.GetMember(network, node.Id).Answer!
            select new MembershipView(
                network.Value, names.OfNetwork(network.Value), member.Role.ToText(), member.Address.ToString(), member.Tags, member.IsSuspended);
        var invites =
            from invite in viewer.PollInvites(node.Id).Answer!.Items
            select InviteView.Of(viewer.GetNetwork(invite.Network).Answer!, new(node.Id, invite.Inviter, invite.CreatedAt), state, now, names);
        return new(node.Id.Value, node.ExternalId, node.PublicKey.ToString(), node.KeyVersion, node.RegisteredAt, networks.Count, [.. memberships], [.. invites])
        {
            ExpiresAt = node.ExpiresAt,
            LifetimeS = node.LifetimeS,
            RenewedAt = node.RenewedAt,
            LifetimeSetBy = node.LifetimeSetBy?.ToString(),
            IsSuspended = node.IsSuspended,
            Requests = [.. viewer.ListJoinRequests(node.Id).Answer!.Select(request => JoinRequestView.Of(request, names))],
            Removals = [.. RemovalTable.OfMachine(state, viewer, node.PublicKey).Take(NetworksMax)],
        };
    }
}

/// <summary>The place of a node in a network.</summary>
internal sealed record MembershipView(ushort Network, string? Name, string Role, string Address, IReadOnlyList<string> Tags, bool IsSuspended);
