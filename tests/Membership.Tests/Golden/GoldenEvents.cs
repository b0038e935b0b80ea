using System.Collections.Immutable;
using System.Net;
using Membership.Events;

namespace Membership.Tests.Golden;

/// <summary>Events of every kind. To cover more, add a row. Never change a released row.</summary>
internal static class GoldenEvents
{
    private static readonly NetworkId Net = new(300);
    private static readonly NodeId Alice = new(1);
    private static readonly NodeId Bob = new(70_000);

    private static readonly NetworkPolicy Policy = new(7, [443, 80], "one räck");

    public static IReadOnlyDictionary<string, Event> All { get; } = new Dictionary<string, Event>
    {
        ["node.registered"] = new NodeRegistered(Alice),
        ["node.deregistered"] = new NodeDeregistered(Alice),
        ["node.key_rotated"] = new NodeKeyRotated(Alice, 2),
        ["identity.external_id_set"] = new ExternalIdSet(Alice, "Éve@corp"),
        ["task_exec.changed"] = new TaskExecChanged(Alice, false, true),
        ["network.created"] = new NetworkCreated(Net, "ops", JoinRule.Invite, Alice, true, false),
        ["network.deleted"] = new NetworkDeleted(Net, "ops", 10_000, true),
        ["network.renamed"] = new NetworkRenamed(Net, "ops", "infra"),
        ["network.enterprise_changed"] = new NetworkEnterpriseChanged(Net, true, 0),
        ["network.join_rule_changed"] = new NetworkJoinRuleChanged(Net, JoinRule.Open, JoinRule.Token, true),
        ["network.admin_token_changed"] = new NetworkAdminTokenChanged(Net),
        ["network.policy_changed"] = new NetworkPolicyChanged(Net, NetworkPolicy.None, Policy),
        ["network.policy_changed.description"] = new NetworkPolicyChanged(Net, Policy, Policy with { Description = "" }),
        ["network.expr_policy_set"] = new ExprPolicySet(Net, 65_536),
        ["network.expr_policy_cleared"] = new ExprPolicyCleared(Net),
        ["rbac.preassignments_set"] = new PreAssignmentsSet(Net, 10_000),
        ["network.joined"] = new NetworkJoined(Bob, Net, Role.Member),
        ["network.left"] = new NetworkLeft(Bob, Net),
        ["network.owner_changed"] = new OwnerChanged(Net, Alice, Bob, OwnerChangeCause.Succession),
        ["network.owner_changed.first"] = new OwnerChanged(Net, NodeId.Nobody, Bob, OwnerChangeCause.FirstJoiner),
        ["network.ownership_transferred"] = new OwnershipTransferred(Net, Alice, Bob, Role.Admin),
        ["network.ownership_transferred.to_registry"] = new OwnershipTransferred(Net, Alice, NodeId.Nobody, Role.None),
        ["cluster.held_records_changed"] = new HeldRecordsChanged(),
        ["member.kicked"] = new MemberKicked(Bob, Net, Role.Admin),
        ["member.promoted"] = new MemberPromoted(Net, Bob, Role.Member),
        ["member.promoted.pre_assignment"] = new MemberPromoted(Net, Bob, Role.Member, RoleChangeCause.PreAssignment),
        ["member.demoted"] = new MemberDemoted(Net, Bob, Role.Admin),
        ["member_tags.changed"] = new MemberTagsChanged(Net, Bob, ["web", "db"]),
        ["member_tags.changed.none"] = new MemberTagsChanged(Net, Bob, []),
        ["invite.created"] = new InviteCreated(Net, Alice, Bob),
        ["invite.responded"] = new InviteResponded(Bob, Net, true),
        ["invite.revoked"] = new InviteRevoked(Net, Bob, InviteRevokeCause.InviterDemoted),
        ["invite.expired"] = new InviteExpired(Net, Bob),
        ["invite.revoked.joined"] = new InviteRevoked(Net, Bob, InviteRevokeCause.Joined),
        ["network.joined.by_key"] = new NetworkJoined(Bob, Net, Role.Member) { KeyId = 2_000_000_000 },
        ["network.left.expired"] = new NetworkLeft(Bob, Net) { Cause = DepartureCause.Expired },
        ["node.deregistered.expired"] = new NodeDeregistered(Bob) { Cause = DepartureCause.Expired },
        ["member.expiry_set"] = new MemberExpirySet(Net, Bob, 1_763_903_600),
        ["node.expiry_set"] = new NodeExpirySet(Bob, 0),
        ["request.recorded"] = new RequestRecorded("renew_node", Scope.Of(new(300), Bob)),
        ["node.ephemeral_set"] = new NodeEphemeralSet(Bob, 300),
        ["join_key.created"] = new JoinKeyCreated(Net, 2_000_000_000, "one räck", 1_763_903_600, 5, ["web", "db"], 86_400),
        ["join_key.created.enrols"] = new JoinKeyCreated(Net, 7, "", 0, 0, [], 0) { Enrols = true, NodeLifetimeS = 300 },
        ["join_key.created.requires_approval"] = new JoinKeyCreated(Net, 7, "", 0, 0, [], 0) { Enrols = true, RequiresApproval = true },
        ["join_key.removed"] = new JoinKeyRemoved(Net, 7, JoinKeyCause.UsedUp),
        ["removal.lifted"] = new RemovalLifted(Net, GoldenValues.Key(7)),
        ["network.peer_rules_changed"] = new PeerRulesChanged(Net, new(new TagPair("web", "db"), new TagPair("hub", TagPair.Any))),
        ["member.suspension_set"] = new MemberSuspensionSet(Net, Bob, true),
        ["member.suspension_set.awaits_approval"] = new MemberSuspensionSet(Net, Bob, true) { AwaitsApproval = true },
        ["node.suspension_set"] = new NodeSuspensionSet(Bob, false),
        ["network.left.old_tags"] = new NetworkLeft(Bob, Net) { Cause = DepartureCause.Expired, OldTags = ["web"] },
        ["member.kicked.old_tags"] = new MemberKicked(Bob, Net, Role.Member) { OldTags = [] },
        ["member_tags.changed.old_tags"] = new MemberTagsChanged(Net, Bob, ["db"]) { OldTags = ["web"] },
        ["address_range.set"] = new AddressRangeSet(IPNetwork.Parse("10.8.0.0/16"), "address.number"),
        ["address_range.set.ipv6"] = new AddressRangeSet(IPNetwork.Parse("fd00:0:0:a::/64"), "overlay"),
        ["address_range.set.none"] = new AddressRangeSet(null, "address.number"),
        ["member.renamed"] = new MemberRenamed(Net, Bob, "laptop-2"),
        ["enrolment.finished"] = new EnrolmentFinished(Net, Bob),
        ["join_request.created"] = new JoinRequestCreated(Net, Bob),
        ["join_request.removed"] = new JoinRequestRemoved(Net, Bob, JoinRequestCause.Declined),
        ["signing_key.rotated"] = new SigningKeyRotated(1, true),
        ["cluster.time_corrected"] = new ClusterTimeCorrected(1_763_907_200_123, 1_763_900_000_123),
        ["value.set.cluster"] = new ValueSet(Scope.Cluster, "motd"),
        ["value.set.member"] = new ValueSet(Scope.Of(Net, Bob), "dns/host:v4"),
        ["value.removed.network"] = new ValueRemoved(Net, "motd"),
        ["value.removed.node"] = new ValueRemoved(Bob, "motd"),
        ["value.declared"] = new ValueDeclared(
            new("host") { Unique = true, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder, MaxBytes = 65_536, Quiet = false }),
    };
}
