using System.Reflection;
using Membership.Registry.Tests.Pilot;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Checks that every row of the command specification, section 9, has a test, and that every difference which a test names has a row.</summary>
public sealed class DifferenceTableTests
{
    [Fact]
    public void Each_row_has_a_test()
    {
        var section = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "reference", "specification.md"))
            .Split("\n## ").Single(part => part.StartsWith("9. ", StringComparison.Ordinal));
        var table = section.Split('\n').SkipWhile(line => !line.StartsWith("|---", StringComparison.Ordinal)).Skip(1).TakeWhile(line => line.Length > 0);
        var tested = typeof(DifferenceTableTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods())
            .Where(method => method.GetCustomAttributes<FactAttribute>().Any())
            .SelectMany(method => method.GetCustomAttributes<DifferenceAttribute>())
            .Select(difference => difference.Was);
        Assert.Equal(table.Select(row => row.Split(" | ")[0][2..]).Order(), tested.Union(PilotCall.Reasons).Order());
    }
}
