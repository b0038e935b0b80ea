using System.Globalization;
using Membership.Audit;
using Membership.Events;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A network with its limits.</summary>
internal sealed record NetworkView(
    ushort Id,
    string Name,
    string JoinRule,
    bool Enterprise,
    long CreatedAt,
    int Members,
    int MembersMax,
    IReadOnlyList<ushort> Ports,
    int PortsMax,
    string Description,
    bool IsManaged,
    bool HasExprPolicy,
    uint? JoinTokenSetBy,
    uint? AdminTokenSetBy)
{
    /// <summary>The pairs of the peer rules; null for the default.</summary>
    public IReadOnlyList<string>? PeerRules { get; init; }

    /// <summary>In the list of networks, the number of members that wait for approval.</summary>
    public int Waiting { get; init; }

    public static NetworkView Of(NetworkAnswer network, Limits limits) => new(
        network.Id.Value,
        network.Name,
        network.JoinRule.ToText(),
        network.Enterprise,
        network.CreatedAt,
        network.Members ?? 0,
        network.Id.IsBackbone ? limits.MaxNodes : network.Policy.MaxMembers,
        network.Policy.AllowedPorts,
        limits.PolicyPortsMax,
        network.Policy.Description,
        network.Rules is not null,
        network.HasExprPolicy,
        network.JoinTokenSetBy?.Value,
        network.AdminTokenSetBy?.Value)
    {
        PeerRules = network.PeerRules.IsDefault ? null : [.. network.PeerRules.Pairs.Select(pair => pair.ToString())],
    };
}

/// <summary>A member. <paramref name="Address"/> is its node address, and <paramref name="Status"/> its <c>MemberStatus</c> in lower case.</summary>
internal sealed record MemberView(uint Node, string Address, string Status, string Role, IReadOnlyList<string> Tags, bool TaskExec, long JoinedAt)
{
    /// <inheritdoc cref="MemberAnswer.Name"/>
    public string? Name { get; init; }

    /// <inheritdoc cref="MemberAnswer.IpAddress"/>
    public string? IpAddress { get; init; }

    /// <summary>The person to whom the machine belongs; null for none.</summary>
    public string? ExternalId { get; init; }

    /// <summary>The node's last renewal in Unix ms; null when none is recorded.</summary>
    public long? LastSeen { get; init; }

    /// <summary>The origin of the tags; null when it is unknown or there is none.</summary>
    public string? TagsSetBy { get; init; }

    /// <summary>The setter of the membership's expiry; null when it is unknown or there is none.</summary>
    public string? ExpirySetBy { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsNodeSuspended { get; init; }

    /// <summary>Null unless the member waits for approval.</summary>
    public ApprovalView? Approval { get; init; }

    public static MemberView Of(MemberAnswer member, MembershipState state)
    {
        var (network, node) = (member.Address.Network, member.Address.Node);
        var status = state.Tables.StatusOf(network, node).ToText();
        return new(node.Value, member.Address.ToString(), status, member.Role.ToText(), member.Tags, member.TaskExec, member.JoinedAt)
        {
            Name = member.Name,
            IpAddress = member.IpAddress,
            ExternalId = member.ExternalId is "" ? null : member.ExternalId,
            LastSeen = member.LastSeen,
            TagsSetBy = member.TagsSetBy?.ToString(),
            ExpirySetBy = member.ExpirySetBy?.ToString(),
            IsNodeSuspended = member.IsNodeSuspended,
            Approval = member.AwaitsApproval ? ApprovalView.Of(member, state) : null,
        };
    }
}

/// <summary>An invite that has neither been answered nor expired.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The network's name.</param>
/// <param name="Target">The invited node.</param>
/// <param name="Inviter">The inviting node.</param>
/// <param name="Left">The time until the invite expires, in ms.</param>
internal sealed record InviteView(ushort Network, string Name, NodeLabel Target, NodeLabel Inviter, long Left)
{
    // Cluster time advances only with log entries, so the clock may be ahead of it.
    public static InviteView Of(NetworkAnswer network, InviteAnswer invite, MembershipState state, long now) => new(
        network.Id.Value,
        network.Name,
        new Names(state).OfNode(NetworkId.Backbone, invite.Target),
        new Names(state).OfNode(network.Id, invite.Inviter),
        Math.Max(0, invite.CreatedAt + state.Limits.InviteTtlMs - Math.Max(state.ClusterTime, now)));
}

/// <summary>The position from which a list with the invites of all networks continues.</summary>
/// <param name="Network">The last network of the previous part.</param>
/// <param name="Target">The last invited node of the previous part; null when the list of that network was complete.</param>
internal readonly record struct InviteCursor(ushort Network, uint? Target)
{
    /// <summary>Reads a cursor. Returns null when the text is missing or invalid.</summary>
    public static InviteCursor? Read(string? text)
    {
        if (text?.Split('.') is not [var network, var target]) return null;
        if (!ushort.TryParse(network, NumberStyles.None, CultureInfo.InvariantCulture, out var id)) return null;
        return new(id, uint.TryParse(target, NumberStyles.None, CultureInfo.InvariantCulture, out var node) ? node : null);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Network}.{Target}");
}

/// <summary>An event, or its record in the audit trail. Neither contains a secret.</summary>
/// <param name="Key">Identifies the event in its list.</param>
/// <param name="Revision">The revision.</param>
/// <param name="Time">The cluster time in Unix ms.</param>
/// <param name="Actor">The actor, such as <c>node:5</c>.</param>
/// <param name="ActorRole">The actor's role.</param>
/// <param name="Action">The action.</param>
/// <param name="Attributes">The attributes, by name.</param>
internal sealed record EventView(
    string Key, ulong Revision, long Time, string Actor, string ActorRole, string Action, IReadOnlyDictionary<string, object> Attributes)
{
    /// <summary>What the ids of nodes, networks and admin tokens stand for now. A key is the name of an attribute, or <c>actor</c>.</summary>
    public IReadOnlyDictionary<string, string>? Names { get; init; }

    public static EventView Of(AppliedEvent applied, int position) => new(
        string.Create(CultureInfo.InvariantCulture, $"{applied.Revision}.{position}"),
        applied.Revision,
        applied.Time,
        applied.Actor.ToString(),
        applied.ActorRole,
        applied.Event.Action,
        applied.OnBehalfOf is { } person ? applied.Event.ReadAttributes().Append(new("on_behalf_of", person)).ToDictionary() : applied.Event.ReadAttributes());

    public static EventView Of(AuditEntry entry) => new(
        entry.Number.ToString(CultureInfo.InvariantCulture), entry.Revision, entry.Time, entry.Actor, entry.ActorRole, entry.Action, entry.Attributes);

    /// <param name="names">The names of nodes and networks.</param>
    /// <param name="tokens">The result of <see cref="TokenLabels.Read"/>.</param>
    public EventView With(Names names, Dictionary<string, string> tokens)
    {
        var network = Attributes.GetValueOrDefault("network_id") is ulong number ? new((ushort)number) : NetworkId.Backbone;
        var all = Attributes.Select(attribute => (attribute.Key, Name: attribute switch
        {
            { Key: "network_id" } => names.OfNetwork(network),
            { Key: "node_id" or "target_node_id" or "creator_node_id" or "inviter_id" or "old_owner" or "new_owner", Value: ulong id } =>
                names.OfNode(network, new((uint)id)).ToText(),
            _ => null,
        }));
        var actor = Actor.Split(':') switch
        {
            ["node", var digits] when NodeId.TryParse(digits, out var node) => names.OfNode(network, node).ToText(),
            ["key", var text] when PublicKey.TryParse(text, out var key) => names.OfKey(key),
            _ => tokens.GetValueOrDefault(Actor),
        };
        return this with { Names = all.Append((Key: "actor", Name: actor)).Where(one => one.Name is not null).ToDictionary(one => one.Key, one => one.Name!) };
    }
}
