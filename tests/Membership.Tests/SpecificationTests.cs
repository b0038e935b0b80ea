using Membership.Events;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests;

/// <summary>The specification and the page for operators know each event.</summary>
public sealed class SpecificationTests
{
    [Fact]
    public void The_page_about_events_has_each_event()
    {
        var page = Read("src", "docs", "reference", "events.md");
        Assert.All(GoldenEvents.All.Values, e => Assert.Contains($"`{e.Action}`", page, StringComparison.Ordinal));
    }

    // The events of values have a trail of their own.
    [Fact]
    public void The_page_for_operators_finds_each_event_in_the_audit_trail()
    {
        var page = Read("src", "Membership.Web", "Dashboard", "records.js");
        Assert.All(GoldenEvents.All.Values.Where(e => e is not ValueEvent), e => Assert.Contains($"\"{e.Action}\"", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_table_of_formats_has_the_newest_state_version() =>
        Assert.Contains($"| state version | {MembershipState.NewestVersion} |", Read("src", "docs", "reference", "formats.md"), StringComparison.Ordinal);

    private static string Read(params string[] path) => File.ReadAllText(Path.Combine([SourceTree.Root, .. path]));
}
