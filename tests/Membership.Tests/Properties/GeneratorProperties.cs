using FsCheck;
using Membership.Testing.FsCheck;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>The generators cover every mutation.</summary>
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
        Histories.OfRequests,
        step => Assert.False(step.Had<Mutation>(Code.UnknownCommand), $"State version {step.After.Version} does not have '{step}'."),
        [.. Enum.GetValues<MutationKind>().Select(kind => (kind.ToText(), (Func<Step, bool>)(step => Succeeded(step).Contains(kind))))]);

    private static IEnumerable<MutationKind> Succeeded(Step step) => step.Sent<Mutation>().Where(sent => sent.Outcome.IsOk)
        .SelectMany(sent => ((sent.Mutation as RunTransaction)?.Steps ?? []).Select(part => part.Mutation.Kind).Append(sent.Mutation.Kind));
}
