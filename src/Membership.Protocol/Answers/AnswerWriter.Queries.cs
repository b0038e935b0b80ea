using System.Globalization;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Answers;

public sealed partial class AnswerWriter
{
    /// <summary>Writes the answer to <c>list_networks</c>.</summary>
    public void WriteNetworks(Request request, ulong revision, Page<NetworkAnswer, NetworkId> page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Begin(request, revision);
        WriteList("networks", page.Items, network =>
        {
            _json.WriteStartObject();
            WriteNetwork(network);
            _json.WriteEndObject();
        });
        if (page.Next is { } next) Write(AnswerNames.Next, next);
        End();
    }

    /// <summary>Writes the answer to <c>get_network</c>. It has the fields of an item of <c>list_networks</c>, and the field <c>network_id</c>.</summary>
    public void WriteNetwork(Request request, ulong revision, NetworkAnswer network)
    {
        ArgumentNullException.ThrowIfNull(network);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network.Id);
        WriteNetwork(network);
        End();
    }

    /// <summary>Writes the answer to <c>list_nodes</c>. The field <c>next</c> is a node id for the backbone, and a string for any other network.</summary>
    public void WriteMembers(Request request, ulong revision, NetworkId network, Page<MemberAnswer, MemberCursor> page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        WriteList("nodes", page.Items, WriteMember);
        WriteNext(page.Next);
        End();
    }

    private void WriteNext(MemberCursor? next)
    {
        if (next is not { } cursor) return;
        if (cursor.Node.IsNobody) WriteNext(cursor.JoinRevision);
        else Write(AnswerNames.Next, cursor.Node);
    }

    // Writes a revision as a string. The client sends this value back in `after`, where a number would mean an id.
    private void WriteNext(ulong revision) => _json.WriteString(AnswerNames.Next, revision.ToString(NumberFormatInfo.InvariantInfo));

    /// <summary>Writes the answer to <c>get_network_policy</c>.</summary>
    public void WritePolicy(Request request, ulong revision, NetworkId network, NetworkPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        _json.WritePolicy(policy);
        End();
    }

    /// <summary>
    /// Writes the answer to <c>get_expr_policy</c>. It contains the document byte for byte. If the network has no such document, the answer has no field
    /// <c>expr_policy</c>.
    /// </summary>
    public void WriteExprPolicy(Request request, ulong revision, NetworkId network, ExprPolicyAnswer policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        _json.WriteExprPolicy(policy.Document);
        End();
    }

    /// <summary>Writes the answer to <c>get_rbac_preassignments</c>.</summary>
    public void WritePreAssignments(Request request, ulong revision, NetworkId network, PreAssignmentsAnswer answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        WriteList("roles", answer.Roles, assignment =>
        {
            _json.WriteStartObject();
            _json.WriteString(FieldNames.ExternalId, assignment.ExternalId);
            _json.WriteString(AnswerNames.Role, assignment.Role.ToText());
            _json.WriteEndObject();
        });
        if (answer.Next is { } next) _json.WriteString(AnswerNames.Next, next);
        End();
    }

    private void WriteNetwork(NetworkAnswer network)
    {
        Write("id", network.Id);
        _json.WriteString(FieldNames.Name, network.Name);

        // Clients of earlier releases refuse a list with an unknown rule. For them, a network with approval behaves as one with invites.
        var hasApproval = network.JoinRule == JoinRule.Approval;
        _json.WriteString(FieldNames.JoinRule, (hasApproval ? JoinRule.Invite : network.JoinRule).ToText());
        if (hasApproval) _json.WriteBoolean("approval", true);
        _json.WriteBoolean(FieldNames.Enterprise, network.Enterprise);
        WriteSeconds("created", network.CreatedAt);
        if (network.Members is { } members) _json.WriteNumber("members", members);
        if (network.Policy.MaxMembers != 0) _json.WriteNumber(AnswerNames.MaxMembers, network.Policy.MaxMembers);
        if (network.Policy.Description.Length > 0) _json.WriteString(AnswerNames.Description, network.Policy.Description);
        if (network.Rules is not null) _json.WriteBoolean(AnswerNames.Managed, true);
        _json.WriteRules(network.Rules);
        if (network.HasExprPolicy) _json.WriteBoolean("has_expr_policy", true);
    }

    private void WriteMember(MemberAnswer member)
    {
        _json.WriteStartObject();
        Write(FieldNames.NodeId, member.Address.Node);
        _json.WriteString(AnswerNames.Address, member.Address.ToString());
        if (!member.Address.Network.IsBackbone)
        {
            _json.WriteString(AnswerNames.Role, member.Role.ToText());
            _json.WriteTexts("member_tags", member.Tags);
        }

        _json.WriteBoolean(AnswerNames.TaskExec, member.TaskExec);
        WriteSeconds("joined_at", member.JoinedAt);
        WriteEnd(member.ExpiresAt);
        if (member.IsTemporary) _json.WriteBoolean("temporary", true);
        if (member.OwnExpiresAt is { } own && own != member.ExpiresAt) WriteSeconds("own_expires_at", own);
        if (member.PublicKey is { } key) _json.WriteString(FieldNames.PublicKey, key.ToString());
        if (member.ExternalId is { } externalId) _json.WriteString(FieldNames.ExternalId, externalId);
        _json.WriteEndObject();
    }

    /// <summary>Writes the answer to <c>get_node</c>.</summary>
    public void WriteNode(Request request, ulong revision, NodeAnswer node)
    {
        ArgumentNullException.ThrowIfNull(node);
        Begin(request, revision);
        Write(FieldNames.NodeId, node.Id);
        _json.WriteString(FieldNames.PublicKey, node.PublicKey.ToString());
        _json.WriteNumber(AnswerNames.KeyVersion, node.KeyVersion);
        _json.WriteBoolean(AnswerNames.TaskExec, node.TaskExec);
        WriteSeconds("registered_at", node.RegisteredAt);
        WriteEnd(node.ExpiresAt);
        if (node.LifetimeS != 0) _json.WriteNumber(FieldNames.Lifetime, node.LifetimeS);
        WriteList("networks", node.Networks, network => _json.WriteNumberValue(network.Value));
        if (node.ExternalId is { } externalId) _json.WriteString(FieldNames.ExternalId, externalId);
        if (!node.FormerKeys.IsEmpty) WriteList("former_keys", node.FormerKeys, key => _json.WriteStringValue(key.ToString()));
        End();
    }

    /// <summary>Writes the answer to <c>get_identity</c>, which stock clients of the Pilot Protocol send.</summary>
    internal void WriteIdentity(Request request, ulong revision, NodeAnswer node)
    {
        Begin(request, revision);
        Write(FieldNames.NodeId, node.Id);
        _json.WriteString(FieldNames.ExternalId, node.ExternalId);
        End();
    }

    /// <summary>Writes the answer to <c>get_member_role</c>.</summary>
    public void WriteRole(Request request, ulong revision, RoleAnswer answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        Begin(request, revision);
        WriteTarget(answer.Network, answer.Target);
        _json.WriteString(AnswerNames.Role, answer.Role.ToText());
        End();
    }

    /// <summary>Writes the answer to <c>get_member_tags</c> for one member.</summary>
    public void WriteTags(Request request, ulong revision, NetworkId network, TagsAnswer answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        Begin(request, revision);
        WriteTarget(network, answer.Node);
        _json.WriteTexts(AnswerNames.Tags, answer.Tags);
        End();
    }

    /// <summary>Writes the answer to <c>get_member_tags</c> for all members. It has an object that maps each node id to a list of tags.</summary>
    public void WriteAllTags(Request request, ulong revision, NetworkId network, Page<TagsAnswer, MemberCursor> page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        _json.WriteStartObject("members");
        foreach (var member in page.Items)
        {
            _json.WriteTexts(member.Node.ToString(), member.Tags);
            if (IsTooLarge) break;
        }

        _json.WriteEndObject();
        WriteNext(page.Next);
        End();
    }

    /// <summary>Writes the answer to <c>poll_invites</c>. The field <c>next</c> is a string.</summary>
    public void WriteInbox(Request request, ulong revision, Page<InboxAnswer, InboxCursor> page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Begin(request, revision);
        WriteList("invites", page.Items, invite =>
        {
            _json.WriteStartObject();
            Write(FieldNames.NetworkId, invite.Network);
            WriteOrigin(invite.Inviter, invite.CreatedAt);
            _json.WriteEndObject();
        });
        if (page.Next is { } next) WriteNext(next.Arrival);
        End();
    }

    /// <summary>Writes the answer to <c>list_invites</c>.</summary>
    public void WriteInvites(Request request, ulong revision, NetworkId network, Page<InviteAnswer, NodeId> page)
    {
        ArgumentNullException.ThrowIfNull(page);
        Begin(request, revision);
        Write(FieldNames.NetworkId, network);
        WriteList("invites", page.Items, invite =>
        {
            _json.WriteStartObject();
            Write(FieldNames.Target, invite.Target);
            WriteOrigin(invite.Inviter, invite.CreatedAt);
            _json.WriteEndObject();
        });
        if (page.Next is { } next) Write(AnswerNames.Next, next);
        End();
    }

    private void WriteOrigin(NodeId inviter, long createdAt)
    {
        Write("inviter_id", inviter);
        WriteSeconds("timestamp", createdAt);
    }
}
