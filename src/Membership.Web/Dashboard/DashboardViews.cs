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

/// <summary>A member.</summary>
internal sealed record MemberView(uint Node, string? Name, string Address, string Role, IReadOnlyList<string> Tags, int TagsMax, bool TaskExec, long JoinedAt)
{
    /// <summary>The end of the membership in Unix ms; null for none.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>The origin of the tags; null when it is unknown or there is none.</summary>
    public string? TagsSetBy { get; init; }

    /// <summary>The setter of the membership's expiry; null when it is unknown or there is none.</summary>
    public string? ExpirySetBy { get; init; }

    /// <summary>True when the member is suspended, in this network or with its node.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsNodeSuspended { get; init; }

    /// <summary>True when the member is suspended until a manager approves it.</summary>
    public bool AwaitsApproval { get; init; }

    public static MemberView Of(MemberAnswer member, Limits limits, Names names) => new(
        member.Address.Node.Value, names.OfNode(member.Address.Node.Value), member.Address.ToString(), member.Role.ToText(), member.Tags, limits.TagsMax,
        member.TaskExec, member.JoinedAt)
    {
        ExpiresAt = member.ExpiresAt,
        TagsSetBy = member.TagsSetBy?.ToString(),
        ExpirySetBy = member.ExpirySetBy?.ToString(),
        IsSuspended = member.IsSuspended,
        IsNodeSuspended = member.IsNodeSuspended,
        AwaitsApproval = member.AwaitsApproval,
    };
}

/// <summary>An invite that has neither been answered nor expired.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The network's name.</param>
/// <param name="Target">The invited node.</param>
/// <param name="Inviter">The inviting node.</param>
/// <param name="Left">The time until the invite expires, in ms.</param>
/// <param name="TargetName">The name of the invited node.</param>
/// <param name="InviterName">The name of the inviting node.</param>
internal sealed record InviteView(ushort Network, string Name, uint Target, uint Inviter, long Left, string? TargetName, string? InviterName)
{
    // Cluster time advances only with log entries, so the clock may be ahead of it.
    public static InviteView Of(NetworkAnswer network, InviteAnswer invite, MembershipState state, long now, Names names) => new(
        network.Id.Value,
        network.Name,
        invite.Target.Value,
        invite.Inviter.Value,
        Math.Max(0, invite.CreatedAt + state.Limits.InviteTtlMs - Math.Max(state.ClusterTime, now)),
        names.OfNode(invite.Target.Value),
        names.OfNode(invite.Inviter.Value));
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
    /// <summary>The present names of the nodes and networks. A key is the name of an attribute, or <c>actor</c>.</summary>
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

    public EventView With(Names names)
    {
        var all = Attributes.Select(attribute => (attribute.Key, Name: attribute switch
        {
            { Key: "network_id", Value: ulong id } => names.OfNetwork(id),
            { Key: "node_id" or "target_node_id" or "creator_node_id" or "inviter_id" or "old_owner" or "new_owner", Value: ulong id } => names.OfNode(id),
            _ => null,
        }));
        var actor = Actor.Split(':') is ["node", var number] && NodeId.TryParse(number, out var node) ? names.OfNode(node.Value) : null;
        return this with { Names = all.Append((Key: "actor", Name: actor)).Where(one => one.Name is not null).ToDictionary(one => one.Key, one => one.Name!) };
    }
}
