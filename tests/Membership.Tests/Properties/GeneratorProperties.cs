using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.State;
using Membership.Testing.FsCheck;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>The generators cover every mutation.</summary>
[Trait("Category", "Extended")]
public sealed class GeneratorProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [Fact]
    public void Each_mutation_has_one_generator()
    {
        var rows = Generators.Rows.Where(row => row.Weight > 0).ToLookup(row => row.Kind);
        Assert.All(Enum.GetValues<MutationKind>(), kind => Assert.True(rows[kind].Count() == 1, $"Give {kind.ToText()} one row in Generators."));
    }

    [SeededProperty(100)]
    public Property A_history_has_only_commands_of_its_state_version_and_each_mutation_succeeds_in_some_history() => AfterEveryStep(
        Themes.Requests.WithHosts.OnAnyVersion,
        step => Assert.False(step.Had<Mutation>(Code.UnknownCommand), $"State version {step.After.Version} does not have '{step}'."),
        EveryCommand);

    // At 5 %, FsCheck's default of 100 cases meets a situation in more than 99 of 100 runs.
    [Theory]
    [InlineData(nameof(Histories.OfEverything))]
    [InlineData(nameof(Histories.OfRequests))]
    [InlineData(nameof(Histories.OfRoles))]
    public void Public_histories_have_the_newest_version_and_routinely_enrol_suspend_and_allocate(string name)
    {
        var generator = (Arbitrary<History>)typeof(Histories).GetProperty(name)!.GetValue(null)!;
        var histories = generator.Generator.Sample(100, new Rnd((ulong)Seed.Value), size: 1);

        Assert.All(histories, history => Assert.Equal(MembershipState.NewestVersion, history.State.Version));
        AssertRoutine(step => step.Had<EnrolNode>(Code.Ok) && step.Emitted<NodeRegistered>().Any());
        AssertRoutine(step => step.Emitted<MemberSuspensionSet>().Any(set => !set.Suspended));
        AssertRoutine(step => step.Emitted<NodeSuspensionSet>().Any());
        AssertRoutine(step => step.Had<AllocateValue>(Code.Ok));

        void AssertRoutine(Predicate<Step> happens) => Assert.InRange(histories.Count(history => history.Steps.Exists(happens)), 5, 100);
    }
}
