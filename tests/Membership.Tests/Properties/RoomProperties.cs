using FsCheck;
using FsCheck.Fluent;
using Membership.Collections;
using Membership.State;
using Membership.Testing.FsCheck;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>One account counts the bytes of all records, and a full state refuses only to grow.</summary>
[Trait("Category", "Extended")]
public sealed class RoomProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    // The room of outcomes follows the limit, so the large value gives it room for some sessions. The clock stands still, and no sweep changes the size.
    internal static readonly Arbitrary<History> OfFullStates = Histories.Of(
        new(30, Generators.Mix(
        [
            (20, Generators.Any), (4, MemberGenerators.Kick), (1, NetworkGenerators.Delete), (2, ExpiryGenerators.Renew),
            (3, pick => Gen.Elements(50, 99, 100, 101, 110, 118).Select(Command (percent) => new LimitState(BytesOf(pick.State) * percent / 100))),
        ])),
        Request.SetValue(new(), "large", $"text=1*{Limits.Production.ValueBytesMax}", new string('1', Limits.Production.ValueBytesMax)),
        Request.SetEphemeral("n4", 3_600));

    [SeededProperty(30)]
    public Property The_account_equals_a_recount() => AfterEveryStep(
        Model.Logs.Of(200).Convert(log => log.History, history => new(history)),
        step =>
        {
            var (all, ofOutcomes) = (Recount(step.After.Tables), RecountOutcomes(step.After.Tables));
            Assert.Equal((step.After.Version >= StateVersions.Shares ? all - ofOutcomes : all, ofOutcomes), (BytesOf(step.After), OutcomeBytesOf(step.After)));
        },
        ("the steps of a transaction are undone", step => step.Outcomes.Any(outcome => outcome is { Repeated: false, Transaction.FailedStep: > 0 })),
        ("a session ends", step => step.After.Counts.Sessions < step.Before.Counts.Sessions),
        ("an idempotency key ends", step => step.After.Tables.KeyedOutcomes.Count < step.Before.Tables.KeyedOutcomes.Count),
        ("a network is deleted", step => step.Had<DeleteNetwork>(Code.Ok)),
        ("a member expires", step => step.Emitted<Events.NetworkLeft>().Any(left => left.Cause is not null)));

    [SeededProperty(70)]
    public Property A_full_state_refuses_growth_and_serves_removals_and_renewals() => AfterEveryStep(
        OfFullStates,
        step =>
        {
            if (step is not { Proposals: [var sent], Outcomes: [var outcome] } || LimitOf(step.Before) == 0) return;
            var unlimited = step.Earlier.Then(new LimitState(0)).Then(step.Command).Steps[^1];
            var wanted = unlimited.Outcomes[0];
            if (outcome.Code is Code.TooManyInvites or Code.TooManyJoinKeys && outcome.Code != wanted.Code)
            {
                // With a tiny limit, even the whole share can be too small.
                var held = unlimited.After.Tables;
                var needed = outcome.Code == Code.TooManyInvites
                    ? held.Invites.Count * RecordBytes.Invite
                    : held.Joins.Keys.Count * Mutations.RecordShares.JoinKeyBytes;
                var mayRefuse = BytesOf(step.Before) > LimitOf(step.Before) / 2 || needed > LimitOf(step.Before) / 16;
                Assert.True(!sent.Actor.IsAdmin && mayRefuse, "A share has shrunk too early.");
                return;
            }

            if (outcome.Code is not (Code.StateFull or Code.Overloaded or Code.TooManySessions))
            {
                Assert.Equal(wanted, sent.Mutation is RenewNode ? outcome with { Results = outcome.Results with { Flag = false } } : outcome);
                Assert.False(IsFull(step) && RecordsOf(step.After) > RecordsOf(step.Before) + AddressesOfResumed(step), "A full state has grown.");
                return;
            }

            var isCrowded = 32 * OutcomeBytesOf(step.Before) >= LimitOf(step.Before) - 1;
            Assert.True(outcome.Code == Code.StateFull ? IsFull(step) : isCrowded, "A state with room has refused a request.");
            Assert.Equal(step.Unreadable().Digest, step.After.Digest);
            if (sent.Mutation is KickMember or LeaveNetwork or DeleteNetwork or DeregisterNode or RemoveValue or RevokeInvite or RevokeJoinKey or LiftRemoval)
            {
                var removesNothing = BytesOf(unlimited.After) == BytesOf(step.Before);
                Assert.True(outcome.Code != Code.StateFull && (removesNothing || HasUsedReserve(step.Before, sent.Actor)), "A removal was refused.");
            }

            if (sent.Mutation is RenewNode renewal)
                Assert.True(outcome.Code != Code.StateFull && (!wanted.IsOk || renewal.IsAnnotated), "A renewal was refused.");
        },
        ("an admin is refused", step => step.Had<Mutation>(Code.StateFull) && step.Proposals[0].Actor.IsAdmin),
        ("a node is refused below the limit", step => step.Had<Mutation>(Code.StateFull) && BytesOf(step.Before) < LimitOf(step.Before)),
        ("a transaction is refused", step => step.Had<RunTransaction>(Code.StateFull)),
        ("a full state kicks a member", step => step.Had<KickMember>(Code.Ok) && IsFull(step)),
        ("a full state deletes a network", step => step.Had<DeleteNetwork>(Code.Ok) && IsFull(step)),
        ("a full state renews a node", step => step.Had<RenewNode>(Code.Ok) && IsFull(step)));

    private static long BytesOf(MembershipState state) => StateSummary.Of(state).Bytes;

    private static long OutcomeBytesOf(MembershipState state) => StateSummary.Of(state).OutcomeBytes;

    private static long LimitOf(MembershipState state) => StateSummary.Of(state).Limit.BytesMax;

    /// <summary>The last eighth is left to admins.</summary>
    private static bool IsFull(Step step) =>
        LimitOf(step.Before) is > 0 and var limit && BytesOf(step.Before) >= limit - (step.Proposals[0].Actor.IsAdmin ? 0 : limit / 16 * 2);

    private static bool HasUsedReserve(MembershipState state, Actor actor) =>
        (15 * OutcomeShares.AmountOf(state.Tables.Shares.BytesByCaller, SessionKey.Of(actor, 0).Caller)) + OutcomeBytesOf(state) >= LimitOf(state) / 8 * 5;

    private static int RecordsOf(MembershipState state) =>
        state.NodeCount + state.NetworkCount + state.MemberCount + state.Counts.Invites + state.Counts.Values + state.Tables.Values.Declarations.Count
        + state.Tables.PreAssignments.Count + state.Tables.ExprPolicies.Count + state.Tables.Joins.Keys.Count + state.Tables.Joins.Requests.Count
        + state.Tables.Machines.Claims.Count + state.Tables.Machines.Names.Count;

    // Approving and resuming may use the reserve, and a member that becomes active needs its address.
    private static int AddressesOfResumed(Step step) =>
        step.Events.Any(applied => applied.Event is Events.MemberSuspensionSet { Suspended: false } or Events.NodeSuspensionSet { Suspended: false })
            ? step.After.Tables.Machines.Holders.Count - step.Before.Tables.Machines.Holders.Count
            : 0;

    private static int RecountOutcomes(Tables t) =>
        Sum(t.Sessions, session => RecordBytes.Session + Sum(session.Outcomes))
        + Sum(t.KeyedOutcomes, keyed => keyed.Weight * RecordBytes.IdempotencyKey);

    private static long Recount(Tables t)
    {
        var bytes = Sum(t.Networks, RecordBytes.Of) + Sum(t.ExprPolicies, RecordBytes.OfPolicy) + Sum(t.PreAssignments, RecordBytes.Of)
            + Sum(t.Nodes, RecordBytes.Of) + Sum(t.Joins.Keys, RecordBytes.Of) + Sum(t.Values.Declarations, RecordBytes.Of)
            + Sum(t.Values.Rows, row => RecordBytes.Of(row)) + Sum(t.Values.Names, use => RecordBytes.ValueName + RecordBytes.Of(use.Name))
            + RecountOutcomes(t) + (t.Joins.RemovedPairs.Count * RecordBytes.RemovedPair) + Sum(t.Joins.Removals, RecordBytes.Of)
            + (t.Renewals.Count * RecordBytes.Renewal) + (t.Suspensions.Count * RecordBytes.Suspension) + (t.Joins.KeptExpiries.Count * RecordBytes.KeptExpiry)
            + (t.FreedIds.Count * RecordBytes.FreedId) + (t.FormerKeys.Count * RecordBytes.FormerKey) + (t.Invites.Count * RecordBytes.Invite)
            + (t.Joins.Requests.Count * RecordBytes.JoinRequest) + (((2 * t.Ends.Nodes.Count) + t.Ends.Members.Count) * RecordBytes.Expiry);
        foreach (var ((node, network), member) in t.Members)
            bytes += RecordBytes.Of(member) + (t.Ends.EndOf(network, node) == ExpiryTables.Never ? 0 : RecordBytes.ExpiringMember);
        foreach (var (pool, _) in t.Values.Pools) bytes += RecordBytes.Of(pool);
        return bytes + Recount(t.Machines);
    }

    // A node's size includes its last seen time.
    private static int Recount(MachineTables t) =>
        (t.Settings is null ? 0 : RecordBytes.MachineSettings) + Sum(t.Claims, hostName => RecordBytes.Claim + RecordBytes.Of(hostName))
        + Sum(t.Names, name => RecordBytes.MemberName + RecordBytes.Of(name))
        + Sum(t.Pending, pending => RecordBytes.PendingEnrolment + RecordBytes.Of(pending.Key.Label));

    private static int Sum(SessionOutcomes outcomes)
    {
        var sum = 0;
        foreach (var (_, outcome) in outcomes) sum += RecordBytes.Of(outcome);
        return sum;
    }

    private static int Sum<TKey, TRecord>(OrderedMap<TKey, TRecord> records, Func<TRecord, int> size)
        where TKey : IComparable<TKey>
    {
        var sum = 0;
        foreach (var (_, record) in records) sum += size(record);
        return sum;
    }
}
