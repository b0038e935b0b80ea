using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Pages of a list that come from one revision while the state changes.</summary>
public sealed class PagesAtRevisionTests
{
    [Fact]
    public async Task Pages_at_a_revision_come_from_one_state()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.ClientAt(host.StoppedClock());
        var owner = await client.RegisterAsync();
        var network = await client.CreateAsync(owner);
        var members = new List<uint> { owner.Id.Value };
        for (var i = 0; i < 5; i++) members.Add(await JoinAsync());
        var (seen, at, after) = (new List<uint>(), 0UL, (object?)null);
        do
        {
            var page = Ok(await client.AdminAsync("list_nodes", ("network_id", network), ("limit", 2), ("after", after), ("at_revision", at)));
            if (at > 0) Assert.Equal(at, page.Revision);
            at = page.Revision;
            seen.AddRange(page.Fields.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("node_id").GetUInt32()));
            after = page.Fields.TryGetProperty("next", out var next) ? next.ToString() : null;
            await JoinAsync();
            Ok(await client.AdminAsync("leave_network", ("network_id", network), ("node_id", members[^1])));
            members.RemoveAt(members.Count - 1);
        }
        while (after is not null);
        Assert.Equal(6, seen.Count);

        async Task<uint> JoinAsync()
        {
            var node = await client.RegisterAsync();
            Ok(await client.AdminAsync("join_network", ("network_id", network), ("node_id", node.Id)));
            return node.Id.Value;
        }
    }

    [Theory]
    [InlineData("kick_member", "list_nodes", Code.NetworkNotFound)]
    [InlineData("demote_member", "list_invites", Code.RoleRequired)]
    [InlineData("kick_member", "list_networks", Code.Ok)]
    public async Task A_kept_state_does_not_serve_a_node_that_has_lost_its_access(string change, string query, Code code)
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.ClientAt(host.StoppedClock());
        var (owner, node) = (await client.RegisterAsync(), await client.RegisterAsync());
        var network = await client.CreateAsync(owner, ("enterprise", true), ("join_rule", "invite"));
        Ok(await client.AdminAsync("set_member", ("network_id", network), ("target_node_id", node.Id), ("role", "admin")));
        (string, object?)[] named = query == "list_networks" ? [] : [("network_id", network)];
        var kept = Ok(await client.SignedAsync(owner, query, [.. named, ("at_revision", 0)])).Revision;
        Ok(await client.AdminAsync(change, ("network_id", network), ("target_node_id", node.Id)));

        var first = await client.SignedAsync(node, query, [.. named, ("at_revision", 0)]);
        Assert.Equal(code, first.Code);
        Assert.DoesNotContain("net-", first.Fields.ToString(), StringComparison.Ordinal);
        Refused(Code.InvalidArgument, await client.SignedAsync(node, query, [.. named, ("at_revision", kept)]));
        Ok(await client.SignedAsync(owner, query, [.. named, ("at_revision", kept)]));
    }

    [Fact]
    public async Task Kept_states_of_strangers_make_room_for_nodes_and_those_of_nodes_for_admins()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.ClientAt(host.StoppedClock());
        var (busy, other) = (await client.RegisterAsync(), await client.RegisterAsync());
        Func<(string, object?)[], Task<Protocol.Answers.Answer>> stranger = fields => client.SendAsync(Fields("list_networks", fields));
        Func<(string, object?)[], Task<Protocol.Answers.Answer>> admin = fields => client.AdminAsync("list_networks", fields);

        Assert.Equal(8, await KeepAsync(stranger, 9));
        Assert.Equal(8, await KeepAsync(fields => client.SignedAsync(busy, "list_networks", fields), 9));
        Assert.Equal(4, await KeepAsync(fields => client.SignedAsync(other, "list_networks", fields), 9));
        Assert.Equal((0, 8), (await KeepAsync(stranger, 1), await KeepAsync(admin, 9)));

        async Task<int> KeepAsync(Func<(string, object?)[], Task<Protocol.Answers.Answer>> ask, int attempts)
        {
            var kept = 0;
            while (attempts-- > 0)
            {
                await client.RegisterAsync();
                if (!(await ask([("at_revision", 0), ("min_revision", host.Replica.State.Revision)])).IsError) kept++;
            }

            return kept;
        }
    }

    [Fact]
    public async Task An_unknown_revision_is_refused_and_an_old_state_is_not_shared()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.ClientAt(host.StoppedClock());
        var refused = await client.AdminAsync("list_networks", ("at_revision", 1_000_000));
        Assert.Equal(Code.InvalidArgument, refused.Code);
        Assert.Equal("at_revision", refused.Fields.GetProperty("field").GetString());

        var first = Ok(await client.AdminAsync("list_networks", ("at_revision", 0)));
        await client.RegisterAsync();
        var revision = host.Replica.State.Revision;
        Assert.Equal(first.Revision, Ok(await client.AdminAsync("list_networks", ("at_revision", 0))).Revision);
        Assert.Equal(revision, Ok(await client.AdminAsync("list_networks", ("at_revision", 0), ("min_revision", revision))).Revision);
    }
}
