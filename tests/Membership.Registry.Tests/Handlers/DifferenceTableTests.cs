using System.Reflection;
using Membership.Registry.Tests.Pilot;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Checks that every difference in reference/pilot.md has a test, and that every difference which a test names has a row.</summary>
public sealed class DifferenceTableTests
{
    [Fact]
    public void Each_row_has_a_test()
    {
        var page = File.ReadLines(Path.Combine(SourceTree.Root, "src", "docs", "reference", "pilot.md"));
        var table = page.SkipWhile(line => !line.StartsWith("|---", StringComparison.Ordinal)).Skip(1).TakeWhile(line => line.Length > 0);
        var tested = typeof(DifferenceTableTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods())
            .Where(method => method.GetCustomAttributes<FactAttribute>().Any())
            .SelectMany(method => method.GetCustomAttributes<DifferenceAttribute>())
            .Select(difference => difference.Was);
        Assert.Equal(table.Select(row => row.Split(" | ")[0][2..]).Order(), tested.Union(PilotCall.Reasons).Order());
    }
}
