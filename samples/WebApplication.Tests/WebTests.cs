using System.Net;
using System.Net.Http.Json;
using Membership;
using Membership.Client;
using Membership.Testing;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace SmallRegistry.Tests;

/// <summary>The whole application, with its routes, its webhook and its job.</summary>
public sealed class WebTests
{
    private const string OperatorToken = "a-token-of-an-operator";

    [Fact]
    public async Task A_team_is_created_once_despite_a_lost_answer_and_reaches_the_webhook()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        using var webhook = new Receiver("network.created");
        await using var factory = new WebApplicationFactory<Program>();
        using var http = factory.WithWebHostBuilder(host => host.UseSetting("OperatorToken", OperatorToken).ConfigureTestServices(services => services
            .UseMembershipTestCluster(cluster)
            .ConfigureHttpClientDefaults(client => client.ConfigurePrimaryHttpMessageHandler(() => webhook)))).CreateClient();
        var nodes = await cluster.AddNodesAsync(2);
        var team = new { Name = "ops", Owner = nodes[0].Id.Value, Members = new[] { nodes[1].Id.Value } };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.PostAsJsonAsync("/teams", team)).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", OperatorToken);
        http.DefaultRequestHeaders.Add("Idempotency-Key", $"{Guid.NewGuid()}");

        cluster.FailNextChange(ChangeFailure.AnswerLost);
        Assert.Contains("outcome_unknown", await (await http.PostAsJsonAsync("/teams", team)).Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal("""{"network":1}""", await (await http.PostAsJsonAsync("/teams", team)).Content.ReadAsStringAsync());
        await webhook.Received.WaitAsync(TimeSpan.FromSeconds(60));

        http.DefaultRequestHeaders.Clear();
        http.DefaultRequestHeaders.Authorization = new("Bearer", MembershipTestCluster.AdminToken);
        Assert.Contains("ops", await (await http.PostAsJsonAsync("/v1/list_networks", new { })).Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Enrolled_machines_get_each_other_as_WireGuard_peers_until_one_is_kicked()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var factory = new WebApplicationFactory<Program>();
        var app = factory.WithWebHostBuilder(host => host.ConfigureTestServices(services => services
            .UseMembershipTestCluster(cluster)
            .ConfigureHttpClientDefaults(client => client.ConfigurePrimaryHttpMessageHandler(() => new Receiver("network.created")))));
        var office = (await cluster.Client.CreateNetworkAsync(new() { Creator = await cluster.AddNodeAsync(), Name = "office" })).Require().Network;
        var joinKey = (await cluster.Client.CreateJoinKeyAsync(office, new() { Enrols = true, Uses = 2 })).Require().Key;
        var (keys, tunnel) = (new[] { cluster.NewKey(), cluster.NewKey() }, Convert.ToBase64String(new byte[32]));
        var machines = Array.ConvertAll(keys, key => app.CreateDefaultClient(new NodeSigningHandler(key)));
        foreach (var (machine, key) in machines.Zip(keys)) (await machine.PostAsJsonAsync("/enrol", Enrolment.Create(key, joinKey, "test"))).EnsureSuccessStatusCode();

        Assert.Equal(HttpStatusCode.BadRequest, await PublishAsync(machines[0], "192.0.2.1:51820\nAllowedIPs = ::/0"));
        Assert.Equal(HttpStatusCode.NoContent, await PublishAsync(machines[0], "192.0.2.1:51820"));
        Assert.Equal(HttpStatusCode.Conflict, await PublishAsync(machines[1], "192.0.2.2:51820"));
        await ExpectPeerAsync(", 100.64.0.1/32");

        // An admin moves the first machine, which then enrols again. An address that is not in the range is rejected.
        var first = Scope.Of(office, new(2));
        (await cluster.Client.SetValueAsync(first, "wireguard.number", "4194302")).Require();
        (await machines[0].PostAsJsonAsync("/enrol", Enrolment.Create(keys[0], joinKey, "test"))).EnsureSuccessStatusCode();
        await ExpectPeerAsync(", 100.127.255.254/32");
        foreach (var text in new[] { "0", "4194303", "02", "10.0.0.9" })
            Assert.Equal(Code.ValueInvalid, (await cluster.Client.SetValueAsync(first, "wireguard.number", text)).Code);
        (await cluster.Client.SetValueAsync(first, "wireguard.number", "100.64.0.9")).Require();
        await ExpectPeerAsync(", 100.64.0.9/32");

        // Under either kind of suspension, the machine learns of it and cannot replace its tunnel.
        Func<bool, Transaction>[] suspensions =
            [on => new Transaction().SetNodeSuspended(new(2), on), on => new Transaction().SetMemberSuspended(office, new(2), on)];
        foreach (var suspend in suspensions)
        {
            (await cluster.Client.RunTransactionAsync(suspend(true))).Require();
            Assert.Contains("\"code\":\"suspended\"", await EnrolAgainAsync(), StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.Forbidden, await PublishAsync(machines[0], "192.0.2.66:51820"));
            (await cluster.Client.RunTransactionAsync(suspend(false))).Require();
            await ExpectPeerAsync(", 100.64.0.9/32");
        }

        (await cluster.Client.KickMemberAsync(office, new(2))).Require();
        Assert.Equal("", await machines[1].GetStringAsync("/networks/1/wireguard"));
        Assert.Equal(HttpStatusCode.Forbidden, (await machines[0].GetAsync("/networks/1/wireguard")).StatusCode);

        async Task<string> EnrolAgainAsync() =>
            await (await machines[0].PostAsJsonAsync("/enrol", Enrolment.Create(keys[0], joinKey, "test"))).Content.ReadAsStringAsync();

        async Task ExpectPeerAsync(string ipv4) => Assert.Equal(
            $"[Peer]\nPublicKey = {tunnel}\nEndpoint = 192.0.2.1:51820\nAllowedIPs = fd6d:656d:6272:1::0:2/128{ipv4}\n",
            await machines[1].GetStringAsync("/networks/1/wireguard"));

        async Task<HttpStatusCode> PublishAsync(HttpClient machine, string endpoint) => (await machine.PutAsJsonAsync("/me/tunnel", new { key = tunnel, endpoint })).StatusCode;
    }

    [Fact]
    public async Task A_suspended_host_cannot_change_its_address_and_survives_the_cleanup()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var nodes = await cluster.AddNodesAsync(2);
        (await cluster.Client.SetNodeSuspendedAsync(nodes[0], suspended: true)).Require();
        using var webhook = new Receiver("node.deregistered");
        await using var factory = new WebApplicationFactory<Program>();
        using var http = factory.WithWebHostBuilder(host => host.UseSetting("HostLifetime", "00:00:00.2").UseSetting("OperatorToken", OperatorToken)
            .ConfigureTestServices(services => services
                .UseMembershipTestCluster(cluster)
                .ConfigureHttpClientDefaults(client => client.ConfigurePrimaryHttpMessageHandler(() => webhook)))).CreateClient();
        http.DefaultRequestHeaders.Authorization = new("Bearer", OperatorToken);
        http.DefaultRequestHeaders.Add("Node-Secret", "lost");

        await RegisterAsync(nodes[0], "lost");
        Assert.Equal(HttpStatusCode.Forbidden, (await http.PutAsJsonAsync("/me/address", new { Address = "new" })).StatusCode);

        // The second host reports later, so the cleanup has passed the first one when it removes the second.
        await RegisterAsync(nodes[1], "idle");
        await webhook.Received.WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Equal("old", $"{(await cluster.Client.GetValueAsync(nodes[0].Id, "address")).Require().Content}");

        async Task RegisterAsync(TestNode node, string name) =>
            (await http.PostAsJsonAsync("/hosts", new { Key = $"{node.Key.PublicKey}", name, Address = "old", Secret = name })).EnsureSuccessStatusCode();
    }

    /// <summary>Stands in for the receiver of the webhook, and waits for one action.</summary>
    private sealed class Receiver(string action) : HttpMessageHandler
    {
        private readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Received => _received.Task;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if ((await request.Content!.ReadAsStringAsync(cancellationToken)).Contains(action, StringComparison.Ordinal)) _received.TrySetResult();
            return new(HttpStatusCode.OK);
        }
    }
}
