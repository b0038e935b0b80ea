using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Claims;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Membership.Client;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Web;

/// <summary>Runs real proxies with the blocks of the manual's page. The test replaces only their names, addresses and folders.</summary>
[Trait("Category", "Slow")]
public sealed class ProxyTests : IDisposable
{
    // A web server offers 100 streams on one connection of HTTP/2.
    private const int Streams = 120;

    private readonly TestFolder _folder = new();
    private readonly TestChain _chain = new();
    private readonly int[] _ports = [.. LoopbackPorts.Take(3).Select(address => address.Port)];

    [FactNeeding("nginx")]
    public Task Nginx_passes_on_signed_requests_streams_and_WebSockets()
    {
        string[] buffers = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        var paths = string.Concat(buffers.Select(name => $"{name}_temp_path {_folder[name]};"));
        var process = $"daemon off; master_process off; pid {_folder["pid"]};";
        File.WriteAllText(_folder["nginx.conf"], $$"""{{process}} events { worker_connections 768; } http { access_log off; {{paths}} {{Block("nginx")}} }""");
        return TryAsync(["nginx", "-e", "stderr", "-c", _folder["nginx.conf"]], "HTTP/1.1");
    }

    [FactNeeding("caddy")]
    public Task Caddy_passes_on_signed_requests_streams_and_WebSockets()
    {
        File.WriteAllText(_folder["Caddyfile"], $"{{\nadmin off\nauto_https off\ndefault_bind 127.0.0.1\n}}\n{Block("caddyfile")}");
        return TryAsync(["caddy", "run", "--config", _folder["Caddyfile"]], "HTTP/2");
    }

    public void Dispose()
    {
        _chain.Dispose();
        _folder.Dispose();
    }

    private string Block(string language)
    {
        var block = File.ReadAllText(Path.Combine(SourceTree.Root, "src/docs/embed/proxies.md")).Split($"```{language}\n")[1].Split("```")[0];
        (string Old, string New)[] places =
        [
            ("listen 8443", $"listen 127.0.0.1:{_ports[0]}"), (":8443", $":{_ports[0]}"), (":8080", $":{_ports[1]}"), (":8081", $":{_ports[2]}"),
            ("10.0.0.1", "127.0.0.1"), ("10.0.0.2", "127.0.0.1"), ("vpn.example.com", "localhost"), ("/etc/vpn", _folder.Path),
        ];
        return places.Aggregate(block, (text, place) => text.Replace(place.Old, place.New, StringComparison.Ordinal));
    }

    private async Task TryAsync(string[] command, string protocolToHost)
    {
        await File.WriteAllTextAsync(_folder["chain.pem"], $"{_chain.Leaf}\n{_chain.Intermediate}\n");
        await File.WriteAllTextAsync(_folder["key.pem"], _chain.Key);
        await File.WriteAllTextAsync(_folder["authority.pem"], $"{_chain.Root}\n{_chain.Intermediate}\n");
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var (node, peer) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = node, Name = "ops" })).Require().Network;
        await using var web = await StartHostAsync(cluster);
        var folders = new Dictionary<string, string> { ["XDG_DATA_HOME"] = _folder.Path, ["XDG_CONFIG_HOME"] = _folder.Path };
        await using var proxy = ChildProcess.Start(command, folders);
        using var signed = ClientOf(new NodeSigningHandler(node.Key, NewConnections()));
        using var admin = ClientOf(NewConnections());
        admin.DefaultRequestHeaders.Authorization = new("Bearer", MembershipTestCluster.AdminToken);
        await Wait.UntilAcceptedAsync(
            () => signed.GetStringAsync("echo"), e => e is HttpRequestException { StatusCode: null } && !proxy.HasExited, "the proxy");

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
            Assert.Equal((target, $"1 7 https {protocolToHost}"), (target, await answer.Content.ReadAsStringAsync()));
        }

        Assert.Equal("1", await SignatureFormTests.AskSocketAsync(new($"wss://localhost:{_ports[0]}/vpn/socket"), signed, HttpVersion.Version11));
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

    private async Task<WebApplication> StartHostAsync(MembershipTestCluster cluster)
    {
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, _ports[1]);
            kestrel.Listen(IPAddress.Loopback, _ports[2], listen => listen.UseHttps(X509Certificate2.CreateFromPem(_chain.Leaf, _chain.Key)));
        });
        builder.Services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures();
        var web = builder.Build();
        web.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        web.UseAuthentication();
        web.UseAuthorization();
        SignatureFormTests.MapSocket(web);
        web.MapMembershipApi();
        web.Map("/echo/{*rest}", async (ClaimsPrincipal user, HttpRequest request) =>
            $"{user.GetNode()} {await new StreamReader(request.Body).ReadToEndAsync()} {request.Scheme} {request.Protocol}").RequireAuthorization();
        await web.StartAsync();
        return web;
    }

    private HttpClient ClientOf(HttpMessageHandler handler) => new(handler)
    {
        BaseAddress = new($"https://localhost:{_ports[0]}/vpn/"),
        DefaultRequestVersion = HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Timeout = Wait.Limit,
    };

    private SocketsHttpHandler NewConnections() => new()
    {
        UseProxy = false,
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { X509Certificate2.CreateFromPem(_chain.Root) },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        },
    };
}
