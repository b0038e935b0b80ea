namespace Membership.Web.OpenApi;

/// <summary>Describes a command.</summary>
/// <param name="Name">The name on the wire.</param>
/// <param name="Summary">One sentence.</param>
/// <param name="Answer">The fields of its answer, in the notation of <see cref="CommandDescriptions"/>.</param>
/// <param name="OneOfSeveral">A field for the example, if the command needs one of several optional fields.</param>
internal sealed record CommandDescription(string Name, string Summary, string Answer, string? OneOfSeveral = null);

/// <summary>The summaries and answers of all commands. The tests check each answer of a replica against them.</summary>
/// <remarks>
/// A field is a name of <see cref="FieldDescriptions"/>, or a name with a type, such as <c>value:Value</c> or <c>events:Event[]</c>. An optional field ends
/// with <c>?</c>.
/// </remarks>
internal static class CommandDescriptions
{
    private const string NetworkFields = "id name join_rule approval? enterprise created members? max_members? description? managed? rules? has_expr_policy?";
    private const string EventFields = "revision time actor actor_role request_id? action attributes";

    /// <summary>The objects within answers and requests, with their fields.</summary>
    public static IReadOnlyDictionary<string, string> Objects { get; } = new OrderedDictionary<string, string>
    {
        ["Network"] = NetworkFields,
        ["Rules"] = "links cycle prune? fill? prune_by? fill_how? grace?",
        ["Member"] = "node_id address role? member_tags? task_exec joined_at expires_at? temporary? own_expires_at? public_key? external_id?",
        ["ReceivedInvite"] = "network_id inviter_id timestamp",
        ["SentInvite"] = "target_node_id inviter_id timestamp",
        ["JoinKey"] = "key_id label creator_node_id? created expires_at? uses used tags member_lifetime_s",
        ["JoinRequest"] = "network_id node_id timestamp",
        ["Jwk"] = "kty crv alg use kid x",
        ["PreAssignment"] = "external_id role",
        ["Value"] = "network_id? node_id? name text? json? bytes? revision",
        ["ValueDeclaration"] = "name unique readers writers max_bytes quiet scopes?",
        ["Event"] = EventFields,
        ["AuditRecord"] = $"number {EventFields} previous_hash hash",
        ["Replica"] = "replica raft_address peer_address client_address? role:ReplicaRole voter? term? commit? applied? lag? revision? digest? snapshot? version? "
            + "reader? source? age_ms? secret_id? admin_tokens? weak_tokens? held_version? founding_id? certificate_until? renewal? health "
            + "state_bytes? state_bytes_max? lease_grace_ms? expiry_hold_ms?",
        ["EarlierStep"] = "step",
        ["Signature"] = "keyid sig",
        ["Claims"] = "signer cluster issued_at request_id? idempotency_key? settled?",
    };

    /// <summary>The commands.</summary>
    public static IReadOnlyList<CommandDescription> All { get; } =
    [
        new("register_node", "Registers a node by its public key.", "node_id existing"),
        new("deregister_node", "Deletes a node, and removes it from all networks.", "node_id existing"),
        new("rotate_node_key", "Replaces the key of a node.", "node_id key_version"),
        new("set_external_id", "Sets the external id of a node.", "node_id external_id"),
        new("set_task_exec", "Sets whether a node executes tasks.", "node_id task_exec"),
        new("create_network", "Creates a network, which the given node owns.", "network_id name join_rule enterprise managed?"),
        new("delete_network", "Deletes a network.", "network_id"),
        new("rename_network", "Renames a network.", "network_id name"),
        new("set_network_enterprise", "Switches the enterprise features of a network on or off.", "network_id enterprise"),
        new("set_join_rule", "Sets who may join a network.", "network_id join_rule"),
        new("set_network_admin_token", "Sets or removes the admin token of a network.", "network_id"),
        new(
            "set_network_policy", "Sets the member limit, the ports or the description of a network.",
            "network_id max_members? allowed_ports? description?", OneOfSeveral: "max_members"),
        new("set_expr_policy", "Sets or removes the expression policy of a network.", "network_id cleared?"),
        new("set_rbac_preassignments", "Replaces the pre-assigned roles of a network.", "network_id count"),
        new("join_network", "Adds a node to a network.", "network_id address role rules? expr_policy?"),
        new("leave_network", "Removes a node from a network.", "network_id"),
        new("kick_member", "Removes another member from a network.", "network_id target_node_id"),
        new("promote_member", "Makes a member an admin of its network.", "network_id target_node_id role"),
        new("demote_member", "Makes an admin a plain member.", "network_id target_node_id role"),
        new("transfer_ownership", "Makes another member the owner.", "network_id old_owner new_owner"),
        new("set_member_tags", "Replaces the tags of a member.", "network_id target_node_id tags"),
        new("add_member_tags", "Adds tags to a member.", "network_id target_node_id"),
        new("remove_member_tags", "Removes tags from a member.", "network_id target_node_id"),
        new("invite_to_network", "Invites a node to a network.", "network_id target_node_id status?"),
        new("respond_invite", "Accepts or declines an invite.", "network_id accepted address? role? rules? expr_policy?"),
        new("revoke_invite", "Withdraws an invite.", "network_id target_node_id"),
        new("set_member", "Makes a node a member with a role, under any join rule.", "network_id target_node_id role existing"),
        new("set_member_expiry", "Sets, moves or removes the end of a membership.", "network_id target_node_id expires_at?", OneOfSeveral: "expires_in_s"),
        new("set_node_expiry", "Sets, moves or removes the fixed end of a node.", "node_id expires_at?", OneOfSeveral: "expires_in_s"),
        new("set_node_ephemeral", "Lets a node end unless it renews itself in time.", "node_id expires_at?"),
        new("renew_node", "Keeps an ephemeral node for another lifetime.", "node_id expires_at?"),
        new("create_join_key", "Generates a join key, and shows its secret once.", "network_id key_id key? expires_at? expires_in_s? uses tags member_lifetime_s"),
        new("revoke_join_key", "Removes a join key.", "network_id key_id"),
        new("join_with_key", "Adds a node to the network of a join key.", "network_id address role expires_at? rules? expr_policy?"),
        new("request_join", "Asks to join a network with the join rule approval.", "network_id existing"),
        new("decide_join_request", "Approves or declines a join request.", "network_id target_node_id role?"),
        new("withdraw_join_request", "Removes the join request of a node.", "network_id"),
        new("rotate_signing_key", "Lets the next key sign the certificates of membership.", "key_id"),
        new("correct_cluster_time", "Sets cluster time back to the clocks of the replicas.", "set_back_s"),
        new("declare_value", "Sets the rules for the values with a name.", "name"),
        new("set_value", "Stores a value of the application.", "name existing", OneOfSeveral: "text"),
        new("remove_value", "Removes a value of the application.", "name existing"),
        new("run_transaction", "Makes up to 1 000 changes as a whole, or none.", "steps:StepAnswer[]"),
        new("dry_run", "Shows the results and the events of a transaction, and changes nothing.", "steps:StepAnswer[] events:Event[]"),
        new("list_networks", "Lists the networks that the caller may see.", "networks:Network[] next?"),
        new("get_network", "Returns a network.", $"network_id {NetworkFields}"),
        new("list_nodes", "Lists the members of a network.", "network_id nodes:Member[] next?"),
        new("get_member_role", "Returns the role of a member.", "network_id target_node_id role"),
        new("get_member_tags", "Returns the tags of one member, or of all members.", "network_id target_node_id? tags? members:TagsByNode? next?"),
        new("get_network_policy", "Returns the member limit, the ports and the description of a network.", "network_id max_members allowed_ports description"),
        new("get_expr_policy", "Returns the expression policy of a network.", "network_id expr_policy?"),
        new(
            "get_node", "Returns a node with its networks.",
            "node_id public_key key_version task_exec registered_at expires_at? lifetime_s? networks:NetworkId[] external_id? former_keys?"),
        new("poll_invites", "Lists the invites of a node.", "invites:ReceivedInvite[] next?"),
        new("list_invites", "Lists the invites of a network.", "network_id invites:SentInvite[] next?"),
        new("list_join_keys", "Lists the join keys of a network, without their secrets.", "network_id keys:JoinKey[]"),
        new("list_join_requests", "Lists the join requests to a network, or those of a node.", "requests:JoinRequest[]", OneOfSeveral: "network_id"),
        new("get_certificate", "Returns a signed statement that a node is a member.", "network_id node_id certificate expires_at"),
        new("get_certificate_keys", "Returns the keys that verify certificates, as a JWKS.", "keys:Jwk[]"),
        new("get_rbac_preassignments", "Lists the pre-assigned roles of a network.", "network_id roles:PreAssignment[] next?"),
        new("get_audit", "Lists records of the audit trail.", "records:AuditRecord[] oldest truncated? next?"),
        new("get_value", "Returns a value of the application.", "value:Value"),
        new("find_value", "Finds a unique value by its content.", "value:Value", OneOfSeveral: "text"),
        new("list_values", "Lists the values of a scope.", "values:Value[] next?"),
        new("list_value_declarations", "Lists the rules for values.", "declarations:ValueDeclaration[]"),
        new(
            "status", "Returns the status of the replica that answers.",
            "cluster replica leader? term commit applied digest lag lag_ms? version cluster_time? clock?"),
        new("watch", "Waits for events.", "cluster? events:Event[]? next_revision? more? gone? oldest?"),
        new("cluster_status", "Returns the status of all replicas.", "voters? healthy_voters? failures_tolerated? replicas:Replica[]"),
        new("cluster_add", "Gives a running, empty replica a vote.", ""),
        new("cluster_add_reader", "Lists a replica as a reader, which copies the log and has no vote.", ""),
        new("cluster_remove", "Removes a replica permanently.", ""),
        new("cluster_transfer", "Hands leadership to another replica.", ""),
        new("snapshot_read", "Reads a piece of a snapshot, for a backup.", "index size sha256 offset data more"),
    ];
}
