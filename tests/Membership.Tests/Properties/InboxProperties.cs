using FsCheck;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>
/// A node's inbox holds at most 100 live invites, and at most one per network. FsCheck generates histories that fill inboxes, applies them to the real state
/// machine, and checks the limits after every step. Each property also lists its hard cases, and fails if the generated histories never reach one of them.
/// </summary>
public sealed class InboxProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(120)]
    public Property An_inbox_holds_at_most_100_invites_for_exactly_30_days() => AfterEveryStep(
        Themes.Inboxes.OnAnyVersion,
        step => Check(step, limit: 100),
        ("the 100th invite is stored", step => step.Emitted<InviteCreated>().Take(1).Any(invite => Unexpired(step.After, invite.Target).Count == 100)),
        ("the 101st invite is rejected", step => step.Had<InviteToNetwork>(Code.InboxFull)),
        ("the 101st invite is rejected while others are paused", IsRejectedBesidePausedInvites),
        ("the 101st invite is to an approval network", step =>
            step.Had<InviteToNetwork>(Code.InboxFull, invite => StoredRecords.Of(step.After).Networks[invite.Network].JoinRule == JoinRule.Approval)),
        ("an invite is repeated to a full inbox", step => step is { Proposals: [{ Mutation: InviteToNetwork invite }], Outcomes: [{ Results.Flag: true }] }
            && Unexpired(step.After, invite.Target).Count == 100),
        ("an invite reaches an inbox full of expired invites", step => StoredRecords.Of(step.After).Invites.CountBy(one => one.Target).Any(n => n.Value > 100)),
        ("a transaction invites a node", step => step.Had<RunTransaction>(Code.Ok) && step.Emitted<InviteCreated>().Any()),
        ("an invite is accepted after exactly 30 days", step => step.Had<RespondInvite>(Code.Ok, response => AgeOf(step, response) == StateRules.InviteLifeMs)),
        ("an invite is accepted 1 ms too late, before the sweep", step => step.Had<RespondInvite>(
            Code.InviteNotFound, response => AgeOf(step, response) == StateRules.InviteLifeMs + 1 && Find(step.After, response) is not null)));

    [SeededProperty(400)]
    public Property The_limit_holds_through_suspension_expiry_and_clock_jumps() => AfterEveryStep(
        TurbulentHistories.Inboxes.OnAnyVersion,
        step => Check(step, step.After.Limits.InboxMax),
        ("an invite is rejected while others are paused", IsRejectedBesidePausedInvites),
        ("an invite replaces a paused one", step => step.Had<InviteToNetwork>(Code.Ok) && IsRevoked(step, InviteRevokeCause.Revoked)),
        ("a node responds to a paused invite", step =>
            step.Had<RespondInvite>(Code.InviteNotFound, response => Find(step.After, response) is { } invite && IsPaused(step.After, invite))),
        ("an inviter is demoted", step => IsRevoked(step, InviteRevokeCause.InviterDemoted)),
        ("an inviter is kicked", step => IsRevoked(step, InviteRevokeCause.InviterKicked)),
        ("an invited node joins in another way", step => IsRevoked(step, InviteRevokeCause.Joined)),
        ("an invite is sent while the leader's clock lags", step => ClockLags(step) && step.Emitted<InviteCreated>().Any()),
        ("an invite is accepted while the leader's clock lags", step => ClockLags(step) && step.Had<RespondInvite>(Code.Ok, response => response.Accept)),
        ("a clock correction would overfill an inbox", step =>
            step.Before.Header.Hold.IsActive && step.Emitted<ClusterTimeCorrected>().Any() && step.Emitted<InviteExpired>().Any()));

    [SeededProperty(50)]
    public Property A_network_that_reuses_an_id_inherits_no_invite() => AfterEveryStep(
        TurbulentHistories.ReusedIds.OnAnyVersion,
        step => Check(step, step.After.Limits.InboxMax),
        ("a network with invites is deleted", step => IsRevoked(step, InviteRevokeCause.NetworkDeleted)));

    [SeededProperty(100)]
    public Property Every_command_keeps_the_inbox_rules() => AfterEveryStep(OfEveryCommand, step => Check(step, limit: 100), EveryCommand);

    private static void Check(Step step, int limit)
    {
        AssertWithinLimit(step.After, limit);
        foreach (var part in step.Parts())
        {
            AssertRejectedOnlyWhenFull(part, limit);
            AssertInvitesChangeOnlyForAReason(part);
            AssertOnlyVisibleInvitesAreAnswered(part);
        }
    }

    // An inbox hides the invites of suspended inviters. They still count, because they reappear when the inviter is resumed.
    private static void AssertWithinLimit(MembershipState state, int limit)
    {
        StateRules.InboxesAreWithinTheirLimits(state);
        foreach (var node in state.Nodes())
        {
            var invites = Unexpired(state, node);
            Assert.InRange(invites.Count, 0, limit);

            var visible = invites.Where(invite => IsPending(state, invite) && !IsPaused(state, invite));
            AssertSame([.. visible.Select(invite => new InboxAnswer(invite.Network, invite.Inviter, invite.CreatedAt))], [.. state.Inbox(node)]);
        }
    }

    private static void AssertRejectedOnlyWhenFull(Step step, int limit)
    {
        foreach (var (rejected, _) in step.Sent<InviteToNetwork>().Where(sent => sent.Outcome.Code == Code.InboxFull))
            Assert.Equal(limit, Unexpired(step.After, rejected.Target).Count(invite => invite.Network != rejected.Network));
    }

    private static void AssertInvitesChangeOnlyForAReason(Step step)
    {
        var (before, after) = (StoredRecords.Of(step.Before).Invites, StoredRecords.Of(step.After).Invites);

        // A clock correction revives expired invites, unless newer ones have taken their place.
        var expected = before.Where(invite => IsPending(step.Before, invite) || after.Contains(invite)).Where(invite => Remains(step, invite)).ToList();
        expected.RemoveAll(invite => IsAnsweredOrRevoked(step, invite));
        foreach (var (sent, outcome) in step.Sent<InviteToNetwork>().Where(sent => sent.Outcome.IsOk))
        {
            var earlier = expected.Find(invite => invite.Network == sent.Network && invite.Target == sent.Target);
            var isDuplicate = earlier is not null && !IsPaused(step.After, earlier);
            Assert.Equal(isDuplicate, outcome.Results.Flag);
            if (isDuplicate) continue;

            if (earlier is not null) expected.Remove(earlier);
            expected.Add(new(sent.Network, sent.Target, sent.Inviter, step.After.ClusterTime));
        }

        AssertSame(expected, after.FindAll(invite => IsPending(step.After, invite)));
        Assert.DoesNotContain(after, invite => !step.After.Tables.Nodes.ContainsKey(invite.Target) || !step.After.Tables.Nodes.ContainsKey(invite.Inviter));
    }

    private static void AssertOnlyVisibleInvitesAreAnswered(Step step)
    {
        // The entry first moves the clock, which can expire or revive the invite.
        foreach (var (response, outcome) in step.Sent<RespondInvite>().Where(sent => sent.Outcome.Code is Code.Ok or Code.InviteNotFound))
        {
            var state = step.Earlier.Then(new Tick()).State;
            Assert.Equal(Find(state, response) is { } invite && IsPending(state, invite) && !IsPaused(state, invite), outcome.IsOk);
        }
    }

    private static bool Remains(Step step, StoredInvite invite)
    {
        var after = StoredRecords.Of(step.After);
        if (!IsPending(step.After, invite)) return false;
        if (after.Networks.GetValueOrDefault(invite.Network)?.JoinRule is not (JoinRule.Invite or JoinRule.Approval)) return false;
        if (after.Member(invite.Network, invite.Target) is not null) return false;

        // An admin token can name an inviter that is not a member.
        if (StoredRecords.Of(step.Before).Member(invite.Network, invite.Inviter) is not { } inviter) return true;
        var isDemoted = inviter.Role != Role.Member && after.Member(invite.Network, invite.Inviter)?.Role == Role.Member;
        return inviter.Survives(step) && !isDemoted;
    }

    private static bool IsAnsweredOrRevoked(Step step, StoredInvite invite) => step switch
    {
        { Outcomes: not [{ IsOk: true }] } => false,
        { Proposals: [{ Mutation: RespondInvite response }] } => response.Network == invite.Network && response.Node == invite.Target,
        { Proposals: [{ Mutation: RevokeInvite revocation }] } => revocation.Network == invite.Network && revocation.Target == invite.Target,
        _ => false,
    };

    /// <summary>Returns true when neither the invite, its target nor its inviter has expired.</summary>
    private static bool IsPending(MembershipState state, StoredInvite invite)
    {
        var stored = StoredRecords.Of(state);
        if (IsExpired(state, invite) || !stored.IsLive(invite.Target)) return false;
        return stored.Member(invite.Network, invite.Inviter)?.IsLive ?? stored.IsLive(invite.Inviter);
    }

    private static bool IsExpired(MembershipState state, StoredInvite invite) => state.ClusterTime - invite.CreatedAt > StateRules.InviteLifeMs;

    private static bool IsPaused(MembershipState state, StoredInvite invite) => StoredRecords.Of(state).IsSuspended(invite.Network, invite.Inviter);

    private static List<StoredInvite> Unexpired(MembershipState state, NodeId node) =>
        StoredRecords.Of(state).Invites.FindAll(invite => invite.Target == node && !IsExpired(state, invite));

    private static StoredInvite? Find(MembershipState state, RespondInvite response) =>
        StoredRecords.Of(state).Invites.Find(invite => invite.Network == response.Network && invite.Target == response.Node);

    private static long? AgeOf(Step step, RespondInvite response) => step.After.ClusterTime - Find(step.Before, response)?.CreatedAt;

    private static bool ClockLags(Step step) => step.Earlier.Clock < step.After.ClusterTime;

    private static bool IsRevoked(Step step, string cause) => step.Emitted<InviteRevoked>().Any(revoked => revoked.Cause == cause);

    private static bool IsRejectedBesidePausedInvites(Step step) =>
        step.Had<InviteToNetwork>(Code.InboxFull, rejected => Unexpired(step.After, rejected.Target).Exists(invite => IsPaused(step.After, invite)));

    // Assert.Equal is slow on long lists, so it only reports the difference.
    private static void AssertSame<T>(List<T> expected, List<T> actual)
    {
        if (!expected.SequenceEqual(actual)) Assert.Equal(expected, actual);
    }
}
