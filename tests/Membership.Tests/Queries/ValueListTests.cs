using Membership.Queries;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>The selection, the order and the pages of <c>list_values</c>.</summary>
public sealed class ValueListTests
{
    private static readonly NodeId Alice = new(1), Bob = new(2);
    private static readonly NetworkId Ops = new(1), Lab = new(2);
    private static readonly ValueSelection Everything = new(Scope.Cluster) { Nested = true };

    // In the order of the specification.
    private static readonly Scope[] Scopes = [Scope.Cluster, Alice, Bob, Ops, Scope.Of(Ops, Alice), Scope.Of(Ops, Bob), Lab, Scope.Of(Lab, Bob)];
    private static readonly string[] Names = ["a", "a-", "b"];
    private static readonly (Scope Scope, string Name)[] All = [.. Scopes.SelectMany(scope => Names.Select(name => (scope, name)))];

    private readonly LocalState _local = new();

    public ValueListTests()
    {
        _local.Register(2);
        _local.Change(Permissive.Network(Alice, "ops"), Permissive.Network(Bob, "lab"), new JoinNetwork(Bob, Ops));
        _local.Change(Enumerable.Reverse(All).Select(value => new SetValue(value.Scope, value.Name, "1")));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(24)]
    public void Pages_of_any_size_have_each_selected_value_once_and_in_order(int? limit)
    {
        Assert.Equal(All, List(Everything, limit));
        Assert.Equal(All.Where(value => value.Name == "a"), List(Everything with { Name = "a" }, limit));
        Assert.Equal(All.Where(value => value.Scope.Network == Ops), List(new(Ops) { Nested = true }, limit));
        Assert.Equal(All.Where(value => value.Scope == Bob), List(new(Bob) { Nested = true }, limit));
        foreach (var scope in Scopes) Assert.Equal(All.Where(value => value.Scope == scope), List(new(scope), limit));
        Assert.Equal((All.Length + limit - 1) / limit ?? 1, Pages(Everything, limit).Count);
    }

    [Fact]
    public void A_cursor_names_no_value_that_the_caller_may_not_read()
    {
        _local.Change(new DeclareValue(new("a-") { Readers = ValueAccess.Viewers }));
        var pages = Pages(new(Ops) { Nested = true }, limit: 1, Actor.ForNode(Bob));
        Assert.Equal([new(Ops, "a-"), new(Scope.Of(Ops, Alice), "a-"), null], pages.Select(page => page.Next));
        Assert.Equal(["a-", "a-", "a-"], pages.Select(page => Assert.Single(page.Items).Name));
    }

    [Fact]
    public void A_cursor_works_after_its_value_was_removed_and_never_leaves_the_selection()
    {
        _local.Change(new RemoveValue(Ops, "a-"));
        var admin = new Viewer(_local.State, Actor.Admin());
        Assert.Equal("b", NamesAfter(new(Ops, "a-")));
        Assert.Equal("a b", NamesAfter(new(Alice, "a")));
        Assert.Equal("a b", NamesAfter(default));
        Assert.Equal("", NamesAfter(new(Lab, "a")));

        string NamesAfter(ValueCursor cursor) => string.Join(' ', admin.ListValues(new(Ops), after: cursor).Answer!.Items.Select(value => value.Name));
    }

    [Fact]
    public void The_limit_0_gives_an_empty_page_as_in_other_lists() =>
        Assert.Empty(new Viewer(_local.State, Actor.Admin()).ListValues(Everything, limit: 0).Answer!.Items);

    [Fact]
    public void Large_values_make_short_pages()
    {
        _local.Change(Enumerable.Range(10, 20).Select(number => new SetValue(Alice, $"{number}", ValueContent.FromBytes(new byte[65_536]))));
        var pages = Pages(new(Alice), limit: 1_000);
        Assert.Equal(23, pages.SelectMany(page => page.Items).DistinctBy(value => value.Name).Count());
        Assert.Equal([8, 8, 7], pages.Select(page => page.Items.Length));
        Assert.Equal([23], Pages(new(Alice), limit: null).Select(page => page.Items.Length));
    }

    [Fact]
    public void A_search_for_a_rare_name_has_an_empty_page_with_a_cursor()
    {
        var many = Enumerable.Range(0, 66_000).Select(number => new TransactionStep(new SetValue(Scope.Cluster, $"{number}", default)));
        _local.Change(new SetValue(Alice, "rare", "1"), new SetValue(Lab, "rare", "1"));
        _local.Change(many.Chunk(1_000).Select(steps => new RunTransaction([.. steps])));
        Assert.Equal([0, 2], Pages(Everything with { Name = "rare" }, limit: 1_000).Select(page => page.Items.Length));
        Assert.Equal([2], Pages(Everything with { Name = "rare" }, limit: null).Select(page => page.Items.Length));
    }

    private List<(Scope, string)> List(ValueSelection selection, int? limit) =>
        [.. Pages(selection, limit).SelectMany(page => page.Items).Select(value => (value.Scope, value.Name))];

    private List<Page<StoredValue, ValueCursor>> Pages(ValueSelection selection, int? limit, Actor? caller = null)
    {
        var viewer = new Viewer(_local.State, caller ?? Actor.Admin());
        List<Page<StoredValue, ValueCursor>> pages = [viewer.ListValues(selection, limit).Answer!];
        while (pages[^1].Next is { } next && pages.Count <= All.Length) pages.Add(viewer.ListValues(selection, limit, next).Answer!);
        return pages;
    }
}
