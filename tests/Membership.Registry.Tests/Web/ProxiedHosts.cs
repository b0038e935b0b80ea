using System.Net;
using System.Net.Sockets;
using System.Security.Claims;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Web;

/// <summary>Two hosts at their own addresses, behind a real proxy with the manual's block. Only the names, addresses and folders are replaced.</summary>
internal sealed class ProxiedHosts : IAsyncDisposable
{
    private static readonly string[] Addresses = ["127.0.0.2", "127.0.0.3"];

    private readonly TestFolder _folder = new();
    private readonly TestChain _chain = new();
    private readonly int[] _ports = [.. LoopbackPorts.Take(3).Select(address => address.Port)];
    private readonly List<WebApplication> _hosts = [];
    private readonly List<Socket> _sockets = [];
    private ChildProcess? _proxy;

    public Uri Address => new($"https://localhost:{_ports[0]}/vpn/");

    public string ProxyLog => _proxy!.Log;

    public async Task StartAsync(string proxy, MembershipTestCluster cluster, Action<WebApplication>? map = null)
    {
        await File.WriteAllTextAsync(_folder["chain.pem"], $"{_chain.Leaf}\n{_chain.Intermediate}\n");
        await File.WriteAllTextAsync(_folder["key.pem"], _chain.Key);
        await File.WriteAllTextAsync(_folder["authority.pem"], $"{_chain.Root}\n{_chain.Intermediate}\n");
        foreach (var address in Addresses) _hosts.Add(await StartHostAsync(IPAddress.Parse(address), cluster, map));
        _proxy = ManualProxy.Start(proxy, Path.Combine(SourceTree.Root, "src/docs/embed/proxies.md"), _folder.Path, Place, "127.0.0.1");
        using var client = Connect();
        await Wait.UntilAcceptedAsync(
            () => client.GetStringAsync("host"), e => e is HttpRequestException { StatusCode: null } && !_proxy.HasExited, "the proxy");
    }

    public Task StopSecondAsync() => _hosts[1].StopAsync();

    /// <summary>Lets the address of the stopped host go silent. Linux drops the packets of new connections while the queue of a listener is full.</summary>
    public void SilenceSecond()
    {
        foreach (var port in _ports[1..])
        {
            var address = new IPEndPoint(IPAddress.Parse(Addresses[1]), port);
            var listener = NewSocket();
            listener.Bind(address);
            listener.Listen(0);
            NewSocket().Connect(address);
        }
    }

    /// <summary>Returns a client with HTTP/2 that signs with the key, if there is one.</summary>
    public HttpClient Connect(NodeKey? key = null)
    {
        var connections = new SocketsHttpHandler { UseProxy = false };
        connections.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509Certificate2.CreateFromPem(_chain.Root) },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        return new(key is null ? connections : new NodeSigningHandler(key, connections))
        {
            BaseAddress = Address,
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = Wait.Limit,
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (_proxy is not null) await _proxy.KillAsync();
        foreach (var host in _hosts) await host.DisposeAsync();
        foreach (var socket in _sockets) socket.Dispose();
        _chain.Dispose();
        _folder.Dispose();
    }

    private Socket NewSocket()
    {
        _sockets.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        return _sockets[^1];
    }

    private string Place(string block)
    {
        (string Old, string New)[] places =
        [
            ("8443", $"{_ports[0]}"), (":8080", $":{_ports[1]}"), (":8081", $":{_ports[2]}"),
            ("10.0.0.1", Addresses[0]), ("10.0.0.2", Addresses[1]), ("vpn.example.com", "localhost"),
        ];
        return places.Aggregate(block, (text, place) => text.Replace(place.Old, place.New, StringComparison.Ordinal));
    }

    private async Task<WebApplication> StartHostAsync(IPAddress address, MembershipTestCluster cluster, Action<WebApplication>? map)
    {
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false", "--AllowedHosts=localhost"]);
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(address, _ports[1]);
            kestrel.Listen(address, _ports[2], listen => listen.UseHttps(X509Certificate2.CreateFromPem(_chain.Leaf, _chain.Key)));
        });
        builder.Services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures();
        var web = builder.Build();
        web.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        web.UseAuthentication();
        web.UseAuthorization();
        SignatureFormTests.MapSocket(web);
        web.MapMembershipApi();
        web.MapGet("/host", () => $"{address}");
        web.Map("/echo/{*rest}", async (ClaimsPrincipal user, HttpRequest request) =>
            $"{user.GetNode()} {await new StreamReader(request.Body).ReadToEndAsync()} {request.Scheme} {request.Protocol}").RequireAuthorization();
        map?.Invoke(web);
        await web.StartAsync();
        return web;
    }
}
