using Membership.Protocol.Commands;

namespace Membership.Registry.Tests.Requests;

/// <summary>The command specification has each query.</summary>
public sealed class SpecificationTests
{
    [Fact]
    public void Section_6_has_each_query()
    {
        var specification = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "reference", "specification.md"));
        var queries = specification.Split("\n## ").Single(section => section.StartsWith("6. ", StringComparison.Ordinal));
        Assert.All(AllCommands.Rows.OfType<QueryDefinition>(), row => Assert.Contains($"`{row.Name}`", queries, StringComparison.Ordinal));
    }
}
