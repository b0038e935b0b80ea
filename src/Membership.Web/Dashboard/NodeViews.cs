using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A node with its first networks and its invites.</summary>
internal sealed record NodeView(
    uint Id, string Status, string PublicKey, uint KeyVersion, long RegisteredAt, int NetworkCount, IReadOnlyList<MembershipView> Networks,
    IReadOnlyList<InviteView> Invites)
{
    private const int NetworksMax = 200;

    /// <summary>The person to whom the machine belongs; null for none.</summary>
    public string? ExternalId { get; init; }

    /// <summary>The short form of the key that the machine prints.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>The end of the node in Unix ms; null for none.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>The lifetime of an ephemeral node in seconds; 0 for other nodes.</summary>
    public uint LifetimeS { get; init; }

    /// <summary>The last renewal in Unix ms; null when none is recorded.</summary>
    public long? LastSeen { get; init; }

    /// <summary>The setter of the lifetime; null when it is unknown or there is none.</summary>
    public string? LifetimeSetBy { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsNodeSuspended { get; init; }

    /// <summary>True when the node has not renewed for half its lease.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>The join requests of the node.</summary>
    public IReadOnlyList<JoinRequestView> Requests { get; init; } = [];

    /// <summary>The removals of the node's current key.</summary>
    public IReadOnlyList<RemovalView> Removals { get; init; } = [];

    public static NodeView Of(NodeAnswer node, Viewer viewer, MembershipState state, long now)
    {
        var memberships = MembershipView.AllOf(node.Id, viewer, state).Take(NetworksMax);
        var invites =
            from invite in viewer.PollInvites(node.Id).Answer!.Items
            select InviteView.Of(viewer.GetNetwork(invite.Network).Answer!, new(node.Id, invite.Inviter, invite.CreatedAt), state, now);
        var status = state.Tables.StatusOf(NetworkId.Backbone, node.Id).ToText();
        return new(node.Id.Value, status, node.PublicKey.ToString(), node.KeyVersion, node.RegisteredAt, node.Networks.Length, [.. memberships], [.. invites])
        {
            ExternalId = node.ExternalId is "" ? null : node.ExternalId,
            Fingerprint = node.PublicKey.Fingerprint,
            ExpiresAt = node.ExpiresAt,
            LifetimeS = node.LifetimeS,
            LastSeen = node.LastSeen,
            LifetimeSetBy = node.LifetimeSetBy?.ToString(),
            IsNodeSuspended = node.IsSuspended,
            IsOverdue = state.Tables.Ends.Nodes.TryGetValue(node.Id, out var end) && state.IsOverdue(end),
            Requests = [.. viewer.ListJoinRequests(node.Id).Answer!.Select(request => JoinRequestView.Of(request, new(state)))],
            Removals = [.. RemovalTable.OfMachine(state, viewer, node.PublicKey).Take(NetworksMax)],
        };
    }
}

/// <summary>The place of a node in a network.</summary>
internal sealed record MembershipView(ushort Network, string? NetworkName, MemberView Member)
{
    public static IEnumerable<MembershipView> AllOf(NodeId node, Viewer viewer, MembershipState state) =>
        from network in state.Tables.Members.NetworksOf(node)
        let member = viewer.GetMember(network, node).Answer
        where member is not null
        select new MembershipView(network.Value, new Names(state).OfNetwork(network), MemberView.Of(member, state));
}
