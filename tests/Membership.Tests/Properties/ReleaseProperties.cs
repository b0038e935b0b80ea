using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Tests.Properties.Releases;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>Ordinary use has the same results as in each earlier release, except for the differences that the manual lists.</summary>
/// <remarks>From release 0.8.0 on, not even a listed difference may widen access.</remarks>
[Trait("Category", "Extended")]
public sealed class ReleaseProperties(ITestOutputHelper output) : SeededProperties(output)
{
    // No release had one of these state versions as its newest.
    private static readonly int[] Unreleased = [2, 6, 7];

    // The latest release is first, so that a failure names it if it can.
    private static IEnumerable<int> EarlierVersions => Enumerable.Range(1, (int)MembershipState.NewestVersion - 1).Except(Unreleased).Reverse();

    [SeededProperty(50)]
    public Property Ordinary_use_has_the_results_of_each_earlier_release() => Prop.ForAll(OrdinaryUse.Histories, history =>
    {
        var differences = EarlierVersions.SelectMany(version => ReleaseComparison.Play(history, (uint)version, MembershipState.NewestVersion));
        var reached = new HashSet<IntendedDifference>();
        Verify(
            () => reached.UnionWith(differences.Select(Explain)),
            () => IntendedDifferences.All.Select(entry => (entry.Name, reached.Contains(entry) ? 1 : 0)));
    });

    [Fact]
    public void The_comparison_finds_that_version_11_erases_tags_and_ends_members()
    {
        var unexplained = Sample(older: 10, newer: 11).Where(difference => IntendedDifferences.Find(difference) is null);

        Assert.Contains(unexplained, difference => difference is { Mutation: EnrolNode, Fact.Aspect: Aspect.Tags, Old: "[quarantine]" });
        Assert.Contains(unexplained, difference => difference is { Mutation: RespondInvite, Fact.Aspect: Aspect.MemberExpiry, Old: null });
    }

    [Fact]
    public void The_comparison_finds_that_version_12_widens_access()
    {
        var wider = Sample(older: 11, newer: 12).Where(AccessChange.Widens);

        Assert.Contains(wider, difference => difference is { Mutation: TransferOwnership, New: Code.Ok });
        Assert.Contains(wider, difference => difference is { Mutation: EnrolNode, Fact.Aspect: Aspect.Tags });
        Assert.Contains(wider, difference => difference is { Fact.Aspect: Aspect.MemberExpiry, New: null });
        Assert.Contains(wider, difference => difference is { Fact.Aspect: Aspect.AdminToken, Old: null });
    }

    [Fact]
    public void The_manual_lists_the_intended_differences()
    {
        var rows = File.ReadLines(Path.Combine(SourceTree.Root, "src/docs/reference/earlier-versions.md"))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", [>= '0' and <= '9', ..], _, _, _, ""]);

        Assert.Equal(IntendedDifferences.All.Select(entry => $"{entry.Versions}: {entry.Name}"), rows.Select(cells => $"{cells[1]}: {cells[2]}"));
    }

    private static IEnumerable<Difference> Sample(uint older, uint newer) => Enumerable.Range(0, 100)
        .SelectMany(i => OrdinaryUse.Histories.Generator.Sample(1, new Rnd((ulong)(Seed.Value + i)), size: 1))
        .SelectMany(history => ReleaseComparison.Play(history, older, newer));

    private static IntendedDifference Explain(Difference difference)
    {
        if (difference.Released.After.Version >= AccessChange.PromisedSince && AccessChange.Widens(difference))
            Assert.Fail($"The upgrade widens access after '{difference.Newest}'. {difference}");

        var entry = IntendedDifferences.Find(difference);
        if (entry is null) Assert.Fail($"No intended difference explains the result of '{difference.Newest}'. {difference}");
        return entry;
    }
}
