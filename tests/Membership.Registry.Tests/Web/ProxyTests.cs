using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Membership.Client;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Membership.Registry.Tests.Web;

/// <summary>Runs real proxies with the blocks of the manual's page.</summary>
public sealed class ProxyTests
{
    // A web server offers 100 streams on one connection of HTTP/2.
    private const int Streams = 120;

    private const int RequestBytesMax = 4 << 20;

    private const string NginxTimeout = "upstream timed out";

    // The longest wait of a watch is 30 s.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(35);

    [Trait("Category", "Slow")]
    [FactNeeding("nginx", Needs.SecondLoopback)]
    public Task Nginx_passes_on_signed_requests_streams_and_WebSockets() => PassOnAsync("nginx");

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Caddy, Needs.SecondLoopback)]
    public Task Caddy_passes_on_signed_requests_streams_and_WebSockets() => PassOnAsync("caddy");

    [Trait("Category", "Slow")]
    [FactNeeding("nginx", Needs.Linux)]
    public Task Nginx_hides_a_stopped_host_and_a_silent_one() => LoseHostAsync("nginx");

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Caddy, Needs.Linux)]
    public Task Caddy_hides_a_stopped_host_and_a_silent_one() => LoseHostAsync("caddy");

    [Trait("Category", "Slow")]
    [FactNeeding("nginx", Needs.Linux)]
    public async Task Nginx_skips_an_unreachable_host_for_most_requests()
    {
        const int Requests = 20;
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync("nginx", cluster);
        await hosts.StopSecondAsync();
        hosts.SilenceSecond();
        using var client = hosts.Connect();
        for (var i = 0; i < Requests; i++) await client.GetStringAsync("host");

        // Plain round robin would try the unreachable host for at least half of the requests.
        Assert.InRange(hosts.ProxyLog.AsSpan().Count(NginxTimeout), 1, Requests / 4);
    }

    [Trait("Category", "Slow")]
    [FactNeeding("nginx", Needs.SecondLoopback)]
    public Task Nginx_keeps_using_hosts_that_have_dropped_a_connection() => DropConnectionsAsync("nginx");

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Caddy, Needs.SecondLoopback)]
    public Task Caddy_keeps_using_hosts_that_have_dropped_a_connection() => DropConnectionsAsync("caddy");

    [Trait("Category", "Slow")]
    [FactNeeding("nginx", Needs.SecondLoopback)]
    public Task Nginx_forwards_a_request_of_the_maximum_size() => UploadAsync("nginx", RequestBytesMax);

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Caddy, Needs.SecondLoopback)]
    public Task Caddy_does_not_truncate_large_bodies() => UploadAsync("caddy", RequestBytesMax, RequestBytesMax + 1, 2 * RequestBytesMax);

    [Trait("Category", "Nightly")]
    [FactNeeding("nginx", Needs.Caddy, Needs.SecondLoopback)]
    public Task No_proxy_cuts_a_late_answer_or_a_quiet_stream() => Task.WhenAll(StayQuietAsync("nginx"), StayQuietAsync("caddy"));

    private static async Task UploadAsync(string proxy, params int[] sizes)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync(proxy, cluster, web => web.MapPost("/upload", async (Stream body) => Convert.ToHexString(await SHA256.HashDataAsync(body))));
        using var client = hosts.Connect();

        // The body must also survive a retry on the other host.
        await hosts.StopSecondAsync();
        foreach (var body in sizes.Select(RandomNumberGenerator.GetBytes))
        {
            await SendAsync(body, HttpVersion.Version11, length: null);
            await SendAsync(body, HttpVersion.Version11, body.Length);
            await SendAsync(body, HttpVersion.Version20, length: null);
            await SendAsync(body, HttpVersion.Version20, body.Length);
        }

        async Task SendAsync(byte[] body, Version version, int? length)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "upload") { Version = version, Content = new ByteArrayContent(body) };
            request.Content.Headers.ContentLength = length;
            using var response = await client.SendAsync(request);
            Assert.Equal(Convert.ToHexString(SHA256.HashData(body)), await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        }
    }

    // In a reconnect storm, all hosts drop some connections at the same time.
    private static async Task DropConnectionsAsync(string proxy)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync(proxy, cluster, web => web.MapPost("/drop", (HttpContext context) => context.Abort()));
        using var client = hosts.Connect();
        for (var i = 0; i < 4; i++)
        {
            using var dropped = await client.PostAsync("drop", content: null);
            Assert.Equal(HttpStatusCode.BadGateway, dropped.StatusCode);
        }

        using var served = await client.GetAsync("host");
        Assert.Equal(HttpStatusCode.OK, served.StatusCode);
    }

    private static async Task LoseHostAsync(string proxy)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var node = await SignedService.AddMemberAsync(cluster);
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync(proxy, cluster);
        using var signed = hosts.Connect(node.Key);
        Assert.NotEqual(await signed.GetStringAsync("host"), await signed.GetStringAsync("host"));

        await hosts.StopSecondAsync();
        await ChangeAsync();

        hosts.SilenceSecond();
        await ChangeAsync();

        // nginx skips the stopped host for a few seconds, so keep writing until a request has run into the connect timeout.
        if (proxy == "nginx") await Wait.ForAsync(ChangeAsync, log => log.Contains(NginxTimeout, StringComparison.Ordinal), "a connect timeout");

        // A proxy has more ways to fail with a body than without one.
        async Task<string> ChangeAsync()
        {
            for (var i = 0; i < 4; i++)
            {
                using var answer = await signed.PutAsJsonAsync("echo", i);
                Assert.StartsWith($"1 {i} https", await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(), StringComparison.Ordinal);
            }

            return hosts.ProxyLog;
        }
    }

    private static async Task StayQuietAsync(string proxy)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync(proxy, cluster, web => web.MapGet("/quiet/{first?}", async (HttpResponse response, string? first) =>
        {
            if (first is not null) await response.WriteAsync($"{first} ");
            await Task.Delay(Quiet);
            await response.WriteAsync("last");
        }));
        using var client = hosts.Connect();
        Assert.Equal(["last", "first last"], await Task.WhenAll(client.GetStringAsync("quiet"), client.GetStringAsync("quiet/first")));
    }

    private static async Task PassOnAsync(string proxy)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var (node, peer) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = node, Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        await using var hosts = new ProxiedHosts();
        await hosts.StartAsync(proxy, cluster);
        using var signed = hosts.Connect(node.Key);
        using var admin = hosts.Connect();
        admin.DefaultRequestHeaders.Authorization = new("Bearer", MembershipTestCluster.AdminToken);

        List<StreamReader> streams = [];
        for (var i = 0; i < Streams; i++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "v1/watch_peers");
            (request.Version, request.VersionPolicy) = (admin.DefaultRequestVersion, admin.DefaultVersionPolicy);
            request.Content = JsonContent.Create(new { node_id = node.Id.Value, follow = true });
            var answer = (await admin.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
            streams.Add(new(await answer.Content.ReadAsStreamAsync()));
        }

        // The proxy replaces the headers that a client has made up.
        signed.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/other");
        signed.DefaultRequestHeaders.Add("X-Forwarded-Host", "other.example");
        foreach (var target in new[] { "echo", "echo/vpn/echo", "echo/a%40b%2Bc%2Fd%20e/%C3%A4?key=%2B%2F%3D&b" })
        {
            using var answer = await signed.PutAsJsonAsync(target, 7);
            Assert.Equal((target, "1 7 https HTTP/1.1"), (target, await answer.Content.ReadAsStringAsync()));
        }

        Assert.Equal("1", await SignatureFormTests.AskSocketAsync(new($"wss://{hosts.Address.Authority}/vpn/socket"), signed, HttpVersion.Version11));
        using var joined = await admin.PostAsJsonAsync("v1/join_network", new { node_id = peer.Id.Value, network_id = network.Value });
        joined.EnsureSuccessStatusCode();
        await Task.WhenAll(streams.Select(ReadUntilPeerAsync)).WaitAsync(Wait.Limit);
    }

    private static async Task ReadUntilPeerAsync(StreamReader stream)
    {
        using (stream)
        {
            while (await stream.ReadLineAsync() is { } line)
            {
                if (line.StartsWith("data:", StringComparison.Ordinal) && JsonElement.Parse(line[5..]).GetProperty("peers").GetArrayLength() == 1) return;
            }
        }

        Assert.Fail("The stream has ended.");
    }
}
