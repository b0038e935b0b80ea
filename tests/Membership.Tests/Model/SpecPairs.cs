namespace Membership.Tests.Model;

/// <summary>
/// All pairs of command and outcome in the specification that the state machine can return. The tests must reach all of them and no others. The
/// unreachable pairs are at the end, each with a reason.
/// </summary>
internal static class SpecPairs
{
    // The role check (2.8) for a node, for a network's admin token, and for a key without a node.
    private const string Gate = "network_not_found actor_not_a_member role_required not_authorized";
    private const string Fields = "invalid_argument backbone";
    private const string WriterGate = $"unknown_command {Fields} value_name_invalid not_authorized network_not_found node_not_found not_a_member";

    public static IReadOnlyList<(string Row, string Outcome)> Required { get; } =
    [
        .. Row(
            "register_node", "invalid_argument not_authorized admin_required key_invalid external_id_invalid key_in_use too_many_nodes",
            "ok", "ok, existing"),
        .. Row("deregister_node", "invalid_argument not_authorized", "ok", "ok, not existing"),
        .. Row("rotate_node_key", "ok invalid_argument not_authorized key_invalid node_not_found signature_invalid key_in_use"),
        .. Row("set_external_id", "invalid_argument admin_required external_id_invalid node_not_found", "ok", "ok, no change"),
        .. Row("set_task_exec", "invalid_argument not_authorized node_not_found", "ok", "ok, no change"),
        .. Row(
            "create_network",
            "ok invalid_argument admin_required rules_invalid expr_policy_invalid name_invalid name_reserved join_rule_invalid "
            + "token_required enterprise_required node_not_found name_taken id_space_exhausted"),
        .. Row("delete_network", $"ok {Fields} {Gate}"),
        .. Row("rename_network", $"{Fields} {Gate} name_invalid name_reserved name_taken", "ok", "ok, no change"),
        .. Row("set_network_enterprise", "backbone admin_required network_not_found cannot_disable", "ok", "ok, no change"),
        .. Row("set_join_rule", $"{Fields} {Gate} join_rule_invalid token_required enterprise_required", "ok", "ok, no change"),
        .. Row("set_network_admin_token", $"{Fields} {Gate}", "ok", "ok, no change"),
        .. Row(
            "set_network_policy", $"{Fields} {Gate} enterprise_required policy_invalid max_members_below_count", "ok", "ok, no change"),
        .. Row("set_expr_policy", $"{Fields} {Gate} expr_policy_invalid", "ok", "ok, no change"),
        .. Row(
            "set_rbac_preassignments",
            "backbone admin_required network_not_found enterprise_required external_id_invalid invalid_role too_many_preassignments",
            "ok", "ok, no change"),
        .. Row(
            "join_network",
            $"{Fields} not_authorized node_not_found network_not_found join_token_invalid invite_only already_member network_full",
            "ok, as owner", "ok, as admin", "ok, as member"),
        .. Row("leave_network", $"ok {Fields} not_authorized node_not_found network_not_found not_a_member cannot_leave"),
        .. Row("kick_member", $"ok {Fields} {Gate} not_a_member enterprise_required cannot_kick_owner cannot_kick_admin"),
        .. Row("promote_member", $"ok {Fields} {Gate} not_a_member enterprise_required cannot_change_owner already_admin"),
        .. Row("demote_member", $"ok {Fields} {Gate} not_a_member enterprise_required cannot_change_owner already_plain_member"),
        .. Row("transfer_ownership", $"ok {Fields} {Gate} not_a_member enterprise_required already_owner"),
        .. Row("set_member_tags", $"{Fields} {Gate} not_a_member too_many_tags tag_invalid", "ok", "ok, no change"),
        .. Row("add_member_tags", $"unknown_command {Fields} {Gate} not_a_member too_many_tags tag_invalid", "ok", "ok, no change"),
        .. Row("remove_member_tags", $"unknown_command {Fields} {Gate} not_a_member too_many_tags tag_invalid", "ok", "ok, no change"),
        .. Row(
            "invite_to_network",
            $"{Fields} {Gate} self_invite node_not_found enterprise_required not_invite_network already_member inbox_full "
            + "too_many_invites",
            "ok", "ok, already_invited"),
        .. Row(
            "respond_invite", $"{Fields} not_authorized invite_not_found network_full",
            "ok, refused", "ok, as owner", "ok, as admin", "ok, as member"),
        .. Row("revoke_invite", $"ok {Fields} {Gate} invite_not_found"),
        .. Row(
            "declare_value", "unknown_command invalid_argument admin_required value_name_invalid value_too_large value_name_in_use too_many_values",
            "ok", "ok, no change"),
        .. Row(
            "set_value", $"{WriterGate} value_too_large value_invalid value_taken too_many_values values_full",
            "ok, existing", "ok, existing, no event", "ok, not existing", "ok, not existing, no event"),
        .. Row("remove_value", WriterGate, "ok, existing", "ok, existing, no event", "ok, not existing, no event"),
        .. Row(
            "run_transaction", "unknown_command invalid_argument", "invalid_argument (condition)", "backbone (condition)", "invalid_argument (step)",
            "backbone (step)", "not_authorized (condition)", "condition_failed (condition)", "first step rejected", "later step rejected",
            "ok", "ok, no change"),
        .. Row("step", "", "link to a node", "link to a network", "credential replaced"),
        .. Row("condition", "", "Leader term holds", "Leader term fails", "network is hidden", "member is hidden", "value is hidden"),
        .. from check in Words("Exists Absent Unchanged")
           from subject in Words("node network member value")
           from result in Words("holds fails")
           select ("condition", $"{check} {subject} {result}"),
        .. Row(
            "set_member", $"unknown_command {Fields} admin_required invalid_role network_not_found node_not_found cannot_change_owner network_full",
            "ok", "ok, no change"),
        .. Row("set_member_expiry", $"unknown_command {Fields} {Gate} expiry_invalid not_a_member", "ok", "ok, no change"),
        .. Row("set_node_expiry", "unknown_command invalid_argument admin_required expiry_invalid node_not_found", "ok", "ok, no change"),
        .. Row("set_node_ephemeral", "unknown_command invalid_argument not_authorized expiry_invalid node_not_found", "ok", "ok, no change"),
        .. Row("renew_node", "unknown_command invalid_argument not_authorized node_not_found", "ok, no change"),
        .. Row("create_join_key", $"ok unknown_command {Fields} {Gate} admin_required expiry_invalid too_many_tags tag_invalid too_many_join_keys"),
        .. Row("revoke_join_key", $"ok unknown_command {Fields} {Gate} join_key_not_found"),
        .. Row("join_with_key", $"ok unknown_command {Fields} not_authorized node_not_found join_token_invalid already_member network_full"),
        .. Row(
            "enrol_node", "ok unknown_command backbone not_authorized key_invalid signature_invalid key_in_use join_token_invalid network_full too_many_nodes",
            "ok, existing"),
        .. Row("lift_removal", "unknown_command backbone admin_required network_not_found", "ok", "ok, no change"),
        .. Row(
            "request_join",
            $"unknown_command {Fields} not_authorized node_not_found network_not_found not_approval_network already_member too_many_join_requests",
            "ok", "ok, no change"),
        .. Row("decide_join_request", $"ok unknown_command {Fields} {Gate} join_request_not_found network_full"),
        .. Row("withdraw_join_request", $"ok unknown_command {Fields} not_authorized join_request_not_found"),
        .. Row("rotate_signing_key", "ok unknown_command admin_required change_in_progress"),
        .. Row("any command", "too_many_memberships"),
        .. Row("reason", "kept invalid"),
        .. Row("event", "member.expiry_set node.expiry_set node.ephemeral_set join_key.created join_request.created signing_key.rotated request.recorded"),
        .. Row("event", "removal.lifted", "network.left (expired)", "node.deregistered (expired)", "invite.revoked (joined)"),
        .. Words("revoked used_up expired creator_left creator_demoted").Select(cause => ("event", $"join_key.removed ({cause})")),
        .. from cause in Words("approved declined withdrawn expired joined node_deregistered join_rule_changed network_deleted")
           select ("event", $"join_request.removed ({cause})"),
        .. Row("correct_cluster_time", "unknown_command invalid_argument admin_required", "ok", "ok, no change"),
        .. Row(
            "session",
            "invalid_argument request_id_reused request_settled request_from_future too_many_unsettled overloaded",
            "repeated success", "repeated rejection", "request_expired (behind)", "request_expired (floor time)",
            "stale_credential (Node)", "stale_credential (NetworkAdmin)", "stale_credential (proof)", "too_many_sessions (Admin)",
            "too_many_sessions (NetworkAdmin)", "too_many_sessions (Node)", "too_many_sessions (Key)",
            "pushed out, signed", "pushed out, unsigned", "gone by age", "current key", "current key, rotated", "repeated with a key",
            "request_id_reused (key)", "too_many_sessions (keys)", "overloaded (keys)", "key gone by age", "key crowded out", "key not renewed"),
        .. Row("entry", "unknown_command invalid_argument", "unreadable mutation"),
        .. Row("sweep", "some full"),
        .. Row("time", "", "went back"),
        .. Row(
            "event",
            "node.registered node.deregistered node.key_rotated identity.external_id_set task_exec.changed network.created "
            + "network.deleted network.renamed network.enterprise_changed network.join_rule_changed network.admin_token_changed "
            + "network.policy_changed network.expr_policy_set network.expr_policy_cleared rbac.preassignments_set network.joined "
            + "network.left member.kicked member.promoted member.demoted network.ownership_transferred member_tags.changed "
            + "invite.created invite.responded invite.expired value.set value.removed value.declared cluster.time_corrected",
            "network.owner_changed (succession)", "network.owner_changed (first_joiner)", "member.promoted (pre_assignment)",
            "member.demoted (pre_assignment)", "invite.revoked (revoked)", "invite.revoked (inviter_left)",
            "invite.revoked (inviter_kicked)", "invite.revoked (inviter_demoted)", "invite.revoked (node_deregistered)",
            "invite.revoked (join_rule_changed)", "invite.revoked (network_deleted)"),
    ];

    /// <summary>Pairs in the specification that cannot occur after the mutation is in the log.</summary>
    public static IReadOnlyList<(string Row, string Outcome, string Reason)> Impossible { get; } =
    [
        ("set_network_enterprise", "invalid_argument", "it names no node"),
        ("set_rbac_preassignments", "invalid_argument", "it names no node"),
        ("respond_invite", "node_not_found", "only the node itself may answer, and an actor that is not registered is stale_credential"),
        ("respond_invite", "already_member", "a member holds no invite (I4)"),
    ];

    private static IEnumerable<(string, string)> Row(string row, string outcomes, params string[] more) =>
        Words(outcomes).Concat(more).Select(outcome => (row, outcome));

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
