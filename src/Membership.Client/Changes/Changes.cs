using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>A command that changes the registry, as a request of its own or as a step of a transaction.</summary>
/// <param name="Command">The name and the fields.</param>
/// <param name="Read">Reads the successful answer.</param>
internal sealed record Change<T>(WireCommand Command, Func<AnswerReader, T> Read);

/// <summary>The fields and the answer of each change. <see cref="MembershipClient"/> and <see cref="Transaction"/> both use them.</summary>
internal static partial class Changes
{
    public static Change<NodeRegistration> RegisterNode(PublicKey key, string? externalId) =>
        Of("register_node", f => f.Write("public_key", key.ToString()).Write("external_id", externalId), ReadRegistration);

    public static Change<NodeRegistration> DeregisterNode(NodeId node) => Of("deregister_node", f => f.Write("node_id", node), ReadRegistration);

    public static Change<RotatedKey> RotateNodeKey(NodeId node, NodeKey newKey, string cluster)
    {
        ArgumentNullException.ThrowIfNull(newKey);
        var key = newKey.PublicKey.ToString();
        var proof = newKey.SignText(SignedText.RotateNodeKey(cluster, node, key));
        return Of(
            "rotate_node_key",
            f => f.Write("node_id", node).Write("public_key", key).Write("new_key_proof", proof),
            a => new RotatedKey(a.Node("node_id"), a.UInt32("key_version")));
    }

    public static Change<NodeExternalId> SetExternalId(NodeId node, string externalId)
    {
        ArgumentNullException.ThrowIfNull(externalId);
        return Of("set_external_id", f => f.Write("node_id", node).Write("external_id", externalId), a => new NodeExternalId(a.Node("node_id"), a.Text("external_id")));
    }

    public static Change<NodeTaskExec> SetTaskExec(NodeId node, bool enabled) =>
        Of("set_task_exec", f => f.Write("node_id", node).Write("enabled", enabled), a => new NodeTaskExec(a.Node("node_id"), a.Flag("task_exec")));

    public static Change<CreatedNetwork> CreateNetwork(NewNetwork network)
    {
        ArgumentNullException.ThrowIfNull(network);
        return Of(
            "create_network",
            network.Write,
            a => new CreatedNetwork(a.Network(), a.Text("name"), a.Flag("enterprise"), a.Flag("managed")) { JoinRule = network.JoinRule });
    }

    public static Change<NetworkId> DeleteNetwork(NetworkRef network) => Of("delete_network", f => f.Write(network), a => a.Network());

    public static Change<NetworkName> RenameNetwork(NetworkRef network, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Of("rename_network", f => f.Write(network).Write("name", name), a => new NetworkName(a.Network(), a.Text("name")));
    }

    public static Change<NetworkEnterprise> SetNetworkEnterprise(NetworkRef network, bool enterprise) =>
        Of("set_network_enterprise", f => f.Write(network).Write("enterprise", enterprise), a => new NetworkEnterprise(a.Network(), a.Flag("enterprise")));

    public static Change<NetworkJoinRule> SetJoinRule(NetworkRef network, JoinRule rule, string? token) => Of(
        "set_join_rule", f => f.Write(network).Write("join_rule", rule.ToText()).Write("token", token), a => new NetworkJoinRule(a.Network(), a.JoinRule("join_rule")));

    public static Change<NetworkId> SetNetworkAdminToken(NetworkRef network, string? token) =>
        Of("set_network_admin_token", f => f.Write(network).Write("network_admin_token", token ?? ""), a => a.Network());

    public static Change<PolicyOfNetwork> SetNetworkPolicy(NetworkRef network, PolicyChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return Of("set_network_policy", f => change.Write(f.Write(network)), a => new PolicyOfNetwork(a.Network(), a.Policy()));
    }

    public static Change<ExprPolicyChange> SetExprPolicy(NetworkRef network, string? document) => Of(
        "set_expr_policy",
        f =>
        {
            f.Write(network).WriteDocument("expr_policy", document);
            if (document is null) f.WriteNull("expr_policy");
        },
        a => new ExprPolicyChange(a.Network(), a.Flag("cleared")));

    public static Change<PreAssignmentCount> SetRbacPreassignments(NetworkRef network, IReadOnlyList<PreAssignment> roles)
    {
        PreAssignment[] copy = [.. roles ?? throw new ArgumentNullException(nameof(roles))];
        return Of("set_rbac_preassignments", f => f.Write(network).Write("roles", copy), a => new PreAssignmentCount(a.Network(), a.UInt32("count")));
    }

    public static Change<Admission> JoinNetwork(NodeId node, NetworkRef network, string? token) =>
        Of("join_network", f => f.Write("node_id", node).Write(network).Write("token", token), ReadAdmission);

    public static Change<NetworkId> LeaveNetwork(NodeId node, NetworkRef network) =>
        Of("leave_network", f => f.Write("node_id", node).Write(network), a => a.Network());

    public static Change<TargetOfNetwork> KickMember(NetworkRef network, NodeId target) => Of("kick_member", Target(network, target), ReadTarget);

    public static Change<MemberRole> PromoteMember(NetworkRef network, NodeId target) => Of("promote_member", Target(network, target), ReadRole);

    public static Change<MemberRole> DemoteMember(NetworkRef network, NodeId target) => Of("demote_member", Target(network, target), ReadRole);

    public static Change<OwnershipTransfer> TransferOwnership(NetworkRef network, NodeId newOwner) => Of(
        "transfer_ownership", f => f.Write(network).Write("new_owner_id", newOwner), a => new OwnershipTransfer(a.Network(), a.Node("old_owner"), a.Node("new_owner")));

    public static Change<MemberRole> SetMember(NetworkRef network, NodeId target, Role role) =>
        Of("set_member", f => f.Write(network).Write(FieldNames.Target, target).Write("role", role.ToText()), ReadRole);

    public static Change<MemberTags> SetMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) =>
        Of("set_member_tags", Tags(network, target, tags), ReadTags);

    public static Change<TargetOfNetwork> AddMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) =>
        Of("add_member_tags", Tags(network, target, tags), ReadTarget);

    public static Change<TargetOfNetwork> RemoveMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) =>
        Of("remove_member_tags", Tags(network, target, tags), ReadTarget);

    public static Change<SentInvite> InviteToNetwork(NetworkRef network, NodeId inviter, NodeId target) => Of(
        "invite_to_network",
        f => f.Write(network).Write("inviter_id", inviter).Write(FieldNames.Target, target),
        a => new SentInvite(a.Network(), a.Node(FieldNames.Target), a.OptionalText("status") == "already_invited"));

    public static Change<InviteResponse> RespondInvite(NodeId node, NetworkRef network, bool accept) => Of(
        "respond_invite",
        f => f.Write("node_id", node).Write(network).Write("accept", accept),
        a => new InviteResponse(a.Network(), a.Flag("accepted") ? ReadAdmission(a) : null));

    public static Change<TargetOfNetwork> RevokeInvite(NetworkRef network, NodeId target) => Of("revoke_invite", Target(network, target), ReadTarget);

    public static Change<TimeSpan> CorrectClusterTime() => Of("correct_cluster_time", _ => { }, a => TimeSpan.FromSeconds(a.UInt32("set_back_s")));

    public static Change<TimeSpan> ConfirmClusterTime() =>
        Of("correct_cluster_time", f => f.Write("confirm", true), a => TimeSpan.FromSeconds(a.UInt32("set_back_s")));

    public static Change<ValueDeclaration> DeclareValue(ValueDeclaration declaration)
    {
        ArgumentNullException.ThrowIfNull(declaration);
        return Of("declare_value", f => f.Write(declaration), _ => declaration);
    }

    public static Change<ValueChange> SetValue(ScopeRef scope, string name, ValueContent content)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Of("set_value", f => f.Write(scope).Write("name", name).Write(content), ReadValueChange);
    }

    public static Change<ValueChange> RemoveValue(ScopeRef scope, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Of("remove_value", f => f.Write(scope).Write("name", name), ReadValueChange);
    }

    public static Action<RequestWriter> Target(NetworkRef network, NodeId target) => f => f.Write(network).Write(FieldNames.Target, target);

    public static MemberRole ReadRole(AnswerReader a) => new(a.Network(), a.Node(FieldNames.Target), a.Role("role"));

    public static MemberTags ReadTags(AnswerReader a) => new(a.Network(), a.Node(FieldNames.Target), a.Texts("tags"));

    private static Change<T> Of<T>(string type, Action<RequestWriter> write, Func<AnswerReader, T> read) => new(new(type, write), read);

    // A transaction writes its steps later, so the caller's list is copied.
    private static Action<RequestWriter> Tags(NetworkRef network, NodeId target, IReadOnlyList<string> tags)
    {
        string[] copy = [.. tags ?? throw new ArgumentNullException(nameof(tags))];
        return f => f.Write(network).Write(FieldNames.Target, target).Write("tags", copy);
    }

    private static NodeRegistration ReadRegistration(AnswerReader a) => new(a.Node("node_id"), a.Flag("existing"));

    private static TargetOfNetwork ReadTarget(AnswerReader a) => new(a.Network(), a.Node(FieldNames.Target));

    private static Admission ReadAdmission(AnswerReader a) => new(a.Network(), a.Address("address"), a.Role("role"), a.Rules("rules"), a.Document("expr_policy"))
        {
            ExpiresAt = a.OptionalSeconds(FieldNames.ExpiresAt),
        };

    private static ValueChange ReadValueChange(AnswerReader a) => new(a.Text("name"), a.Flag("existing"));
}
