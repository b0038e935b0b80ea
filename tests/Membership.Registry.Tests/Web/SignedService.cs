using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Web;

/// <summary>A web application on loopback whose routes need a signed request.</summary>
internal sealed class SignedService(WebApplication web) : IAsyncDisposable
{
    /// <summary>The name that all instances share, as behind a load balancer.</summary>
    public const string Host = "vpn.example";

    private readonly HttpClient _http = new(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, AutomaticDecompression = DecompressionMethods.GZip });

    public Uri Address => new(web.Urls.Single());

    public IServiceProvider Services => web.Services;

    public static Task<SignedService> StartAsync(TestReplica replica, Action<NodeSignatureOptions>? configure = null) => StartAsync(services =>
        services.UseMembershipTestReplica(replica).AddAuthentication().AddNodeSignatures(configure ?? (options => options.Hosts.Add(Host))));

    public static async Task<SignedService> StartAsync(Action<IServiceCollection> add, Action<WebApplication>? map = null)
    {
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false", "--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        add(builder.Services);
        var web = builder.Build();
        var routes = web.MapGroup("/").WithMembershipProblems();
        routes.Map("/echo/{*rest}", EchoAsync).RequireAuthorization();
        routes.Map("/{network}/echo", EchoAsync).RequireMember();
        routes.MapGet("/{network}/member", () => "ok").RequireMember();
        routes.MapGet("/{network}/admin", () => "ok").RequireMember(Role.Admin);
        routes.MapGet("/{network}/db", () => "ok").RequireMember(tag: "db");
        routes.MapGet("/unavailable", string () => throw new Replication.ReplicaUnavailableException("No leader answers."));
        routes.MapGet("/unnamed", () => "ok").RequireMember();
        routes.MapGet("/first", () => "ok").RequireAuthorization(policy => policy.AddRequirements(new MemberRequirement { Network = new(1) }));
        routes.MapGet("/{network}/join", async (NetworkId network, HttpContext http) => (await http.RequestServices.GetRequiredService<IMembership>()
            .As(http.User.GetActor()).RunTransactionAsync(new Transaction().JoinNetwork(http.User.GetNode(), network))).Require().Steps.Length)
            .RequireAuthorization().AllowNonMembers();
        map?.Invoke(web);
        try
        {
            await web.StartAsync();
            return new(web);
        }
        catch
        {
            await web.DisposeAsync();
            throw;
        }
    }

    /// <summary>Adds a node that passes ordinary authorization, because it has a network of its own.</summary>
    public static async Task<TestNode> AddMemberAsync(MembershipTestCluster cluster)
    {
        var node = await cluster.AddNodeAsync();
        await AdmitAsync(cluster, node);
        return node;
    }

    public static async Task AdmitAsync(MembershipTestCluster cluster, NodeId node) =>
        (await cluster.Client.CreateNetworkAsync(new() { Creator = node, Name = $"of-{node}" })).Require();

    /// <summary>Returns the request that the client's handler would send.</summary>
    public static async Task<Recorded> SignAsync(NodeKey key, TimeProvider time, string target = "/echo", string? body = null, string? certificate = null, string host = Host)
    {
        using var recorder = new Recorder();
        using var signer = new HttpClient(new NodeSigningHandler(key, recorder) { Time = time, Certificate = certificate is null ? null : () => certificate });
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, $"http://{host}{target}") { Content = body is null ? null : new StringContent(body) };
        using var answer = await signer.SendAsync(request);
        var headers = request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? []).Where(header => header.Key != "Content-Length");
        return new(request.Method, target, new(headers.ToDictionary(header => header.Key, header => $"{header.Value}"), StringComparer.OrdinalIgnoreCase) { ["Host"] = host }, body);
    }

    /// <summary>Returns the text of a success, or the status and the code of the problem details.</summary>
    public async Task<string> AskAsync(Recorded request)
    {
        using var answer = await SendAsync(request);
        if (answer.IsSuccessStatusCode) return await answer.Content.ReadAsStringAsync();
        return answer.Content.Headers.ContentType?.MediaType == "application/problem+json"
            ? $"{(int)answer.StatusCode} {(await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("code")}"
            : $"{(int)answer.StatusCode}";
    }

    public async Task<HttpResponseMessage> SendAsync(Recorded recorded)
    {
        using var request = new HttpRequestMessage(recorded.Method, new Uri(Address, recorded.Target));
        if (recorded.Body is not null) request.Content = new ByteArrayContent(System.Text.Encoding.UTF8.GetBytes(recorded.Body));
        foreach (var (name, value) in recorded.Headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, value)) request.Content?.Headers.TryAddWithoutValidation(name, value);
        }

        return await _http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await web.DisposeAsync();
    }

    private static async Task<string> EchoAsync(ClaimsPrincipal user, HttpRequest request) =>
        $"{user.GetNode()}:{await new StreamReader(request.Body).ReadToEndAsync()}";

    private sealed class Recorder : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => Task.FromResult(new HttpResponseMessage());
    }
}

/// <summary>A request that a test can change, or send several times.</summary>
internal sealed record Recorded(HttpMethod Method, string Target, Dictionary<string, string> Headers, string? Body)
{
    /// <summary>Returns the request with another header; null removes the header.</summary>
    public Recorded With(string name, string? value)
    {
        var headers = new Dictionary<string, string>(Headers, StringComparer.OrdinalIgnoreCase) { [name] = value! };
        if (value is null) headers.Remove(name);
        return this with { Headers = headers };
    }
}
