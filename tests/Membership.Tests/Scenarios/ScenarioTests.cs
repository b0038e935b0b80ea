using System.Collections.Immutable;
using System.Text;
using Membership.State;
using Xunit;

namespace Membership.Tests.Scenarios;

/// <summary>Runs every scenario file.</summary>
public sealed class ScenarioTests
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Scenarios");

    public static TheoryData<string> Files => Find(SearchOption.AllDirectories);

    public static TheoryData<string> CurrentFiles => Find(SearchOption.TopDirectoryOnly);

    [Theory]
    [MemberData(nameof(Files))]
    public void The_output_is_as_expected(string file)
    {
        var (scenario, outputs, _) = Run(file);
        if (SourceTree.IsRewriting)
        {
            File.WriteAllText(Path.Combine(SourceTree.TestProject, "Scenarios", file), scenario.Rewrite(block => outputs[block]));
            return;
        }

        var differences = new StringBuilder();
        foreach (var block in scenario.Blocks.Where(block => !block.Expected.SequenceEqual(outputs[block])))
            differences.Append(Difference(file, block, outputs[block]));
        Assert.True(differences.Length == 0, differences.ToString());
    }

    [Theory]
    [MemberData(nameof(CurrentFiles))]
    public void A_cluster_that_starts_on_an_older_version_rises_to_the_newest(string file)
    {
        const string Remedy = "A cluster stays on a fixed state version. Add the line 'version newest', or move the file to the folder Former.";
        var isFixed = false;
        foreach (var line in Read(file).Blocks.Select(block => block.Commands[0]))
        {
            if (line == "version newest") isFixed = false;
            if (!line.StartsWith("reset", StringComparison.Ordinal)) continue;

            Assert.False(isFixed, Remedy);
            isFixed = line.Contains(" version=", StringComparison.Ordinal);
        }

        Assert.False(isFixed, Remedy);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void A_snapshot_and_a_replay_reproduce_the_final_state(string file)
    {
        var runner = Run(file).Runner;
        Assert.Equal("restored: equal bytes, equal digest", Assert.Single(runner.Run(new(1, ["snapshot"], []))));
        Assert.EndsWith("equal digest", Assert.Single(runner.Run(new(1, ["replay"], []))), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Rewriting_a_file_does_not_change_its_form(string file)
    {
        var text = File.ReadAllText(Path.Combine(Folder, file));
        Assert.Equal(text, ScenarioFile.Parse(file, text).Rewrite(block => block.Expected));
    }

    /// <summary>Returns the mutations of each scenario outside the folder <c>Former</c>, by the name of its file.</summary>
    internal static Dictionary<string, IReadOnlyList<MutationRun>> RunCurrentFiles() =>
        Directory.GetFiles(Folder, "*.txt").Select(file => Path.GetFileName(file)).ToDictionary(file => file, file => Run(file).Runner.Runs);

    private static TheoryData<string> Find(SearchOption depth) =>
        [.. Directory.GetFiles(Folder, "*.txt", depth).Select(file => Path.GetRelativePath(Folder, file)).Order(StringComparer.Ordinal)];

    private static ScenarioFile Read(string file) => ScenarioFile.Parse(file, File.ReadAllText(Path.Combine(Folder, file)));

    private static Execution Run(string file)
    {
        var scenario = Read(file);
        var runner = new ScenarioRunner(file);
        return new(scenario, scenario.Blocks.ToDictionary(block => block, runner.Run), runner);
    }

    private static string Difference(string file, ScenarioBlock block, ImmutableArray<string> output) =>
        $"""

        {file}:{block.Line}: {string.Join("\n    ", block.Commands)}
          expected:
            {string.Join("\n    ", block.Expected)}
          printed:
            {string.Join("\n    ", output)}

        """;

    private sealed record Execution(
        ScenarioFile Scenario, Dictionary<ScenarioBlock, ImmutableArray<string>> Outputs, ScenarioRunner Runner);
}
