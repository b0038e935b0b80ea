using FsCheck;
using Membership.Events;
using Membership.Queries;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>
/// A node's inbox holds at most 100 live invites, and at most one per network. FsCheck generates histories that fill inboxes, applies them to the real state
/// machine, and checks the limits after every step. Each property also lists its hard cases, and fails if the generated histories never reach one of them.
/// </summary>
public sealed class InboxProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(60)]
    public Property A_node_has_at_most_100_live_invites_and_one_for_each_network() => AfterEveryStep(
        Histories.OfInboxes,
        step => StateRules.InboxesAreWithinTheirLimits(step.After),
        ("an inbox is full", step => step.After.Nodes().Any(node => step.After.Inbox(node).Length == StateRules.InboxMax)),
        ("a transaction invites a node", step => step.Had<RunTransaction>(Code.Ok) && step.Emitted<InviteCreated>().Any()),
        ("a node is invited to the same network again", step => step.Sent<InviteToNetwork>().Any(sent => sent.Outcome is { IsOk: true, Results.Flag: true })));

    [SeededProperty(100)]
    public Property A_new_invite_is_refused_exactly_when_it_is_the_101st() => AfterEveryPart(
        Histories.OfInboxes,
        step =>
        {
            if (MayHidePausedInvites(step)) return;
            foreach (var toNode in step.Sent<InviteToNetwork>().GroupBy(sent => sent.Mutation.Target))
            {
                var networks = StillLive(step, toNode.Key).Select(invite => invite.Network).ToHashSet();
                foreach (var (invite, outcome) in toNode.Where(sent => sent.Outcome.Code is Code.Ok or Code.InboxFull))
                {
                    var isTooMany = networks.Count >= StateRules.InboxMax && !networks.Contains(invite.Network);
                    Assert.Equal(isTooMany ? Code.InboxFull : Code.Ok, outcome.Code);
                    if (outcome.IsOk) networks.Add(invite.Network);
                }
            }
        },
        ("the 101st invite is refused", step => step.Had<InviteToNetwork>(Code.InboxFull)),
        ("the 101st invite is to a network with the rule approval", step =>
            step.Had<InviteToNetwork>(Code.InboxFull, invite => step.After.AsAdmin().GetNetwork(invite.Network).Answer!.JoinRule == JoinRule.Approval)),
        ("an invite reaches a full inbox whose invites have expired but are not swept", step =>
            step.Had<InviteToNetwork>(Code.Ok, invite => IsFullOfExpired(step, invite.Target))),
        ("the 100th invite is accepted", step =>
            step.Emitted<InviteCreated>().Take(1).Any(invite => step.After.Inbox(invite.Target).Length == StateRules.InboxMax)),
        ("an invite is repeated to a full inbox", step =>
            step.Had<InviteToNetwork>(Code.Ok, invite => StillLive(step, invite.Target).Count == StateRules.InboxMax)));

    [SeededProperty(40)]
    public Property An_invite_ends_after_exactly_30_days() => AfterEveryPart(
        Histories.OfInboxes,
        step =>
        {
            if (MayHidePausedInvites(step)) return;
            foreach (var node in step.After.Nodes())
            {
                var answered = step.Emitted<InviteResponded>().Where(e => e.Node == node).Select(e => e.Network);
                var revoked = step.Emitted<InviteRevoked>().Where(e => e.Target == node).Select(e => e.Network);
                var created = step.Emitted<InviteCreated>().Where(e => e.Target == node).Select(e => new InboxAnswer(e.Network, e.Inviter, step.Earlier.Clock));
                var expected = StillLive(step, node).ExceptBy(answered.Concat(revoked), invite => invite.Network).Concat(created).ToList();
                if (!expected.SequenceEqual(step.After.Inbox(node))) Assert.Equal(expected, step.After.Inbox(node));
            }

            foreach (var (answer, outcome) in step.Sent<RespondInvite>().Where(sent => sent.Outcome.Code is Code.Ok or Code.InviteNotFound))
                Assert.Equal(IsAnswerable(step, answer) ? Code.Ok : Code.InviteNotFound, outcome.Code);
        },
        ("an invite is accepted after exactly 30 days", step =>
            step.Had<RespondInvite>(Code.Ok, answer => answer.Accept && AgeOf(step, answer) == StateRules.InviteLifeMs)),
        ("an invite is accepted 1 ms too late", step => step.Had<RespondInvite>(Code.InviteNotFound, answer => IsJustTooLate(step, answer))),
        ("an invite is accepted 1 ms too late, before a sweep has removed it", step => step.Had<RespondInvite>(
            Code.InviteNotFound, answer => IsJustTooLate(step, answer) && !step.Emitted<InviteExpired>().Contains(new(answer.Network, answer.Node)))));

    // An inbox does not show the invites of suspended inviters. The model covers them.
    private static bool MayHidePausedInvites(Step step) => !step.Before.Tables.Suspensions.IsEmpty || !step.After.Tables.Suspensions.IsEmpty;

    private static bool IsFullOfExpired(Step step, NodeId node) => step.Before.Inbox(node).Length == StateRules.InboxMax && StillLive(step, node) is []
        && !step.Events.Any(applied => applied is { Event: InviteExpired expired, Actor.Kind: ActorKind.System } && expired.Target == node);

    /// <summary>Returns the invites from before a step that are at most 30 days old at the time of the step, and that no sweep has revoked.</summary>
    private static List<InboxAnswer> StillLive(Step step, NodeId node) =>
    [
        .. step.Before.Inbox(node).Where(invite => step.After.ClusterTime - invite.CreatedAt <= StateRules.InviteLifeMs)
            .ExceptBy(RevokedBySweep(step, node), invite => invite.Network),
    ];

    /// <summary>An invite ends when its inviter or its target expires.</summary>
    private static IEnumerable<NetworkId> RevokedBySweep(Step step, NodeId node) => step.Events.Where(applied => applied.Actor == Actor.System)
        .Select(applied => applied.Event).OfType<InviteRevoked>().Where(revoked => revoked.Target == node).Select(revoked => revoked.Network);

    private static long? AgeOf(Step step, RespondInvite answer) =>
        step.Earlier.Clock - step.Before.Inbox(answer.Node).FirstOrDefault(invite => invite.Network == answer.Network)?.CreatedAt;

    private static bool IsAnswerable(Step step, RespondInvite answer) =>
        AgeOf(step, answer) <= StateRules.InviteLifeMs && !RevokedBySweep(step, answer.Node).Contains(answer.Network);

    private static bool IsJustTooLate(Step step, RespondInvite answer) => answer.Accept && AgeOf(step, answer) == StateRules.InviteLifeMs + 1;
}
