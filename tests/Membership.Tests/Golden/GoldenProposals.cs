using System.Collections.Immutable;
using System.Net;
using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

/// <summary>
/// Proposals of every kind, with every kind of actor, and with and without each optional field. To cover more, add a row. Never reuse the name of a
/// released row for another value.
/// </summary>
internal static class GoldenProposals
{
    public static IReadOnlyDictionary<string, Proposal> All { get; } = new Dictionary<string, Proposal>
    {
        ["register_node.by_key"] = Signed(Actor.ForKey(Key(7)), new RegisterNode(Key(7))),
        ["register_node.by_admin"] = By(Actor.Admin(), new RegisterNode(Key(8), "böb@corp")),
        ["register_node.key_invalid"] = By(Actor.Admin(3), new RegisterNode(default, null, Code.KeyInvalid)),
        ["deregister_node.by_node"] = Signed(Actor.ForNode(new(70_000), 3), new DeregisterNode(new(70_000)), settled: 41),
        ["deregister_node.by_admin"] = By(Actor.Admin(uint.MaxValue), new DeregisterNode(new(uint.MaxValue))),
        ["deregister_node.allow_return"] = By(Actor.Admin(), new DeregisterNode(new(70_000)) { AllowReturn = true }),
        ["rotate_node_key.ok"] = Signed(Actor.ForNode(new(1)), new RotateNodeKey(new(1), Key(9))),
        ["rotate_node_key.signature_invalid"] = By(Actor.Admin(), new RotateNodeKey(new(1), Key(9), Code.SignatureInvalid)),
        ["set_external_id.some"] = By(Actor.Admin(), new SetExternalId(new(1), "Éve@corp")),
        ["set_external_id.empty"] = By(Actor.Admin(), new SetExternalId(new(1), "")),
        ["set_task_exec.on"] = By(Actor.ForNode(new(1)), new SetTaskExec(new(1), true)),
        ["set_task_exec.off"] = By(Actor.ForNode(new(1)), new SetTaskExec(new(1), false)),
        ["create_network.least"] = By(Actor.Admin(), Permissive.Network(new(1), "ops")),
        ["create_network.without_creator"] = By(Actor.Admin(), new CreateNetwork { Name = "ops" }),
        ["create_network.most"] = By(Actor.Admin(), Managed),
        ["create_network.rules_without_grace"] = By(Actor.Admin(), Managed with { Rules = Rules with { Grace = null } }),
        ["create_network.rules_invalid"] = By(
            Actor.Admin(), new CreateNetwork { Creator = new(1), Name = "", JoinRule = 0, Verdict = Code.RulesInvalid, Enterprise = false }),
        ["delete_network.plain"] = By(Actor.ForNode(new(1)), new DeleteNetwork(new(65_535))),
        ["delete_network.with_node_id"] = By(Actor.ForNode(new(1)), new DeleteNetwork(new(1), new NodeId(1))),
        ["rename_network.by_network_admin"] = By(Actor.NetworkAdmin(new(1), 500), new RenameNetwork(new(1), "infra")),
        ["rename_network.by_network_owner"] = By(
            Actor.NetworkAdmin(new(65_535), ulong.MaxValue, Role.Owner), new RenameNetwork(new(65_535), "infra", new NodeId(2))),
        ["set_network_enterprise.on"] = By(Actor.Admin(), new SetNetworkEnterprise(new(1), true)),
        ["set_join_rule.open"] = By(Actor.ForNode(new(1)), new SetJoinRule(new(1), JoinRule.Open)),
        ["set_join_rule.token"] = By(Actor.ForNode(new(1)), new SetJoinRule(new(1), JoinRule.Token, Verifier(1), new NodeId(1))),
        ["set_join_rule.invite"] = By(Actor.ForNode(new(1)), new SetJoinRule(new(1), JoinRule.Invite)),
        ["set_network_admin_token.set"] = By(Actor.ForNode(new(1)), new SetNetworkAdminToken(new(1), Verifier(2))),
        ["set_network_admin_token.cleared"] = By(Actor.ForNode(new(1)), new SetNetworkAdminToken(new(1), null, new NodeId(1))),
        ["set_network_policy.all"] = By(
            Actor.ForNode(new(1)),
            new SetNetworkPolicy
            {
                Network = new(1), MaxMembers = 70_000, AllowedPorts = [443, 80], Description = "one räck", Node = new NodeId(1),
            }),
        ["set_network_policy.max_members"] = By(Actor.Admin(), new SetNetworkPolicy { Network = new(1), MaxMembers = 0 }),
        ["set_network_policy.no_ports"] = By(Actor.Admin(), new SetNetworkPolicy { Network = new(1), AllowedPorts = [] }),
        ["set_expr_policy.set"] = By(Actor.Admin(), new SetExprPolicy(new(1), ExprPolicy)),
        ["set_expr_policy.cleared"] = By(Actor.Admin(), new SetExprPolicy(new(1), default)),
        ["set_expr_policy.invalid"] = By(Actor.Admin(), new SetExprPolicy(new(1), default, Code.ExprPolicyInvalid, new NodeId(1))),
        ["set_rbac_preassignments.some"] = By(
            Actor.Admin(), new SetRbacPreassignments(new(1), [new("Bob@corp", Role.Admin), new("eve", Role.Member), new("x", Role.None)])),
        ["set_rbac_preassignments.none"] = By(Actor.Admin(), new SetRbacPreassignments(new(1), [])),
        ["join_network.plain"] = Signed(Actor.ForNode(new(1)), new JoinNetwork(new(1), new(1))),
        ["join_network.with_proof"] = By(Actor.Admin(), new JoinNetwork(new(1), new(1), new TokenProof(500, Verifier(1).Mac))),
        ["leave_network.plain"] = By(Actor.ForNode(new(1)), new LeaveNetwork(new(1), new(1))),
        ["kick_member.plain"] = By(Actor.ForNode(new(1)), new KickMember(new(1), new(2))),
        ["kick_member.with_node_id"] = By(Actor.ForNode(new(1)), new KickMember(new(1), new(2), new NodeId(1))),
        ["promote_member.plain"] = By(Actor.ForNode(new(1)), new PromoteMember(new(1), new(2))),
        ["demote_member.plain"] = By(Actor.ForNode(new(1)), new DemoteMember(new(1), new(2))),
        ["transfer_ownership.plain"] = By(Actor.ForNode(new(1)), new TransferOwnership(new(1), new(2))),
        ["transfer_ownership.to_registry"] = By(Actor.Admin(), new TransferOwnership(new(1), NodeId.Nobody) { ToRegistry = true }),
        ["set_member_tags.some"] = By(Actor.ForNode(new(1)), new SetMemberTags(new(1), new(2), ["web", "db"], new NodeId(1))),
        ["set_member_tags.none"] = By(Actor.ForNode(new(1)), new SetMemberTags(new(1), new(2), [])),
        ["invite_to_network.plain"] = By(Actor.ForNode(new(1)), new InviteToNetwork(new(1), new(1), new(2))),
        ["respond_invite.accept"] = Signed(Actor.ForNode(new(2)), new RespondInvite(new(2), new(1), true)),
        ["respond_invite.refuse"] = Signed(Actor.ForNode(new(2)), new RespondInvite(new(2), new(1), false)),
        ["revoke_invite.plain"] = By(Actor.ForNode(new(1)), new RevokeInvite(new(1), new(2))),
        ["correct_cluster_time.plain"] = By(Actor.Admin(), new CorrectClusterTime()),
        ["add_member_tags.some"] = By(Actor.ForNode(new(1)), new AddMemberTags(new(1), new(2), ["web", "db"], new NodeId(1))),
        ["remove_member_tags.by_current_key"] = By(Actor.ForNode(new(1), keyVersion: 0), new RemoveMemberTags(new(1), new(2), ["web"])),
        ["declare_value.least"] = By(Actor.Admin(), new DeclareValue(new("host"))),
        ["declare_value.most"] = By(
            Actor.Admin(),
            new DeclareValue(new("host") { Unique = true, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder, MaxBytes = 65_536, Quiet = true })),
        ["set_value.text_of_cluster"] = By(Actor.Admin(), new SetValue(Scope.Cluster, "motd", "one räck")),
        ["set_value.json_of_network"] = By(Actor.Admin(), new SetValue(new NetworkId(300), "motd", ValueContent.FromJson("{\"a\":[1]}"))),
        ["set_value.bytes_of_member"] = By(Actor.Admin(), new SetValue(Scope.Of(new(300), new(70_000)), "dns/host:v4", ValueContent.FromBytes([0, 255]))),
        ["set_value.invalid"] = By(Actor.Admin(), new SetValue(new NodeId(1), "motd", ValueContent.FromJson("{")) { Verdict = Code.ValueInvalid }),
        ["remove_value.with_key"] = Signed(Actor.ForNode(new(1)), new RemoveValue(new NodeId(1), "motd")) with { RequestId = RequestId.ForKey("räck-1") },
        ["kick_member.with_reason"] = By(Actor.Admin(), new KickMember(new(1), new(2)) { AuditReason = "lost räck" }),
        ["kick_member.with_person"] = By(Actor.Admin(), new KickMember(new(1), new(2)) { OnBehalfOf = "zoë" }),
        ["register_node.require_new"] = By(Actor.Admin(), new RegisterNode(new(new byte[PublicKey.Length])) { RequireNew = true }),
        ["set_join_rule.approval"] = By(Actor.Admin(), new SetJoinRule(new(1), JoinRule.Approval)),
        ["set_member.plain"] = By(Actor.Admin(), new SetMember(new(300), new(70_000), Role.Admin)),
        ["set_member_expiry.span"] = By(Actor.ForNode(new(1)), new SetMemberExpiry(new(1), new(2), TimeSpan.FromDays(1), new NodeId(1))),
        ["set_member_expiry.never"] = By(Actor.Admin(), new SetMemberExpiry(new(1), new(2), Expiry.Never)),
        ["set_node_expiry.date"] = By(Actor.Admin(), new SetNodeExpiry(new(2), DateTimeOffset.FromUnixTimeSeconds(1_763_903_600))),
        ["set_node_ephemeral.plain"] = By(Actor.ForNode(new(2)), new SetNodeEphemeral(new(2), 300)),
        ["renew_node.plain"] = Signed(Actor.ForNode(new(2)), new RenewNode(new(2))),
        ["create_join_key.least"] = By(Actor.Admin(), Permissive.JoinKey(new(1), 7, Verifier(4))),
        ["create_join_key.most"] = By(Actor.ForNode(new(1)), FullKey with { Node = new NodeId(1) }),
        ["create_join_key.enrols"] = By(Actor.Admin(), FullKey with { Enrols = true, NodeLifetimeS = 300 }),
        ["create_join_key.requires_approval"] = By(Actor.Admin(), FullKey with { Enrols = true, RequiresApproval = true }),
        ["enrol_node.by_key"] = Signed(Actor.ForKey(Key(7)), new EnrolNode(Key(7), new(1), 7, Verifier(4).Mac, Code.SignatureInvalid)),
        ["set_peer_rules.some"] = By(Actor.Admin(), new SetPeerRules(new(300), new(new TagPair("web", "db"), new TagPair("hub", TagPair.Any)), new(2))),
        ["set_peer_rules.none"] = By(Actor.Admin(), new SetPeerRules(new(300), PeerRules.Nobody)),
        ["set_member_suspended.on"] = By(Actor.Admin(), new SetMemberSuspended(new(300), new(70_000), true, new(2))),
        ["set_node_suspended.off"] = By(Actor.Admin(), new SetNodeSuspended(new(70_000), false)),
        ["allocate_value.of_member"] = By(Actor.Admin(), new AllocateValue(Scope.Of(new(300), new(70_000)), "address", 1, uint.MaxValue)),
        ["create_join_key.external_id"] = By(Actor.Admin(), FullKey with { Enrols = true, ExternalId = "böb@corp" }),
        ["enrol_node.host_name"] = By(Actor.Admin(), new EnrolNode(Key(7), new(1), 7, Verifier(4).Mac) { HostName = "Böb's Laptop" }),
        ["set_address_range.ipv4"] = By(Actor.Admin(), new SetAddressRange(IPNetwork.Parse("10.8.0.0/16"))),
        ["set_address_range.ipv6"] = By(Actor.Admin(), new SetAddressRange(IPNetwork.Parse("fd00:0:0:a::/64"), "overlay")),
        ["set_address_range.none"] = By(Actor.Admin(), new SetAddressRange(null)),
        ["approve_member.plain"] = By(Actor.Admin(), new ApproveMember(new(300), new(70_000))),
        ["approve_member.with_node_id"] = Signed(Actor.ForNode(new(2)), new ApproveMember(new(300), new(70_000), new(2))),
        ["rename_member.plain"] = By(Actor.Admin(), new RenameMember(new(300), new(70_000), "laptop-2")),
        ["rename_member.with_node_id"] = Signed(Actor.ForNode(new(2)), new RenameMember(new(300), new(70_000), "laptop-2", new(2))),
        ["claim_host_name.plain"] = By(Actor.ForNode(new(70_000)), new ClaimHostName(new(70_000), "Böb's Laptop")),
        ["finish_enrolment.plain"] = By(Actor.Admin(), new FinishEnrolment(new(300), new(70_000), 2_000_000_000)),
        ["serve_machines.chosen"] = By(
            Actor.Admin(), new ServeMachines(new("address.number", IPNetwork.Parse("100.64.0.0/10"), IsChosen: true, HasSteps: false))),
        ["serve_machines.undecided"] = By(Actor.Admin(), new ServeMachines(new("overlay", Range: null, IsChosen: false, HasSteps: true))),
        ["lift_removal.plain"] = By(Actor.Admin(), new LiftRemoval(new(300), Key(7))),
        ["revoke_join_key.plain"] = By(Actor.Admin(), new RevokeJoinKey(new(1), 7)),
        ["join_with_key.plain"] = Signed(Actor.ForNode(new(2)), new JoinWithKey(new(2), new(1), 7, Verifier(4).Mac)),
        ["request_join.plain"] = Signed(Actor.ForNode(new(2)), new RequestJoin(new(2), new(1))),
        ["decide_join_request.plain"] = By(Actor.ForNode(new(1)), new DecideJoinRequest(new(1), new(2), true, new NodeId(1))),
        ["withdraw_join_request.plain"] = By(Actor.Admin(), new WithdrawJoinRequest(new(2), new(1))),
        ["rotate_signing_key.plain"] = By(Actor.Admin(), new RotateSigningKey(true)),
        ["run_transaction.empty"] = By(Actor.Admin(), new RunTransaction([])),
        ["run_transaction.most"] = By(Actor.Admin(), Linked),
    };

    private static RuleSet Rules => new(
        Links: 300,
        Cycle: new("1h30m", 5_400_000_000_000),
        Prune: 3,
        Fill: 2,
        PruneBy.Activity,
        FillHow.Random,
        Grace: new("0", 0));

    /// <summary>A network with all properties that a creation can set.</summary>
    public static CreateNetwork Managed => new()
    {
        Creator = new(70_000),
        Name = "ops-2",
        JoinRule = JoinRule.Token,
        JoinToken = Verifier(1),
        AdminToken = Verifier(2),
        Enterprise = true,
        Rules = Rules,
        ExprPolicy = ExprPolicy,
    };

    /// <summary>A join key of network 1 with all properties.</summary>
    public static CreateJoinKey FullKey => new(new(1), 2_000_000_000, Verifier(4))
    {
        Label = "one räck",
        Expiry = TimeSpan.FromHours(1),
        Uses = 5,
        Tags = ["web", "db"],
        MemberLifetimeS = 86_400,
    };

    private static RunTransaction Linked => new(
    [
        new RegisterNode(Key(7)),
        Managed with { Creator = TransactionStep.NodeOf(0) },
        new(new JoinNetwork(new(1), TransactionStep.NewNetwork, new(TokenProof.OfEarlierStep, Verifier(1).Mac))) { NetworkFrom = 1 },
    ])
    {
        Conditions =
        [
            Condition.Exists(new NodeId(1)), Condition.Absent(Scope.Cluster, "motd"), Condition.UnchangedSince(70_000, Scope.Of(new(300), new(2))),
            Condition.LeaderTerm(7),
        ],
    };

    private static Proposal By(Actor actor, Mutation mutation) => new(Id, Content, actor, mutation);

    private static Proposal Signed(Actor actor, Mutation mutation, ulong? settled = null) =>
        By(actor, mutation) with { IssuedAt = 1_763_900_000, Settled = settled };
}
