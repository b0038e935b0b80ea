using System.Text.RegularExpressions;
using Membership.Events;
using Membership.State;
using Membership.Tests.Golden;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests;

/// <summary>The command specification, the model and the page for operators know each command, event and code.</summary>
public sealed partial class SpecificationTests
{
    private static readonly string Specification = Read("src", "docs", "reference", "specification.md");

    [Fact]
    public void Section_3_has_each_mutation() => AssertNamed(MutationTable.Rows.Select(row => row.Name), SectionOf(3));

    [Fact]
    public void Section_4_has_each_event() => AssertNamed(Actions(), SectionOf(4));

    [Fact]
    public void Section_8_has_each_code() =>
        AssertNamed(Enum.GetValues<Code>().Where(code => code != Code.Ok).Select(code => code.ToName()), SectionOf(8));

    [Fact]
    public void The_model_has_outcomes_for_each_mutation() =>
        Assert.Empty(MutationTable.Rows.Select(row => row.Name).Except(SpecPairs.Required.Select(pair => pair.Row)));

    // The events of values have a trail of their own.
    [Fact]
    public void The_page_for_operators_finds_each_event_in_the_audit_trail()
    {
        var page = Read("src", "Membership.Web", "Page", "records.js");
        Assert.All(GoldenEvents.All.Values.Where(e => e is not ValueEvent), e => Assert.Contains($"\"{e.Action}\"", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_table_of_formats_has_the_newest_state_version() =>
        Assert.Contains($"| state version | {MembershipState.NewestVersion} |", Read("src", "docs", "reference", "formats.md"), StringComparison.Ordinal);

    private static IEnumerable<string> Actions() => GoldenEvents.All.Values.Select(e => e.Action).Distinct();

    private static void AssertNamed(IEnumerable<string> names, string section) =>
        Assert.All(names, name => Assert.Matches($"`{name}[` ]", section));

    private static string SectionOf(int number) =>
        Headings().Split(Specification).Single(section => section.StartsWith($"{number}. ", StringComparison.Ordinal));

    private static string Read(params string[] path) => File.ReadAllText(Path.Combine([SourceTree.Root, .. path]));

    [GeneratedRegex("^## ", RegexOptions.Multiline)]
    private static partial Regex Headings();
}
