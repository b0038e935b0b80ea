using System.Text.Json.Nodes;
using Membership.Protocol.Signing;
using Xunit;

namespace Membership.EndToEnd.Front;

/// <summary>The front before an old registry of July 2026 or later, and the report that a return needs.</summary>
[Trait("Category", "Nightly")]
public sealed class LaterRegistryTests
{
    [Fact]
    public async Task A_replaced_key_shows_in_the_health_until_it_works_with_all_networks()
    {
        await using var scene = await FrontScene.StartAsync(["--register-unsigned"]);
        scene.Old.IsLater = true;
        using var client = scene.Connect();
        using var lost = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        using var next = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        Assert.Contains("invalid", $"{(await RegisterAsync("no key"))["error"]}", StringComparison.Ordinal);
        var node = new NodeId((await RegisterAsync($"{lost.PublicKey}"))["node_id"]!.GetValue<uint>());
        var ops = (await scene.Cluster.CreateNetworkAsync(new() { Creator = node, Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        await scene.AgreeAsync($"ops: {node} member");

        scene.Old.Reap(node.Value);
        (await scene.Cluster.RotateNodeKeyAsync(node, next)).Require();
        (await scene.Cluster.SetMemberTagsAsync(ops, node, ["gate"])).Require();
        await HealthSaysAsync(scene, "Degraded", $"key of node {node}", $"network {ops.Value}: member_tags.changed");

        // The node falls silent after each attempt.
        await Wait.ForAsync(
            () =>
            {
                scene.Old.Reap(node.Value);
                return RegisterAsync($"{next.PublicKey}");
            },
            answer => answer["node_id"]?.GetValue<uint>() == node.Value,
            "the new key",
            () => scene.Log);
        Assert.Equal($"[0,{ops.Value}]", (await client.SendAsync("lookup", ("node_id", node.Value)))["networks"]!.ToJsonString());
        await HealthSaysAsync(scene, "Healthy", $"node {node}: a former key");

        Task<JsonObject> RegisterAsync(string key) => client.SendAsync("register", ("listen_addr", ":4000"), ("public_key", key));
    }

    [Fact]
    public async Task The_strict_directory_is_named_in_the_health_and_at_the_start()
    {
        await using var scene = await FrontScene.StartAsync();
        scene.Old.Write();
        scene.Old.Crash();
        scene.Old.IsStrict = true;
        scene.Old.Start();
        await HealthSaysAsync(scene, "Unhealthy", "StrictDirectoryAuth");

        await scene.KillFrontAsync();
        Assert.Equal(64, await scene.LaunchFront().Exit.WaitAsync(Wait.Limit));
    }

    private static Task<string> HealthSaysAsync(FrontScene scene, params string[] texts) => Wait.ForAsync(
        scene.HealthAsync, health => texts.All(text => health.Contains(text, StringComparison.Ordinal)), string.Join(", ", texts), () => scene.Log);
}
