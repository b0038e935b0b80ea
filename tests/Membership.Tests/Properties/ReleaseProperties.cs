using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Tests.Properties.Releases;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>Ordinary use has the same results as in each earlier release, except for the differences that the manual lists.</summary>
public sealed class ReleaseProperties(ITestOutputHelper output) : SeededProperties(output)
{
    // No release had one of these state versions as its newest.
    private static readonly int[] Unreleased = [2, 6, 7];

    // The latest release is first, so that a failure names it if it can.
    private static IEnumerable<int> EarlierVersions => Enumerable.Range(1, (int)MembershipState.NewestVersion - 1).Except(Unreleased).Reverse();

    [SeededProperty(40)]
    public Property Ordinary_use_has_the_results_of_each_earlier_release() => Prop.ForAll(OrdinaryUse.Histories, history =>
    {
        var reached = new HashSet<IntendedDifference>();
        Verify(
            () => reached.UnionWith(EarlierVersions.SelectMany(version => ReleaseComparison.Play(history, (uint)version))),
            () => IntendedDifferences.All.Select(entry => (entry.Name, reached.Contains(entry) ? 1 : 0)));
    });

    [Fact]
    public void The_manual_lists_the_intended_differences()
    {
        var rows = File.ReadLines(Path.Combine(SourceTree.Root, "src/docs/operate/upgrade.md"))
            .SkipWhile(line => !line.StartsWith("| Since | Difference |", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries));

        Assert.Equal(IntendedDifferences.All.Select(entry => $"{entry.Since}: {entry.Name}"), rows.Select(cells => $"{cells[1]}: {cells[2]}"));
    }
}
