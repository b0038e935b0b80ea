using System.Reflection;
using System.Text.Json.Nodes;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Requests do not keep a state, because a kept state must be copied before the next change.</summary>
[Trait("Category", "Extended")]
public sealed class UnreadStateTests
{
    // After a request has kept a state, the store also copies a number of later states. The tests make more changes than that.
    private const int Entries = 100;

    private static readonly FieldInfo ReadableEntries =
        typeof(MembershipStore).GetField("_readableEntries", BindingFlags.Instance | BindingFlags.NonPublic)!;

    [Fact]
    public async Task Signed_mutations_and_queries_keep_no_state()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client();
        var owner = await client.RegisterAsync();
        for (var i = 0; i < Entries; i++)
        {
            var network = await client.CreateAsync(owner, ("join_rule", "token"), ("token", "t"));
            Ok(await client.SignedAsync(owner, "set_task_exec", ("node_id", owner.Id), ("enabled", i % 2 == 0)));
            Ok(await client.SignedAsync(owner, "list_nodes", ("network_id", network)));
            Ok(await client.AdminAsync("watch", ("from_revision", 1), ("max", 1), ("wait_ms", 0)));
        }

        Assert.Equal(0, ReadableEntries.GetValue(host.Replica.Engine.Store));
        _ = host.Replica.State;
        Assert.NotEqual(0, ReadableEntries.GetValue(host.Replica.Engine.Store));
    }

    [Fact]
    public async Task Joining_and_setting_a_policy_keep_no_state()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client();
        var (owner, member) = (await client.RegisterAsync(), await client.RegisterAsync());
        var network = await client.CreateAsync(owner, ("enterprise", true));
        for (var i = 0; i < Entries; i++)
        {
            Ok(await client.AdminAsync("set_network_policy", ("network_id", network), ("max_members", 2 + i)));
            Ok(await client.AdminAsync("join_network", ("node_id", member.Id), ("network_id", network)));
            Ok(await client.AdminAsync("leave_network", ("node_id", member.Id), ("network_id", network)));
        }

        Assert.Equal(0, ReadableEntries.GetValue(host.Replica.Engine.Store));
    }

    [Fact]
    public async Task A_node_that_joins_receives_the_present_expression_policy()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client();
        var (owner, member) = (await client.RegisterAsync(), await client.RegisterAsync());
        var network = await client.CreateAsync(owner);
        Assert.Null(await JoinedPolicyAsync());
        foreach (var policy in new[] { """{"version":1,"rules":[1]}""", null, """{"version":1,"rules":[2]}""" })
        {
            Ok(await client.AdminAsync("set_expr_policy", ("network_id", network), ("expr_policy", policy is null ? "" : JsonNode.Parse(policy))));
            Assert.Equal(policy, await JoinedPolicyAsync());
            Assert.Equal(policy, await JoinedPolicyAsync());
        }

        async Task<string?> JoinedPolicyAsync()
        {
            var joined = Ok(await client.AdminAsync("join_network", ("node_id", member.Id), ("network_id", network)));
            Ok(await client.AdminAsync("leave_network", ("node_id", member.Id), ("network_id", network)));
            return joined.Fields.TryGetProperty("expr_policy", out var policy) ? policy.GetRawText() : null;
        }
    }
}
