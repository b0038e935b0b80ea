using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Tests.Web;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Defaults;

/// <summary>The ways in which a call reaches the registry.</summary>
public enum EntryPoint
{
    /// <summary>In the replica's process.</summary>
    Embedded,

    /// <summary>The client port.</summary>
    Tcp,

    /// <summary>The HTTP API.</summary>
    Http,
}

/// <summary>A test cluster of one replica, with a registry admin's client for each entry point. No rate limit interferes.</summary>
internal sealed class EntryPoints : IAsyncDisposable
{
    private const int Plenty = 100_000;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private RegistryServer _server = null!;
    private SignedService _service = null!;
    private ScriptedReplica _relay = null!;
    private MembershipClient _overTcp = null!;
    private MembershipClient _overHttp = null!;

    public static TheoryData<EntryPoint> All => [.. Enum.GetValues<EntryPoint>()];

    public static TheoryData<EntryPoint> Remote => [EntryPoint.Tcp, EntryPoint.Http];

    public MembershipTestCluster Cluster { get; private set; } = null!;

    public IMembership this[EntryPoint entry] => entry switch
    {
        EntryPoint.Tcp => _overTcp,
        EntryPoint.Http => _overHttp,
        _ => Cluster.Client,
    };

    public static async Task<EntryPoints> StartAsync(MembershipTestClusterOptions? options = null)
    {
        var entries = new EntryPoints { Cluster = await MembershipTestCluster.StartAsync(1, options) };
        await entries.ServeAsync();
        return entries;
    }

    /// <summary>Sends a request without a client, which would add its own defaults.</summary>
    public async Task<JsonElement> SendAsync(EntryPoint entry, string command, string json)
    {
        if (entry == EntryPoint.Tcp)
        {
            using var connection = await RawClient.ConnectAsync(_server.EndPoint);
            return (await connection.AskAsync(json)).Fields;
        }

        Assert.Equal(EntryPoint.Http, entry);
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.PostAsync($"/v1/{command}", body);
        return await response.Content.ReadFromJsonAsync<JsonElement>();
    }

    /// <summary>Sends the JSON members as a registry admin. Returns <c>ok</c>, or the code and the field of the rejection.</summary>
    public async Task<string> AskAsync(EntryPoint entry, string command, string members)
    {
        var response = await SendAsync(entry, command, $$"""{"type":"{{command}}","admin_token":"{{MembershipTestCluster.AdminToken}}",{{members}}}""");
        if (!response.TryGetProperty("code", out var code)) return "ok";
        return response.TryGetProperty("field", out var field) ? $"{code} {field}" : $"{code}";
    }

    public async ValueTask DisposeAsync()
    {
        await _overTcp.DisposeAsync();
        await _overHttp.DisposeAsync();
        await _relay.DisposeAsync();
        _http.Dispose();
        await _service.DisposeAsync();
        await _server.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    private async Task ServeAsync()
    {
        _server = new(Cluster.Leader.Handlers, new()
        {
            EndPoint = new(IPAddress.Loopback, 0), FailedCredentialsPerMinute = Plenty, NodeMutationsPerSecond = Plenty, NodeMutationsBurst = Plenty,
            CallerWorkPerSecond = Plenty, CallerWorkBurst = Plenty,
        });
        await _server.StartAsync();
        _service = await SignedService.StartAsync(
            services => services.UseMembershipTestReplica(Cluster.Leader).AddSingleton(_server).AddSingleton(Cluster.Leader.Handlers),
            web => web.MapMembershipApi());
        _http.BaseAddress = _service.Address;

        // The library has no HTTP client, so a relay posts the requests of a TCP client.
        _relay = ScriptedReplica.Start(async request => (await SendAsync(EntryPoint.Http, request.Type, request.Text)).GetRawText());
        var options = Clients.Options(_relay) with { Cluster = Cluster.ClusterId, LearnsReplicas = false, TimeProvider = Cluster.Time };
        var admin = ClientIdentity.AdminToken(MembershipTestCluster.AdminToken);
        _overHttp = new(options, admin);
        _overTcp = new(options with { Replicas = [new($"{_server.EndPoint.Address}", _server.EndPoint.Port)] }, admin);
    }
}
