using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Events of a closed network stay visible only to its members of that time.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class ClosedPastTests(SharedReplica shared)
{
    private const string Token = "a-token-to-join";
    private readonly RegistryClient _client = shared.Host.Client();

    // Other tests of the shared replica can leave a gap in its earlier events.
    private readonly ulong _start = shared.Host.Replica.State.Revision + 1;

    [Fact]
    public async Task A_network_that_opens_shows_only_later_events()
    {
        var (owner, network) = await CreateClosedAsync();
        var member = await _client.JoinAsync(network, Token);
        await TagAsync(network, member, "before");
        Refused(Code.NetworkNotFound, await WatchAsync(network));
        Ok(await _client.SignedAsync(owner, "set_join_rule", ("network_id", network), ("join_rule", "open")));
        await TagAsync(network, member, "after");

        var seen = await WatchAsync(network);
        Assert.Equal(["network.join_rule_changed", "member_tags.changed"], Actions(seen));
        Assert.DoesNotContain("before", Text(seen), StringComparison.Ordinal);

        // Members of that time see all events.
        Assert.Contains("before", Text(await _client.SignedAsync(member, "watch", Watched(network))), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_sees_events_since_it_joined()
    {
        var (_, network) = await CreateClosedAsync();
        var first = await _client.JoinAsync(network, Token);
        await TagAsync(network, first, "before");
        var second = await _client.JoinAsync(network, Token);
        await TagAsync(network, first, "after");
        var seen = await _client.SignedAsync(second, "watch", Watched(network));
        Assert.Equal(["network.joined", "member_tags.changed"], Actions(seen));
        Assert.DoesNotContain("before", Text(seen), StringComparison.Ordinal);

        // A member that leaves and returns sees the events since its return, and older events about itself. It does not see that the second member joined.
        Ok(await _client.SignedAsync(first, "leave_network", ("node_id", first.Id), ("network_id", network)));
        Ok(await _client.SignedAsync(first, "join_network", ("node_id", first.Id), ("network_id", network), ("token", Token)));
        Assert.Equal(
            ["network.joined", "member_tags.changed", "member_tags.changed", "network.left", "network.joined"],
            Actions(await _client.SignedAsync(first, "watch", Watched(network))));
    }

    [Fact]
    public async Task A_transaction_shows_only_the_steps_after_a_join_or_an_opening()
    {
        var (owner, network) = await CreateClosedAsync();
        var guest = await _client.RegisterAsync();
        var from = Ok(await _client.AdminAsync("run_transaction", ("steps", new[]
        {
            Tag("closed"),
            Fields("set_member", ("network_id", network), ("target_node_id", guest.Id), ("role", "member")),
            Tag("joined"),
            Fields("set_join_rule", ("network_id", network), ("join_rule", "open")),
            Tag("opened"),
        }))).Revision;

        Assert.Equal(["network.join_rule_changed", "member_tags.changed"], Actions(await WatchAsync(network)));
        Assert.Equal(
            ["network.joined", "member_tags.changed", "network.join_rule_changed", "member_tags.changed"], Actions(await _client.SignedAsync(guest, "watch", Watched(network))));

        // After a restart, the events come from the audit trail.
        var state = shared.Host.Replica.State;
        Assert.Equal([2, 4, 5], new Actor?[] { null, Actor.ForNode(guest.Id), Actor.ForNode(owner.Id) }.Select(
            caller => Queries.EventHistory.Of(state, from).Events.Count(new Queries.Viewer(state, caller).MaySee)));

        System.Text.Json.Nodes.JsonObject Tag(string tag) => Fields("set_member_tags", ("network_id", network), ("target_node_id", owner.Id), ("tags", new[] { tag }));
    }

    [Fact]
    public async Task A_network_that_was_always_open_shows_all_events()
    {
        var owner = await _client.RegisterAsync();
        var network = await _client.CreateAsync(owner);
        var member = await _client.JoinAsync(network);
        await TagAsync(network, member, "early");
        Assert.Contains("early", Text(await WatchAsync(network)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_non_member_that_invites_learns_nothing_about_the_network()
    {
        var (owner, network) = await CreateClosedAsync();
        var enterprise = await _client.CreateAsync(owner, ("join_rule", "token"), ("token", Token), ("enterprise", true));
        var stranger = await _client.RegisterAsync();
        foreach (var closed in new[] { network, enterprise })
            Refused(Code.NetworkNotFound, await InviteAsync(closed, stranger, owner));
        Refused(Code.EnterpriseRequired, await InviteAsync(network, owner, stranger));
        Refused(Code.NotInviteNetwork, await InviteAsync(enterprise, owner, stranger));
    }

    private (string Name, object? Value)[] Watched(int network) => [("from_revision", _start), ("network_id", network), ("max", 1000), ("wait_ms", 0)];

    private async Task<(TestNode Owner, int Network)> CreateClosedAsync()
    {
        var owner = await _client.RegisterAsync();
        return (owner, await _client.CreateAsync(owner, ("join_rule", "token"), ("token", Token)));
    }

    private async Task TagAsync(int network, TestNode member, string tag) =>
        Ok(await _client.AdminAsync("set_member_tags", ("network_id", network), ("target_node_id", member.Id), ("tags", new[] { tag })));

    private Task<Protocol.Answers.Answer> WatchAsync(int network) => _client.SendAsync(Fields("watch", Watched(network)));

    private Task<Protocol.Answers.Answer> InviteAsync(int network, TestNode inviter, TestNode target) =>
        _client.SignedAsync(inviter, "invite_to_network", ("network_id", network), ("inviter_id", inviter.Id), ("target_node_id", target.Id));

    private static string[] Actions(Protocol.Answers.Answer answer) =>
        [.. Ok(answer).Fields.GetProperty("events").EnumerateArray().Select(applied => applied.GetProperty("action").GetString()!)];

    private static string Text(Protocol.Answers.Answer answer) => Ok(answer).Fields.ToString();
}
