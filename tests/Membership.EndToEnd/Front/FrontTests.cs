using System.Net.NetworkInformation;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Frames;
using Membership.Protocol.Signing;
using Xunit;

namespace Membership.EndToEnd.Front;

/// <summary>The front of samples/PilotFront, between clients of the Pilot registry, a cluster and the old registry.</summary>
[Trait("Category", "Nightly")]
public sealed class FrontTests
{
    [FactNeeding(Needs.SecondLoopback)]
    public async Task Team_is_founded_and_led_through_the_front()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect("127.0.0.2");
        var network = await FoundAsync(alice, "ops");
        await bob.RegisterAsync();
        await bob.JoinAsync(network);

        var listed = (await alice.SendAsync("list_nodes", ("network_id", network)))["nodes"]!.AsArray();
        Assert.Equal([alice.Node, bob.Node], listed.Select(node => node!["node_id"]!.GetValue<uint>()));
        Assert.All(listed, node => Assert.StartsWith("host-", node!["hostname"]!.GetValue<string>(), StringComparison.Ordinal));
        Assert.Equal([$"ops: {alice.Node} owner, {bob.Node} member"], scene.Old.Memberships);
        Assert.Equal($"[0,{network}]", (await alice.SendAsync("lookup", ("node_id", bob.Node)))["networks"]!.ToJsonString());

        // The old registry knows only the front as the source, but peers need the address of the node.
        var resolved = await alice.SignAsync($"resolve:{alice.Node}:{bob.Node}", "resolve", ("node_id", bob.Node), ("requester_id", alice.Node));
        Assert.Equal("127.0.0.2:4000", resolved["real_addr"]!.GetValue<string>());
        Assert.Null(resolved["lan_addrs"]);

        await ManageAsync(alice, "promote_member", network, bob);
        Assert.Equal([$"ops: {alice.Node} owner, {bob.Node} admin"], scene.Old.Memberships);
        await ManageAsync(alice, "kick_member", network, bob);
        Assert.Equal([$"ops: {alice.Node} owner"], scene.Old.Memberships);
        Assert.StartsWith("resolve denied", (await alice.SendAsync("resolve", ("node_id", bob.Node), ("requester_id", alice.Node)))["error"]!.GetValue<string>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kill_between_the_two_registries_is_repaired()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect();
        var network = await FoundAsync(alice, "ops");
        await bob.RegisterAsync();
        await bob.JoinAsync(network);

        using (await scene.Old.PauseAsync())
        {
            var kick = ManageAsync(alice, "kick_member", network, bob);
            await Wait.ForAsync(() => scene.Cluster.GetMemberRoleAsync(new(network), new(bob.Node)), role => role.Code == Code.NotAMember, "the cluster to accept the request");
            await scene.KillFrontAsync();
            await Assert.ThrowsAnyAsync<Exception>(() => kick);
        }

        Assert.Equal([$"ops: {alice.Node} owner, {bob.Node} member"], scene.Old.Memberships);
        await scene.StartFrontAsync();
        await scene.AgreeAsync($"ops: {alice.Node} owner");
    }

    [Fact]
    public async Task Old_registry_gets_back_what_it_lost_in_a_crash()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        scene.Old.Write();
        using var bob = scene.Connect();
        using var carol = scene.Connect();
        await bob.RegisterAsync();
        await carol.RegisterAsync();
        await carol.JoinAsync(ops);
        var dev = await CreateAsync(carol, "dev");
        var before = carol.Node;

        scene.Old.Crash();
        Assert.Equal([$"ops: {alice.Node} owner"], scene.Old.Memberships);
        scene.Old.Start();

        // Carol registers first, although Bob had the lower id.
        Assert.Equal(before, await RegisterAgainAsync(carol));
        await scene.AgreeAsync($"dev: {carol.Node} owner", $"ops: {alice.Node} owner, {carol.Node} member");
        Assert.Equal($"[0,{ops},{dev}]", (await carol.SendAsync("lookup", ("node_id", carol.Node)))["networks"]!.ToJsonString());
        var known = bob.Node;
        Assert.Equal(known, await RegisterAgainAsync(bob));
        using var dave = scene.Connect();
        Assert.True(await dave.RegisterAsync() > carol.Node);
    }

    [Fact]
    public async Task Node_that_slept_returns_with_its_present_memberships()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        var dev = await CreateAsync(alice, "dev");
        await bob.RegisterAsync();
        await bob.JoinAsync(ops);
        scene.Old.Reap(bob.Node);
        (await scene.Cluster.KickMemberAsync(new(ops), new(bob.Node))).Require();
        (await scene.Cluster.JoinNetworkAsync(new(bob.Node), new(dev))).Require();

        var id = bob.Node;
        Assert.Equal(id, await bob.RegisterAsync());
        Assert.Equal($"[0,{dev}]", (await bob.SendAsync("lookup", ("node_id", id)))["networks"]!.ToJsonString());

        // A daemon deregisters when it stops. The front refuses that, so the node keeps its id and its memberships.
        Assert.Equal("admin_required", $"{(await bob.SendAsync("deregister", ("node_id", id)))["code"]}");
        Assert.Contains($"dev: {alice.Node} owner, {id} member", scene.Old.Memberships);
        Assert.Equal(id, await bob.RegisterAsync());
        Assert.Equal($"[0,{dev}]", (await bob.SendAsync("lookup", ("node_id", id)))["networks"]!.ToJsonString());

        // An admin removes a node for good. Its key then belongs to a new node.
        Assert.Null((await alice.SendAsync("deregister", ("node_id", id), ("admin_token", ProcessCluster.AdminToken)))["error"]);
        Assert.True(await bob.RegisterAsync() > id);
        Assert.Equal("[0]", (await bob.SendAsync("lookup", ("node_id", bob.Node)))["networks"]!.ToJsonString());
    }

    [Fact]
    public async Task Leader_and_old_registry_may_fail_while_clients_go_on()
    {
        await using var scene = await FrontScene.StartAsync(areProcesses: true);
        using var alice = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        await scene.KillLeaderAsync();
        var renamed = await SucceedAsync(alice, "rename_network", ("network_id", ops), ("name", "promoted"), ("admin_token", ProcessCluster.AdminToken));
        Assert.Equal("promoted", renamed["name"]!.GetValue<string>());

        scene.Old.Write();
        scene.Old.Crash();
        await SucceedAsync(alice, "rename_network", ("network_id", ops), ("name", "renamed"), ("admin_token", ProcessCluster.AdminToken));
        var refused = await alice.SendAsync("heartbeat", ("node_id", alice.Node));
        Assert.Equal("unavailable", $"{refused["code"]}");
        Assert.DoesNotContain("127.0.0.1", $"{refused["error"]}", StringComparison.Ordinal);
        scene.Old.Start();
        await scene.AgreeAsync($"renamed: {alice.Node} owner");
    }

    [Fact]
    public async Task Requests_that_bypass_the_cluster_are_refused()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        foreach (var type in new[] { "provision_network", "directory_sync", "subscribe_replication", "recover_identity", "watch" })
        {
            var answer = await alice.SendAsync(type, ("from_revision", 0), ("max", 1), ("wait_ms", 0));
            Assert.Equal("unknown_command", answer["code"]!.GetValue<string>());
            Assert.Contains("cannot", answer["error"]!.GetValue<string>(), StringComparison.Ordinal);
        }

        foreach (var content in new[] { "status", "[]", """{"type":"status","type":"heartbeat"}""" })
            Assert.Equal("invalid_json", (await alice.SendAsync(Encoding.UTF8.GetBytes(content)))["code"]!.GetValue<string>());
        Assert.Equal("invalid_frame", (await alice.SendAsync(new byte[Frame.AnonymousBytesMax + 1]))["code"]!.GetValue<string>());
    }

    [Fact]
    public async Task Suspensions_and_peer_rules_show_in_the_health_check_until_they_are_lifted()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        await bob.RegisterAsync();
        await bob.JoinAsync(ops);

        await RestrictAsync(true);
        string[] differences = ["Degraded", $"node {bob.Node}: it is suspended", $"the suspended members {bob.Node}", "peer rules are not enforced"];
        await Wait.ForAsync(scene.HealthAsync, health => differences.All(health.Contains), "the differences");

        await RestrictAsync(false);
        await Wait.ForAsync(scene.HealthAsync, health => health.Contains("Healthy", StringComparison.Ordinal), "the agreement");

        async Task RestrictAsync(bool isRestricted)
        {
            var admin = scene.Cluster.WithAuditReason("stock clients ignore this");
            (await admin.SetNodeSuspendedAsync(new(bob.Node), isRestricted)).Require();
            (await admin.SetMemberSuspendedAsync(new(ops), new(bob.Node), isRestricted)).Require();
            (await admin.SetPeerRulesAsync(new(ops), new(new TagPair(TagPair.Any, isRestricted ? "server" : TagPair.Any)))).Require();
        }
    }

    [Fact]
    public async Task Refused_changes_delete_nothing_hold_up_no_kick_and_show_in_the_health_check()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect();
        using var carol = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        await carol.RegisterAsync();
        await carol.JoinAsync(ops);
        await bob.RegisterAsync();
        scene.Old.Refused = ["join_network", "invite_to_network", "set_task_exec"];
        (await scene.Cluster.SetTaskExecAsync(new(alice.Node), enabled: true)).Require();
        await bob.JoinAsync(ops);
        await ManageAsync(alice, "kick_member", ops, carol);
        await scene.AgreeAsync($"ops: {alice.Node} owner");
        Assert.Equal(ops, scene.Old.IdOf("ops"));
        string[] differences = ["Degraded", $"it lacks the members {bob.Node}", "set_task_exec is refused"];
        await Wait.ForAsync(scene.HealthAsync, health => differences.All(health.Contains), "the differences");

        // The front tries again by itself.
        scene.Old.Refused = [];
        (await scene.Cluster.SetTaskExecAsync(new(alice.Node), enabled: false)).Require();
        await bob.RegisterAsync();
        await scene.AgreeAsync($"ops: {alice.Node} owner, {bob.Node} member");
        await Wait.ForAsync(scene.HealthAsync, health => health.Contains("Healthy", StringComparison.Ordinal), "the agreement");
    }

    [Fact]
    public async Task Many_clients_share_a_few_connections_to_the_cluster()
    {
        await using var scene = await FrontScene.StartAsync();
        var clients = Enumerable.Range(0, 300).Select(_ => scene.Connect()).ToList();
        var answers = await Task.WhenAll(clients.Select(client => client.SendAsync("list_networks")));
        Assert.All(answers, answer => Assert.Null(answer["error"]));
        var connections = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections();
        Assert.InRange(connections.Count(connection => connection.RemoteEndPoint.Port == scene.ClusterPort && connection.State == TcpState.Established), 1, 20);
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task Front_without_its_data_finds_nodes_and_networks_again()
    {
        await using var scene = await FrontScene.StartAsync();
        using var before = scene.Connect();
        var ops = await FoundAsync(before, "ops");
        await scene.KillFrontAsync();
        scene.DeleteFrontData();
        (await scene.Cluster.SetTaskExecAsync(new(before.Node), enabled: true)).Require();
        await scene.StartFrontAsync();

        // The old registry does not know this command, so the attempt to copy the flag shows as a difference.
        await Wait.ForAsync(scene.HealthAsync, health => health.Contains($"node {before.Node}: set_task_exec", StringComparison.Ordinal), "the node's comparison");

        using var bob = scene.Connect();
        await bob.RegisterAsync();
        await bob.JoinAsync(ops);
        await scene.AgreeAsync($"ops: {before.Node} owner, {bob.Node} member");
    }

    [Fact]
    public async Task Networks_from_before_the_front_keep_their_ids_when_nodes_join()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        using var bob = scene.Connect();
        await alice.RegisterAsync();
        await bob.RegisterAsync();
        var ops = await CreateAsync(alice, "ops", "token", "older");
        var lab = await CreateAsync(alice, "lab", "invite");
        scene.Old.Lock();

        await bob.SignAsync($"join_network:{bob.Node}:{ops}", "join_network", ("node_id", bob.Node), ("network_id", ops), ("token", "older"));
        await alice.SignAsync(
            $"invite:{alice.Node}:{lab}:{bob.Node}", "invite_to_network", ("inviter_id", alice.Node), ("network_id", lab), ("target_node_id", bob.Node));
        await bob.SignAsync($"respond_invite:{bob.Node}:{lab}", "respond_invite", ("node_id", bob.Node), ("network_id", lab), ("accept", true));
        var members = $"{alice.Node} owner, {bob.Node} member";
        Assert.Equal([$"lab: {members}", $"ops: {members}"], scene.Old.Memberships);
        Assert.Equal((ops, lab), (scene.Old.IdOf("ops"), scene.Old.IdOf("lab")));
    }

    [Fact]
    public async Task New_key_of_a_node_reaches_both_registries()
    {
        await using var scene = await FrontScene.StartAsync();
        using var alice = scene.Connect();
        var ops = await FoundAsync(alice, "ops");
        var id = alice.Node;
        await alice.RotateAsync();
        scene.Old.Reap(id);
        Assert.Equal(id, await alice.RegisterAsync());
        Assert.Equal($"[0,{ops}]", (await alice.SendAsync("lookup", ("node_id", id)))["networks"]!.ToJsonString());

        // An admin replaces a lost key. The lost key stops working, and the new one gets the same id.
        using var next = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        (await scene.Cluster.RotateNodeKeyAsync(new(id), next)).Require();
        await Wait.ForAsync(
            () => alice.SendAsync("lookup", ("node_id", id)), found => $"{found["public_key"]}" == $"{next.PublicKey}", "the new key", () => scene.Log);
        await Assert.ThrowsAsync<InvalidOperationException>(alice.RegisterAsync);
        var registered = await SucceedAsync(alice, "register", ("listen_addr", "0.0.0.0:4000"), ("public_key", next.PublicKey.ToString()));
        Assert.Equal(id, registered["node_id"]!.GetValue<uint>());
    }

    [Fact]
    public async Task Clients_recognize_the_front_by_the_fingerprint_of_its_certificate()
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=front", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        await using var scene = await FrontScene.StartAsync(["--tls-certificate", file]);
        File.Delete(file);
        using var alice = scene.Connect(fingerprint: certificate.GetCertHashString(HashAlgorithmName.SHA256));
        Assert.NotEqual(0u, await alice.RegisterAsync());
        Assert.Throws<AuthenticationException>(() => scene.Connect(fingerprint: new('0', 64)));
    }

    private static async Task<ushort> FoundAsync(StockClient owner, string name)
    {
        await owner.RegisterAsync();
        return await CreateAsync(owner, name);
    }

    private static async Task<ushort> CreateAsync(StockClient owner, string name, string joinRule = "open", string token = "")
    {
        var created = await SucceedAsync(
            owner,
            "create_network",
            ("node_id", owner.Node),
            ("name", name),
            ("join_rule", joinRule),
            ("token", token),
            ("enterprise", true),
            ("admin_token", ProcessCluster.AdminToken));
        return created["network_id"]!.GetValue<ushort>();
    }

    // Stock clients name node 0 when they send an admin token.
    private static Task<JsonObject> ManageAsync(StockClient client, string type, ushort network, StockClient target) =>
        SucceedAsync(client, type, ("network_id", network), ("node_id", 0), ("target_node_id", target.Node), ("admin_token", ProcessCluster.AdminToken));

    private static async Task<JsonObject> SucceedAsync(StockClient client, string type, params IEnumerable<(string Name, JsonNode? Value)> fields)
    {
        var answer = await client.SendAsync(type, fields);
        Assert.True(answer["error"] is null, $"{type}: {answer}");
        return answer;
    }

    private static Task<uint> RegisterAgainAsync(StockClient client) => Wait.ForAsync<uint>(
        async () =>
        {
            try
            {
                return await client.RegisterAsync();
            }
            catch (InvalidOperationException)
            {
                // The old registry is not back yet.
                return 0;
            }
        },
        node => node != 0,
        "the registration");
}
