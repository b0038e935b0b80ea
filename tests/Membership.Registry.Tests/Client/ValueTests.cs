using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The application's values through <see cref="IMembership"/>.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class ValueTests(SharedReplica shared)
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Every_kind_of_content_returns_unchanged(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var node = (await at.RegisterAsync()).Id;
        ValueContent[] contents =
        [
            "", "Zürich \"\\\n\0 😀 </script>", new string('\u0001', 65_536), ValueContent.FromBytes([0, 255, 10]), ValueContent.FromBytes([]),
            ValueContent.FromJson("null"), ValueContent.FromJson("\"text\""), ValueContent.FromJson("{ \"a\":\n[1.0, 1e3] }"),
        ];
        foreach (var (i, content) in contents.Index()) (await at.Admin.SetValueAsync(node, $"v{i}", content)).Require();

        var listed = await at.Admin.EnumerateValuesAsync(new(node)).ToListAsync();

        Assert.Equal(contents, listed.Select(value => value.Content));
        Assert.Equal(Code.ValueTooLarge, (await at.Admin.SetValueAsync(node, "v", new string('x', 65_537))).Code);
        await Assert.ThrowsAsync<ArgumentException>(() => at.Admin.SetValueAsync(node, "v", ValueContent.FromJson("1,\"name\":\"other\"")));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_declaration_sets_the_readers_and_writers(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (holder, other, name) = (await at.RegisterAsync(), await at.RegisterAsync(), Entrance.NewName());
        Assert.Equal(Code.NotAuthorized, (await at.As(holder).SetValueAsync(holder.Id, name, "gate")).Code);

        var declaration = new ValueDeclaration(name) { Unique = true, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder, MaxBytes = 9 };
        (await at.Admin.DeclareValueAsync(declaration)).Require();

        Assert.Contains(declaration, (await at.Admin.ListValueDeclarationsAsync()).Require().ToArray());
        var early = await at.As(holder).SetValueAsync(holder.Id, name, "gate");
        Assert.Contains("active membership", Assert.Throws<MembershipRequestException>(() => early.Require()).Message, StringComparison.Ordinal);

        var (network, _) = await at.CreateAsync();
        foreach (var node in new[] { holder, other }) (await at.Admin.JoinNetworkAsync(node.Id, network)).Require();
        Assert.False((await at.As(holder).SetValueAsync(holder.Id, name, "gate")).Require().Existing);
        Assert.Equal(Code.NotAuthorized, (await at.As(other).RemoveValueAsync(holder.Id, name)).Code);
        Assert.Equal(Code.ValueTaken, (await at.As(other).SetValueAsync(other.Id, name, "gate")).Code);
        Assert.Equal(holder.Id, (await at.As(other).FindValueAsync(name, "gate")).Require().Scope.Node);
        (await at.Admin.DeregisterNodeAsync(holder.Id)).Require();
        Assert.Equal(Code.ValueNotFound, (await at.Admin.FindValueAsync(name, "gate")).Code);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_list_continues_at_its_cursor(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        (await at.Admin.RunTransactionAsync(new Transaction().SetValue(network, "a/b", "1").SetValue(Scope.Of(network, owner.Id), "a", "2"))).Require();

        var first = (await at.Admin.ListValuesAsync(new(network) { Nested = true }, new() { Limit = 1 })).Require();
        var second = (await at.Admin.ListValuesAsync(new(network) { Nested = true }, new() { After = first.Next })).Require();

        Assert.Equal(("1", "2", null), ($"{first.Items.Single().Content}", $"{second.Items.Single().Content}", second.Next));
    }

    [Fact]
    public async Task The_present_state_of_a_watch_can_have_the_values()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Remote);
        var (network, _) = await at.CreateAsync();
        (await at.Admin.SetValueAsync(network, "motto", "hello")).Require();

        var first = await at.Admin.WatchAsync(1, new() { Network = network, HistoryOf = "former", WithValues = true }).FirstAsync();

        Assert.Equal("motto", Assert.Single(Assert.IsType<PresentState>(first).Values).Name);
    }
}
