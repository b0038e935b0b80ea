using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Defaults;

/// <summary>Beyond loopback, both ends need TLS for a join key, unless they opt out. Forwarded headers and a stub stand in for other machines.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class PlaintextJoinKeyTests(SharedReplica shared)
{
    [Theory]
    [InlineData("192.0.2.7", "http", false, false)]
    [InlineData("192.0.2.7", "http", true, true)]
    [InlineData("192.0.2.7", "https", false, true)]
    [InlineData("127.0.0.1", "http", false, true)]
    public async Task A_host_enrols_only_over_a_private_connection(string source, string scheme, bool optsOut, bool isAccepted)
    {
        await using var host = await ServedApplication.StartAsync(
            shared.Host,
            web =>
            {
                web.MapMembershipApi();
                web.MapMembershipEnrolment("/enrol", async machine => TypedResults.Ok(await machine.EnrolAsync()));
            },
            options => options.InsecurePlaintext = optsOut);
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-For", source);
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-Proto", scheme);
        var admin = host.Services.GetRequiredService<IMembership>();
        var network = (await admin.CreateNetworkAsync(new() { Name = Client.Entrance.NewName() })).Require().Network;
        var joinKey = (await admin.CreateJoinKeyAsync(network, new() { Enrols = true })).Require().Key;
        using var key = TestNode.NewKey();
        var enrolment = Enrolment.Create(key, joinKey, ReplicaHost.ClusterId, shared.Host.Time.GetUtcNow());
        var signer = new TestNode(NodeId.Nobody, key);
        var payload = shared.Host.Client().Payload(signer, "enrol_node", ("public_key", $"{key.PublicKey}"), ("key", joinKey));

        using var ofRoute = await host.Http.PostAsJsonAsync("/enrol", enrolment);
        using var ofApi = await host.Http.PostAsJsonAsync("/v1/enrol_node", JsonNode.Parse(RegistryClient.Sign(signer, payload)));

        foreach (var response in new[] { ofRoute, ofApi })
        {
            Assert.Equal(isAccepted ? HttpStatusCode.OK : HttpStatusCode.Forbidden, response.StatusCode);
            Assert.Equal(!isAccepted, (await response.Content.ReadAsStringAsync()).Contains("tls_required", StringComparison.Ordinal));
        }

        Assert.Equal(isAccepted ? 1 : 0, (await admin.ListNodesAsync(network)).Require().Items.Length);
    }

    [Theory]
    [InlineData("http://vpn.example", false, false)]
    [InlineData("http://localhost.vpn.example", false, false)]
    [InlineData("https://vpn.example http://192.0.2.7", false, false)]
    [InlineData("http://vpn.example", true, true)]
    [InlineData("https://vpn.example", false, true)]
    [InlineData("http://localhost http://127.0.0.1 http://[::1]", false, true)]
    public async Task An_agent_sends_its_join_key_only_over_a_private_connection(string hosts, bool optsOut, bool isSent)
    {
        using var key = TestNode.NewKey();
        using var stub = new UnavailableHost();
        var options = new MachineClientOptions
        {
            Hosts = [.. hosts.Split(' ').Select(host => new Uri(host))], JoinKey = "mjk_secret", AllowPlaintextTokens = optsOut, Handler = stub,
        };

        if (!isSent)
        {
            var error = Assert.Throws<ArgumentException>(() => new MachineClient(key, options));
            Assert.Contains(nameof(options.AllowPlaintextTokens), error.Message, StringComparison.Ordinal);
            return;
        }

        await using var machine = new MachineClient(key, options);
        Assert.Contains(options.JoinKey, await stub.FirstBody.Task.WaitAsync(Wait.Limit), StringComparison.Ordinal);
    }

    /// <summary>Records a request instead of sending it.</summary>
    private sealed class UnavailableHost : HttpMessageHandler
    {
        public TaskCompletionSource<string> FirstBody { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            FirstBody.TrySetResult(await request.Content!.ReadAsStringAsync(cancellationToken));
            return new(HttpStatusCode.ServiceUnavailable);
        }
    }
}
