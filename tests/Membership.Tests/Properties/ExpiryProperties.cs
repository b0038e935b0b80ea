using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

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
        AssertSeesNoExpiredRecord,
        ("a command names a record that waits", step => step.Applied.Events.Where(IsExpiry).DistinctBy(applied => applied.Revision).Count() > 1),
        ("a command succeeds while records wait", step => step.Code == Code.Ok && IsBehind(step.After)));

    [Theory]
    [InlineData(1, Code.StaleCredential)]
    [InlineData(2, Code.NotAuthorized)]
    public void The_token_of_an_expired_node_is_rejected_before_the_sweep(ushort target, Code expected)
    {
        var (network, setter, other) = (new NetworkId(1), new NodeId(1), new NodeId(2));
        var local = new LocalState(Limits.Production with { ExpiredMax = 1 });
        local.Register(2);
        local.Change(
            Permissive.Network(setter, "own", enterprise: true), Permissive.Network(other, "other", enterprise: true),
            new SetMember(new(2), setter, Role.Member), new SetMemberExpiry(new(2), setter, TimeSpan.FromSeconds(30)),
            new SetNodeExpiry(setter, TimeSpan.FromMinutes(1)));
        var set = local.Send(new SetNetworkAdminToken(network, new(default, new(new byte[32]))), Actor.ForNode(setter));
        Assert.Equal(Code.Ok, set.Code);

        var proposal = new Proposal(new(2, 1), default, Actor.NetworkAdmin(network, set.Revision), new SetMemberTags(new(target), other, ["late"]));
        var step = LogStep.Of(local.State, new(local.Clock + 61_000, [new(proposal)]));

        Assert.Equal(expected, step.Code);
        AssertSeesNoExpiredRecord(step);
    }

    [SeededProperty(80)]
    public Property One_owner_remains_through_expiry() => AfterEveryStep(
        step => StateRules.NetworksWithMembersHaveOneOwner(step.After),
        ("an owner expires, and a member succeeds it", step => step.Applied.Events.Any(applied => applied is { Event: OwnerChanged, Actor.Kind: ActorKind.System })),
        ("an owner has expired, and waits for the sweep", step => !step.Emitted<OwnerChanged>().Any() && IsBehind(step.After)
            && LogStep.Of(step.After, new(step.After.ClusterTime, [])).Emitted<OwnerChanged>().Any()));

    private static void AssertSeesNoExpiredRecord(LogStep step)
    {
        // A sweep takes revisions, and a condition can name one.
        if (step.Mutation is null or RunTransaction { Conditions.IsEmpty: false }) return;

        // The values of an expired record keep their name in use.
        if (step.Code == Code.ValueNameInUse) return;

        // So do their numbers and member names, because a hold can still bring such a record back.
        if (PartsOf(step.Mutation).Any(part => part is AllocateValue)) return;
        var expected = LogStep.Of(Swept(step.Before, step.Entry.Time), step.Entry);
        if (GivesAddress(step) || GivesAddress(expected)) return;
        if (expected.Emitted<MemberRenamed>().Any(named => IsNameOfExpiredMember(step.After, named))) return;

        if (expected.Code == Code.StaleCredential && IsByTokenOfAnotherNetwork(step)) Assert.NotEqual(Code.Ok, step.Code);
        else Assert.Equal((expected.Code, expected.Applied.Outcomes[0].Results), (step.Code, step.Applied.Outcomes[0].Results));
        if (step.Emitted<NetworkLeft>().Any() || IsBehind(step.After)) AssertShowsTheSame(expected.After, step.After);
    }

    private static bool GivesAddress(LogStep step) =>
        step.After.Tables.Machines.Plan is { } plan && step.Emitted<ValueSet>().Any(set => set.Name == plan.ValueName);

    private static bool IsNameOfExpiredMember(MembershipState state, MemberRenamed named) =>
        state.Tables.Machines.ByName.TryGetValue(new(named.Name, named.Network), out var holder) && state.Tables.Ends.IsExpired(named.Network, holder);

    // A token's setter is swept early only if the mutation names its network. Elsewhere the token has no rights, so only the rejection's code differs.
    private static bool IsByTokenOfAnotherNetwork(LogStep step) =>
        step.Entry.Steps[0].Proposal is { Actor: { Kind: ActorKind.NetworkAdmin } token, Mutation: var mutation }
        && PartsOf(mutation).All(part => part.Subject.Network != token.Network);

    private static IEnumerable<Mutation> PartsOf(Mutation mutation) =>
        mutation is RunTransaction transaction ? transaction.Steps.Select(part => part.Mutation) : [mutation];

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
