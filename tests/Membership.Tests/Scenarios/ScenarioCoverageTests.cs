using Membership.State;
using Membership.TestSupport.Catalogue;
using Xunit;

namespace Membership.Tests.Scenarios;

/// <summary>The scenarios show all rejections and events of the catalogue's entries, and no others.</summary>
public sealed class ScenarioCoverageTests
{
    private static readonly Lazy<Dictionary<string, IReadOnlyList<MutationRun>>> s_runs = new(ScenarioTests.RunCurrentFiles);

    public static TheoryData<MutationKind> Kinds => [.. Enum.GetValues<MutationKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_entry_has_each_rejection_of_the_scenarios(MutationKind kind)
    {
        var listed = EntryOf(kind).Rejections.Select(row => row.Key);
        var unlisted = RejectionsIn(s_runs.Value.Values.SelectMany(runs => runs), kind).Except(listed).ToList();
        Assert.True(unlisted.Count == 0, $"{kind.ToText()} is rejected with {string.Join(", ", unlisted)}, which its entry in the catalogue lacks.");
    }

    // A request of a scenario also fails the later checks where it can. So the order of the rejections shows the order of the checks.
    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_scenario_of_a_mutation_has_the_rejections_of_its_entry_in_order(MutationKind kind)
    {
        var listed = EntryOf(kind).RejectionsToReach.Select(row => row.Key).ToList();
        var shown = RejectionsIn(OwnRunsOf(kind), kind).ToList();

        var position = 0;
        foreach (var key in listed)
        {
            position = shown.IndexOf(key, position) + 1;
            Assert.True(position > 0, $"The entry of {kind.ToText()} has {key}, but {kind.ToText()}.txt does not reach it after the earlier rejections.");
        }

        Assert.Equal(listed.Distinct(), shown.Distinct());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_scenarios_yield_exactly_the_events_of_the_entry(MutationKind kind)
    {
        var entry = EntryOf(kind);
        var successes = Decided(OwnRunsOf(kind), kind).Where(run => run.Outcome.IsOk).ToList();
        Assert.Equal(entry.Events.Length > 0 || entry.HasSteps, successes.Exists(run => !run.Events.IsEmpty));
        Assert.Equal(entry.MayYieldNoEvent, successes.Exists(run => run.Events.IsEmpty));
        if (entry.HasSteps) return;

        var listed = entry.Events.Select(row => row.Key).ToList();
        var events = Decided(s_runs.Value.Values.SelectMany(runs => runs), kind).SelectMany(run => run.Events);
        var yielded = events.Select(e => EventRow.KeyOf(e.Action, e.ReadAttributes().GetValueOrDefault("cause") as string)).ToList();
        var unlisted = yielded.Except(listed).Except(SharedEffects.EventsOfAnyMutation).ToList();
        var unreached = listed.Except(yielded).ToList();
        Assert.True(unlisted.Count == 0, $"{entry.Name} yields {string.Join(", ", unlisted)}, which its entry in the catalogue lacks.");
        Assert.True(unreached.Count == 0, $"The entry of {entry.Name} has {string.Join(", ", unreached)}, which no scenario yields.");
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_scenario_of_a_later_mutation_shows_that_earlier_versions_lack_it(MutationKind kind) => Assert.Equal(
        MutationTable.Find(kind)!.SinceVersion > 1, OwnRunsOf(kind).Any(run => run.Kind == kind && run.Outcome.Code == Code.UnknownCommand));

    private static CommandEntry EntryOf(MutationKind kind) => CommandCatalogue.Of(kind.ToText());

    private static IReadOnlyList<MutationRun> OwnRunsOf(MutationKind kind)
    {
        Assert.True(s_runs.Value.TryGetValue($"{kind.ToText()}.txt", out var runs), $"no scenario Scenarios/{kind.ToText()}.txt");
        return runs;
    }

    private static IEnumerable<MutationRun> Decided(IEnumerable<MutationRun> runs, MutationKind kind) =>
        runs.Where(run => run.Kind == kind && run.Version == MembershipState.NewestVersion && !run.Outcome.Repeated);

    // The common checks come before those of the mutation. A code of both kinds counts as the mutation's own.
    private static IEnumerable<string> RejectionsIn(IEnumerable<MutationRun> runs, MutationKind kind)
    {
        var common = CommonChecks.OfStateMachine(EntryOf(kind)).SelectMany(check => check.Codes).ToHashSet();
        common.RemoveWhere(code => EntryOf(kind).Rejections.Any(row => row.Code == code));
        return Decided(runs, kind).Where(run => !run.Outcome.IsOk && !common.Contains(run.Outcome.Code)).Select(run => RejectionRow.KeyOf(run.Outcome));
    }
}
