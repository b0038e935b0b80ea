using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>The sweep of these logs is often behind. A state after a complete sweep shows what callers must see meanwhile.</summary>
[Trait("Category", "Extended")]
public sealed class ExpiryProperties(ITestOutputHelper output) : LifetimeProperties(output)
{
    [SeededProperty(20)]
    public Property No_query_shows_an_expired_record() => AfterEveryStep(
        step =>
        {
            var (state, admin) = (step.After, step.After.AsAdmin());
            var ends = state.Nodes().Select(node => admin.GetNode(node).Answer!.ExpiresAt)
                .Concat(state.Networks().SelectMany(network => state.Members(network.Id), (_, member) => member.ExpiresAt));
            Assert.DoesNotContain(ends, end => end <= state.ClusterTime);
            if (!IsBehind(state)) return;

            var swept = Swept(state, state.ClusterTime);
            AssertShowsTheSame(swept, state);
            Assert.Equal(swept.NodeCount, state.NodeCount);
            Assert.Empty(Invariants.Check(state));
        },
        ("expired records wait", step => IsBehind(step.After)),
        ("an expired node waits", step => IsBehind(step.After) && step.After.NodeCount < step.Before.NodeCount));

    [SeededProperty(20)]
    public Property No_command_sees_an_expired_record() => AfterEveryStep(
        step =>
        {
            // A sweep takes revisions, and a condition can name one.
            if (step.Mutation is null or RunTransaction { Conditions.IsEmpty: false }) return;

            // The values of an expired record keep their name in use.
            if (step.Code == Code.ValueNameInUse) return;

            // So do their numbers, because a hold can still bring such a record back.
            if (step.Mutation is AllocateValue || (step.Mutation as RunTransaction)?.Steps.Any(part => part.Mutation is AllocateValue) is true) return;

            var expected = LogStep.Of(Swept(step.Before, step.Entry.Time), step.Entry);
            Assert.Equal((expected.Code, expected.Applied.Outcomes[0].Results), (step.Code, step.Applied.Outcomes[0].Results));
            if (step.Emitted<NetworkLeft>().Any() || IsBehind(step.After)) AssertShowsTheSame(expected.After, step.After);
        },
        ("a command names a record that waits", step => step.Applied.Events.Where(IsExpiry).DistinctBy(applied => applied.Revision).Count() > 1),
        ("a command succeeds while records wait", step => step.Code == Code.Ok && IsBehind(step.After)));

    [SeededProperty(80)]
    public Property One_owner_remains_through_expiry() => AfterEveryStep(
        step => StateRules.NetworksWithMembersHaveOneOwner(step.After),
        ("an owner expires, and a member succeeds it", step => step.Applied.Events.Any(applied => applied is { Event: OwnerChanged, Actor.Kind: ActorKind.System })),
        ("an owner has expired, and waits for the sweep", step => !step.Emitted<OwnerChanged>().Any() && IsBehind(step.After)
            && LogStep.Of(step.After, new(step.After.ClusterTime, [])).Emitted<OwnerChanged>().Any()));

    private static void AssertShowsTheSame(MembershipState swept, MembershipState state) =>
        Records.AssertEqual(Records.ApartFromSweep(swept), Records.ApartFromSweep(state));

    private static bool IsExpiry(AppliedEvent applied) => applied.Event is NetworkLeft { Cause: not null } or NodeDeregistered { Cause: not null };

    private static bool IsBehind(MembershipState state) => StateSummary.Of(state).TimeToNextEnd == 0;

    private static MembershipState Swept(MembershipState state, long time)
    {
        do state = LogStep.Of(state, new(time, [])).After;
        while (IsBehind(state));
        return state;
    }
}
