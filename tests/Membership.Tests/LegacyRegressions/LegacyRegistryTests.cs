using System.Buffers;
using System.Collections.Immutable;
using Membership.Events;
using Membership.State;
using Membership.Tests.Scenarios;
using Xunit;

namespace Membership.Tests.LegacyRegressions;

/// <summary>
/// Faults of an earlier registry that this state machine must not repeat: the rows of reference/pilot.md.
/// </summary>
public sealed class LegacyRegistryTests
{
    // Fault: changes were lost by a crash within 5 s, and standbys lost rules and expr_policy. The tests of the replica verify that a majority of the
    // replicas stores a change before the client receives the answer.
    [Fact]
    public void A_snapshot_keeps_every_kind_of_change() => Tell("""
        node alice bob carol
        ----
        alice is #1
        bob is #2
        carol is #3

        as admin: create_network ops creator=alice enterprise rules="links=3 cycle=24h" expr_policy='{"version":1}'
        as admin: join_network bob #1
        as admin: join_network carol #1
        as admin: kick_member #1 carol
        as admin: promote_member #1 bob
        as admin: transfer_ownership #1 bob
        as admin: set_member_tags #1 alice web
        as admin: rename_network #1 infra
        as admin: set_network_policy #1 max_members=5
        as admin: set_join_rule #1 invite
        as admin: invite_to_network #1 carol inviter=bob
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=true
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok role=member
          network.joined node_id=carol network_id=ops role=member
        ok
          member.kicked target_node_id=carol network_id=ops role=member
        ok role=admin
          member.promoted target_node_id=bob network_id=ops old_role=member new_role=admin
        ok old_owner=alice
          network.ownership_transferred network_id=ops old_owner=alice new_owner=bob new_owner_old_role=admin
        ok
          member_tags.changed network_id=ops target_node_id=alice tags=[web]
        ok
          network.renamed network_id=ops old_name=ops new_name=infra
        ok
          network.policy_changed network_id=ops old_max_members=0 new_max_members=5
        ok
          network.join_rule_changed network_id=ops old_rule=open new_rule=invite token_changed=false
        ok
          invite.created network_id=ops inviter_id=bob target_node_id=carol

        snapshot
        ----
        restored: equal bytes, equal digest

        show ops
        ----
        network #1 name=infra rule=invite created=0s enterprise
          policy max_members=5 ports=[] description=""
          rules links=3 cycle=24h prune=0 fill=0
          expr_policy {"version":1}
          admin alice joined=0s tags=web
          owner bob joined=0s
          invited carol by=bob created=0s
        """);

    // Fault: the role check trusted an unsigned node_id.
    [Fact]
    public void A_claimed_node_id_gives_no_rights() => Tell("""
        node alice eve
        ----
        alice is #1
        eve is #2

        as admin: create_network ops creator=alice
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=false managed=false

        as eve: delete_network ops node_id=alice
        as eve: join_network eve ops
        as eve: delete_network ops node_id=alice
        ----
        rejected: not_a_member (the actor)
        ok role=member
          network.joined node_id=eve network_id=ops role=member
        rejected: role_required
        """);

    // Fault: signatures had no time.
    [Fact]
    public void Replaying_a_captured_request_changes_nothing() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice
        as admin: set_network_enterprise #1 on
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=false managed=false
        ok
          network.enterprise_changed network_id=ops enterprise=true members=1

        as alice id=phone:1 issued=0s: set_member_tags ops alice web
        as alice id=phone:2 issued=0s: set_member_tags ops alice
        as alice id=phone:1 issued=0s: set_member_tags ops alice web
        ----
        ok
          member_tags.changed network_id=ops target_node_id=alice tags=[web]
        ok
          member_tags.changed network_id=ops target_node_id=alice tags=[]
        ok (stored at revision 4)

        pass 1h
        ----
        the leader's clock is 1h

        as alice id=phone:1 issued=0s: set_member_tags ops alice web
        ----
        rejected: request_expired
        """);

    // Fault: admin and join tokens were stored in clear text. The state machine receives only verifiers and proofs, and never reveals them.
    [Fact]
    public void Events_and_texts_never_contain_verifiers_or_proofs()
    {
        var verifier = new ScenarioTokens().Verifier("sesame");
        Mutation[] withSecrets =
        [
            new CreateNetwork { Creator = new(1), Name = "a", JoinRule = JoinRule.Token, JoinToken = verifier, AdminToken = verifier, Enterprise = false },
            new SetJoinRule(new(1), JoinRule.Token, verifier),
            new SetNetworkAdminToken(new(1), verifier),
            new JoinNetwork(new(2), new(1), new TokenProof(4, verifier.Mac)),
        ];
        var state = new LocalState().State;
        Event[] events =
        [
            .. Play(ref state, [new RegisterNode(new(new byte[32])), new RegisterNode(new([1, .. new byte[31]]))]),
            .. Play(ref state, withSecrets),
        ];

        Assert.Equal(6, events.Length);
        var hex = Convert.ToHexString(verifier.Mac.Bytes);
        Assert.All(withSecrets, mutation => Assert.DoesNotContain(hex, mutation.ToString(), StringComparison.OrdinalIgnoreCase));
        foreach (var (_, record) in state.Tables.Audit)
            Assert.True(record.Encoded.Span.IndexOf(verifier.Mac.Bytes) < 0, "an audit record holds a verifier");
    }

    // Fault: an owner could leave without a successor, and pre-assigned roles could create owners.
    [Fact]
    public void A_network_always_has_one_owner() => Tell("""
        node alice bob carol
        ----
        alice is #1
        bob is #2
        carol is #3

        as admin: create_network ops creator=alice enterprise
        as admin: set_rbac_preassignments #1 bob@corp:owner
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        rejected: invalid_role

        as alice: leave_network alice ops
        as bob: join_network bob ops
        as carol: join_network carol ops
        as admin: set_network_enterprise ops off
        as admin: set_network_enterprise ops on
        as alice: deregister_node alice
        ----
        rejected: cannot_leave
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok role=member
          network.joined node_id=carol network_id=ops role=member
        ok
          network.enterprise_changed network_id=ops enterprise=false members=3
        ok
          network.enterprise_changed network_id=ops enterprise=true members=3
        ok node_id=alice existing=true
          node.deregistered node_id=alice networks=2
          network.left node_id=alice network_id=ops
          network.owner_changed network_id=ops old_owner=alice new_owner=#0 cause=succession

        as admin: deregister_node bob
        as admin: deregister_node carol
        ----
        ok node_id=bob existing=true
          node.deregistered node_id=bob networks=2
          network.left node_id=bob network_id=ops
        ok node_id=carol existing=true
          node.deregistered node_id=carol networks=2
          network.left node_id=carol network_id=ops

        node dave
        ----
        dave is #4

        as dave: join_network dave ops
        ----
        ok role=member
          network.joined node_id=dave network_id=ops role=member

        show ops
        ----
        network #1 name=ops rule=open created=0s enterprise
          owned by the registry
          member dave joined=0s
        """);

    // Fault: unknown join rules and empty join tokens were accepted.
    [Fact]
    public void Unknown_join_rules_and_empty_tokens_are_rejected() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice rule=secret
        as admin: create_network ops creator=alice rule=token token=""
        ----
        rejected: join_rule_invalid
        rejected: token_required
        """);

    // Fault: tags remained after the end of a membership.
    [Fact]
    public void Tags_end_with_the_membership() => Tell("""
        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: create_network ops creator=alice enterprise
        as admin: join_network bob #1
        as admin: set_member_tags #1 bob web
        as admin: kick_member #1 bob
        as admin: join_network bob #1
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok
          member_tags.changed network_id=ops target_node_id=bob tags=[web]
        ok
          member.kicked target_node_id=bob network_id=ops role=member
        ok role=member
          network.joined node_id=bob network_id=ops role=member

        show ops
        ----
        network #1 name=ops rule=open created=0s enterprise
          owner alice joined=0s
          member bob joined=0s
        """);

    // Fault: expired invites prevented new ones and counted towards the limit of the inbox.
    [Fact]
    public void An_expired_invite_does_not_block_a_new_one() => Tell("""
        reset InboxMax=1 HoldGapMinMs=9999999999
        ----
        ok

        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: create_network ops creator=alice enterprise rule=invite
        as admin: create_network lab creator=alice enterprise rule=invite
        as admin: invite_to_network #1 bob inviter=alice
        as admin: invite_to_network #2 bob inviter=alice
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=invite creator_node_id=alice enterprise=true managed=false
        ok network_id=#2
          network.created network_id=lab name=lab join_rule=invite creator_node_id=alice enterprise=true managed=false
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=bob
        rejected: inbox_full

        advance 30d1ms
        ----
        the leader's clock is 30d1ms

        as admin: invite_to_network lab bob inviter=alice
        ----
        sweep
          invite.expired network_id=ops target_node_id=bob
        ok
          invite.created network_id=lab inviter_id=alice target_node_id=bob
        """);

    // Fault: the invites of a demoted inviter remained.
    [Fact]
    public void A_demotion_removes_the_inviters_invites() => Tell("""
        node alice bob carol
        ----
        alice is #1
        bob is #2
        carol is #3

        as admin: create_network ops creator=alice enterprise
        as admin: join_network bob #1
        as admin: promote_member #1 bob
        as admin: set_join_rule #1 invite
        as bob: invite_to_network #1 carol
        as alice: demote_member #1 bob
        as carol: respond_invite carol #1 accept
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok role=admin
          member.promoted target_node_id=bob network_id=ops old_role=member new_role=admin
        ok
          network.join_rule_changed network_id=ops old_rule=open new_rule=invite token_changed=false
        ok
          invite.created network_id=ops inviter_id=bob target_node_id=carol
        ok role=member
          member.demoted target_node_id=bob network_id=ops old_role=admin new_role=member
          invite.revoked network_id=ops target_node_id=carol cause=inviter_demoted
        rejected: invite_not_found
        """);

    // Fault: pre-assigned roles were ignored for accepted invites and for new external ids, and remained after the deletion of their network.
    [Fact]
    public void Pre_assigned_roles_apply_to_invites_and_new_external_ids() => Tell("""
        reset MaxNetworkId=1
        ----
        ok

        node alice bob carol
        ----
        alice is #1
        bob is #2
        carol is #3

        as admin: create_network ops creator=alice enterprise rule=invite
        as admin: set_rbac_preassignments #1 bob:admin carol:admin
        as admin: set_external_id bob bob
        as alice: invite_to_network #1 bob
        as bob: respond_invite bob #1 accept
        as alice: invite_to_network #1 carol
        as carol: respond_invite carol #1 accept
        as admin: set_external_id carol carol
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=invite creator_node_id=alice enterprise=true managed=false
        ok count=2
          rbac.preassignments_set network_id=ops count=2
        ok node_id=bob
          identity.external_id_set node_id=bob external_id=bob
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=bob
        ok role=admin
          invite.responded node_id=bob network_id=ops accepted=true
          network.joined node_id=bob network_id=ops role=admin
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=carol
        ok role=member
          invite.responded node_id=carol network_id=ops accepted=true
          network.joined node_id=carol network_id=ops role=member
        ok node_id=carol
          identity.external_id_set node_id=carol external_id=carol
          member.promoted target_node_id=carol network_id=ops old_role=member new_role=admin cause=pre_assignment

        as alice: delete_network ops
        as admin: create_network lab creator=alice enterprise
        as bob: join_network bob #1
        ----
        ok
          network.deleted network_id=lab name=ops members=3 enterprise=true
        ok network_id=#1
          network.created network_id=lab name=lab join_rule=open creator_node_id=alice enterprise=true managed=false
        ok role=member
          network.joined node_id=bob network_id=lab role=member
        """);

    // Fault: without the enterprise flag, an invite network could never be joined again.
    [Fact]
    public void An_invite_network_keeps_the_enterprise_flag() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice enterprise rule=invite
        as admin: set_network_enterprise #1 off
        as alice: set_join_rule #1 open
        as admin: set_network_enterprise #1 off
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=invite creator_node_id=alice enterprise=true managed=false
        rejected: cannot_disable
        ok
          network.join_rule_changed network_id=ops old_rule=invite new_rule=open token_changed=false
        ok
          network.enterprise_changed network_id=ops enterprise=false members=1
        """);

    // Fault: without the enterprise flag, the policy was hidden but still enforced.
    [Fact]
    public void The_policy_is_enforced_without_the_enterprise_flag() => Tell("""
        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: create_network ops creator=alice enterprise
        as admin: set_network_policy #1 max_members=1
        as admin: set_network_enterprise #1 off
        as bob: join_network bob #1
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok
          network.policy_changed network_id=ops old_max_members=0 new_max_members=1
        ok
          network.enterprise_changed network_id=ops enterprise=false members=1
        rejected: network_full

        show ops
        ----
        network #1 name=ops rule=open created=0s
          policy max_members=1 ports=[] description=""
          owner alice joined=0s
        """);

    // Fault: some mutations reported network 0 as not found, and others even changed it.
    [Fact]
    public void Every_mutation_rejects_the_backbone() => Tell("""
        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: promote_member backbone bob
        as admin: demote_member backbone bob
        as admin: transfer_ownership backbone bob
        as admin: set_member_tags backbone bob web
        as admin: invite_to_network backbone bob inviter=alice
        as bob: respond_invite bob backbone accept
        as admin: revoke_invite backbone bob
        as bob: join_network bob backbone
        as bob: leave_network bob backbone
        as admin: kick_member backbone bob
        as admin: delete_network backbone
        as admin: rename_network backbone spine
        as admin: set_network_enterprise backbone on
        as admin: set_join_rule backbone open
        as admin: set_network_admin_token backbone token=hush
        as admin: set_network_policy backbone max_members=1
        as admin: set_expr_policy backbone
        as admin: set_rbac_preassignments backbone
        ----
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        rejected: backbone
        """);

    // Fault: respond_invite revealed to strangers whether a network exists.
    [Fact]
    public void Respond_invite_does_not_reveal_networks() => Tell("""
        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: create_network ops creator=alice enterprise rule=invite
        as bob: respond_invite bob #1 accept
        as bob: respond_invite bob #2 accept
        as admin: invite_to_network #1 bob inviter=alice
        as admin: respond_invite bob #1 accept
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=invite creator_node_id=alice enterprise=true managed=false
        rejected: invite_not_found
        rejected: invite_not_found
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=bob
        rejected: not_authorized
        """);

    // Fault: a network token alone could not invite. Together with a signature, it skipped the check of the membership.
    [Fact]
    public void A_network_token_is_sufficient_to_invite() => Tell("""
        node alice bob eve
        ----
        alice is #1
        bob is #2
        eve is #3

        as admin: create_network ops creator=alice enterprise rule=invite admin_token=hush
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=invite creator_node_id=alice enterprise=true managed=false

        as network_admin ops: invite_to_network ops bob inviter=alice
        as eve: invite_to_network ops eve inviter=alice
        as eve: invite_to_network ops alice inviter=eve
        ----
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=bob
        rejected: not_authorized
        rejected: not_a_member (the actor)
        """);

    // Fault: tags could have duplicates, and removed tags became null.
    [Fact]
    public void Tags_are_unique_and_never_null() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice
        as alice: set_member_tags #1 alice web db web
        as alice: set_member_tags #1 alice
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=false managed=false
        ok
          member_tags.changed network_id=ops target_node_id=alice tags=[web,db]
        ok
          member_tags.changed network_id=ops target_node_id=alice tags=[]
        """);

    // Fault: a member that joined a full network again received network_full, so a retry looked like a failure.
    [Fact]
    public void Joining_a_full_network_again_returns_already_member() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice enterprise
        as admin: set_network_policy #1 max_members=1
        as alice: join_network alice #1
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok
          network.policy_changed network_id=ops old_max_members=0 new_max_members=1
        rejected: already_member
        """);

    // Fault: after 65535 creations no network id was left.
    [Fact]
    public void Freed_network_ids_are_reused_in_order() => Tell("""
        reset MaxNetworkId=2
        ----
        ok

        node alice
        ----
        alice is #1

        as admin: create_network a creator=alice
        as admin: create_network b creator=alice
        as admin: delete_network #2
        as admin: delete_network #1
        ----
        ok network_id=#1
          network.created network_id=a name=a join_rule=open creator_node_id=alice enterprise=false managed=false
        ok network_id=#2
          network.created network_id=b name=b join_rule=open creator_node_id=alice enterprise=false managed=false
        ok
          network.deleted network_id=b name=b members=1 enterprise=false
        ok
          network.deleted network_id=a name=a members=1 enterprise=false

        as admin: create_network c creator=alice
        as admin: create_network d creator=alice
        as admin: create_network e creator=alice
        ----
        ok network_id=#2
          network.created network_id=c name=c join_rule=open creator_node_id=alice enterprise=false managed=false
        ok network_id=#1
          network.created network_id=d name=d join_rule=open creator_node_id=alice enterprise=false managed=false
        rejected: id_space_exhausted
        """);

    // Fault: lists had a random order.
    [Fact]
    public void Lists_are_ordered_by_id()
    {
        var state = new LocalState().State;
        Play(ref state, [.. Enumerable.Range(0, 40).Select(i => new RegisterNode(new([(byte)(200 - i), .. new byte[31]])))]);
        Play(ref state, [.. Enumerable.Range(1, 40).Select(i => Permissive.Network(new((uint)i), $"n{40 - i}"))]);

        var (networks, nodes) = (new List<int>(), new List<int>());
        foreach (var (id, _) in state.Tables.Networks) networks.Add(id.Value);
        foreach (var (id, _) in state.Tables.Nodes) nodes.Add((int)id.Value);
        Assert.Equal(Enumerable.Range(1, 40), networks);
        Assert.Equal(Enumerable.Range(1, 40), nodes);
    }

    // Fault: a network's admin token was accepted for the commands of the owner.
    [Fact]
    public void A_network_token_has_the_role_of_an_admin() => Tell("""
        node alice
        ----
        alice is #1

        as admin: create_network ops creator=alice admin_token=hush
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=false managed=false

        as network_admin ops: delete_network ops
        as network_admin ops as_owner: delete_network ops
        ----
        rejected: role_required
        ok
          network.deleted network_id=ops name=ops members=1 enterprise=false
        """);

    // Fault: an admin could kick an admin, or was rejected because of the node_id in its own request.
    [Fact]
    public void An_admin_cannot_kick_an_admin() => Tell("""
        node alice bob carol
        ----
        alice is #1
        bob is #2
        carol is #3

        as admin: create_network ops creator=alice enterprise
        as admin: join_network bob #1
        as admin: join_network carol #1
        as admin: promote_member #1 bob
        as admin: promote_member #1 carol
        as bob: kick_member #1 carol
        as bob: kick_member #1 carol node_id=bob
        as bob: kick_member #1 carol node_id=alice
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok role=member
          network.joined node_id=carol network_id=ops role=member
        ok role=admin
          member.promoted target_node_id=bob network_id=ops old_role=member new_role=admin
        ok role=admin
          member.promoted target_node_id=carol network_id=ops old_role=member new_role=admin
        rejected: cannot_kick_admin
        rejected: cannot_kick_admin
        rejected: not_authorized
        """);

    // Fault: the key of a deregistered node got its old id again, and with it everything that still referred to that id.
    [Fact]
    public void The_key_of_a_deregistered_node_gets_a_new_id() => Tell("""
        node alice
        ----
        alice is #1

        as alice: deregister_node alice
        ----
        ok node_id=alice existing=true
          node.deregistered node_id=alice networks=1

        as key alice: register_node alice
        ----
        ok node_id=alice existing=false
          node.registered node_id=alice

        show node alice
        ----
        node #2 key=alice version=1 registered=0s
        """);

    // Fault: nodes without a key existed. Here a registration without a key cannot be decoded.
    [Fact]
    public void A_node_needs_a_key() => Tell("""
        bytes 93010091c4339701c41000000000000000010000000000000001c0c0c410000000000000000000000000000000009501000000c093c400c000
        ----
        rejected: invalid_argument

        show counters
        ----
        revision=1 time=none founded=none last_node=#0 last_network=#0 session_floor=none
          session_time=none time_floor=none
        """);

    // Fault: the answers of join and accept lacked most fields.
    [Fact]
    public void Join_and_accept_return_the_role() => Tell("""
        node alice bob
        ----
        alice is #1
        bob is #2

        as admin: create_network ops creator=alice enterprise
        as bob: join_network bob #1
        as bob: leave_network bob #1
        as alice: set_join_rule #1 invite
        as alice: invite_to_network #1 bob
        as bob: respond_invite bob #1 accept
        ----
        ok network_id=#1
          network.created network_id=ops name=ops join_rule=open creator_node_id=alice enterprise=true managed=false
        ok role=member
          network.joined node_id=bob network_id=ops role=member
        ok
          network.left node_id=bob network_id=ops
        ok
          network.join_rule_changed network_id=ops old_rule=open new_rule=invite token_changed=false
        ok
          invite.created network_id=ops inviter_id=alice target_node_id=bob
        ok role=member
          invite.responded node_id=bob network_id=ops accepted=true
          network.joined node_id=bob network_id=ops role=member
        """);

    // Runs a scenario and compares the output of each block with its expected lines.
    private static void Tell(string scenario)
    {
        var file = ScenarioFile.Parse("museum", scenario);
        var runner = new ScenarioRunner("museum");
        foreach (var block in file.Blocks) Assert.Equal(string.Join('\n', block.Expected), string.Join('\n', runner.Run(block)));
    }

    private static ImmutableArray<Event> Play(ref MembershipState state, ReadOnlySpan<Mutation> mutations)
    {
        var encoded = new List<ReadOnlyMemory<byte>>();
        var sequence = state.Revision;
        foreach (var mutation in mutations)
        {
            // A node joins by itself. An admin sends all other requests.
            var actor = mutation is JoinNetwork join ? Actor.ForNode(join.Node) : Actor.Admin();
            encoded.Add(new Proposal(new(1, ++sequence), default, actor, mutation).Encode());
        }

        var entry = new ArrayBufferWriter<byte>();
        EntryFormat.Write(entry, ScenarioTime.StartMs, [.. encoded]);
        var applied = StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, new(entry.WrittenMemory));
        Assert.All(applied.Outcomes, outcome => Assert.Equal(Code.Ok, outcome.Code));
        state = applied.State;
        return [.. applied.Events.Select(e => e.Event)];
    }
}
