using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Registry.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Limiting;

/// <summary>One way into a registry, with given limits. It turns a request into the bytes that this way needs.</summary>
internal sealed class Entrance : IAsyncDisposable
{
    public const string Tcp = nameof(RegistryServer);
    public const string Own = nameof(RegistryHandlers);
    public const string Api = nameof(MembershipApiEndpoints.MapMembershipApi);
    public const string Page = nameof(MembershipPageEndpoints.MapMembershipPage);
    public const string Enrolment = nameof(MembershipEnrolmentEndpoints.MapMembershipEnrolment);

    private readonly OwnEndpoint _own;

    private Entrance(string name, ServedApplication application)
    {
        Name = name;
        Application = application;
        _own = new(application.Services.GetRequiredService<RegistryHandlers>());
    }

    public string Name { get; }

    public ServedApplication Application { get; }

    public RegistryServer Server => Application.Services.GetRequiredService<RegistryServer>();

    public string Log => ((LogLines)Application.Services.GetRequiredService<ILoggerFactory>()).Text;

    public bool IsHttp => Name is not (Tcp or Own);

    /// <summary>The clock of the limits and the handlers. It stands still unless the test moves it.</summary>
    public FakeTimeProvider Time => (FakeTimeProvider)Application.Services.GetRequiredService<TimeProvider>();

    public static async Task<Entrance> StartAsync(string name, ReplicaHost host, WireOptions limits, HttpProtocols protocols = HttpProtocols.Http1) => new(
        name,
        await ServedApplication.StartAsync(
            host,
            web =>
            {
                web.MapMembershipApi();
                web.MapMembershipPage();
                web.MapMembershipEnrolment("/enrol", async machine => TypedResults.Text($"{await machine.EnrolAsync()}"));
            },
            wire: limits,
            add: services => services.AddSingleton<TimeProvider>(host.StoppedClock()).AddSingleton<ILoggerFactory>(new LogLines())
                .Configure<KestrelServerOptions>(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.UseMembershipLimits().Protocols = protocols))));

    public Task<EntranceClient> ConnectAsync() => EntranceClient.ConnectAsync(
        Name switch { Tcp => Server.EndPoint, Own => _own.EndPoint, _ => new(IPAddress.Loopback, Application.Http.BaseAddress!.Port) }, IsHttp);

    /// <summary>Returns a request with a small answer.</summary>
    public byte[] Small(string? token = RegistryClient.AdminToken) =>
        Name == Page ? Get("api/invites", token) : Command("list_networks", """{"limit":1}""", token);

    /// <summary>Returns an admin's request that runs for as long as the test does.</summary>
    public byte[] Endless() => Name == Page
        ? Get("api/feed", RegistryClient.AdminToken)
        : Command("watch", """{"from_revision":1000000000,"max":1,"wait_ms":30000,"follow":true,"history_of":""}""", RegistryClient.AdminToken);

    /// <summary>Returns a request for <c>status</c> of about the given size.</summary>
    public byte[] Padded(int bytes, string? token) => Command("status", $$"""{"traceparent":"{{new string('x', bytes)}}"}""", token);

    /// <summary>Returns the request with which a machine enrols.</summary>
    public byte[] Enrol(RegistryClient signer, TestNode machine, string joinKey)
    {
        var payload = signer.Payload(machine, "enrol_node", ("public_key", machine.PublicKey), ("key", joinKey));
        if (Name != Enrolment) return Command("enrol_node", RegistryClient.Sign(machine, payload), null);
        var body = System.Text.Json.JsonSerializer.Serialize(Membership.Client.Enrolment.Create(machine.Key, joinKey, ReplicaHost.ClusterId, Time.GetUtcNow()));
        return Encoding.UTF8.GetBytes(
            $"POST /enrol HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}");
    }

    public byte[] Command(string command, string fields, string? token) => Command(IsHttp, command, fields, token);

    public static byte[] Command(bool isHttp, string command, string fields, string? token)
    {
        if (isHttp)
        {
            var header = token is null ? "" : $"Authorization: Bearer {token}\r\n";
            return Encoding.UTF8.GetBytes(
                $"POST /v1/{command} HTTP/1.1\r\nHost: localhost\r\n{header}Content-Type: application/json\r\nContent-Length: {fields.Length}\r\n\r\n{fields}");
        }

        var request = JsonNode.Parse(fields)!.AsObject();
        request.TryAdd("type", command);
        if (token is not null) request["admin_token"] = token;
        return RawClient.Frame(request.ToJsonString());
    }

    public static byte[] Get(string path, string? token) => Encoding.UTF8.GetBytes(
        $"GET /membership/{path} HTTP/1.1\r\nHost: localhost\r\n{(token is null ? "" : $"Authorization: {ServedApplication.Password(token).Value}\r\n")}\r\n");

    public ValueTask DisposeAsync()
    {
        _own.Dispose();
        return Application.DisposeAsync();
    }
}
