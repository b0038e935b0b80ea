using System.Net;
using System.Security.Claims;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Web;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Defaults;

/// <summary>Which routes a node may use without a membership, and without TLS. Forwarded headers stand in for another machine.</summary>
public sealed class MachineRouteAccessTests : IAsyncDisposable
{
    private const string NoMember = "403 not_a_member";

    private readonly Handlers.LogLines _log = new();
    private MembershipTestCluster _cluster = null!;
    private SignedService _service = null!;
    private NetworkId _network;
    private TestNode _owner = null!;

    private IMembership Admin => _cluster.Client;

    public async ValueTask DisposeAsync()
    {
        await _service.DisposeAsync();
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task A_declined_machine_can_only_renew_learn_that_its_access_has_ended_and_log_out()
    {
        await StartAsync();
        var (key, joinKey) = (_cluster.NewKey(), (await Admin.CreateJoinKeyAsync(_network, new() { Enrols = true, RequiresApproval = true })).Require().Key);
        var node = (await Admin.EnrolNodeAsync(key, joinKey)).Require().Node;
        Assert.Equal("403 suspended", await AskAsync(key, HttpMethod.Get, "/echo"));
        Assert.Equal("200", await AskAsync(key, HttpMethod.Get, "/peers"));

        (await Admin.KickMemberAsync(_network, node)).Require();

        Assert.Equal(NoMember, await AskAsync(key, HttpMethod.Get, "/echo"));
        Assert.Equal(NoMember, await AskAsync(key, HttpMethod.Put, "/me/values/name", "\"gateway\""));
        Assert.Equal(Code.NotAMember, (await Admin.As(ClientIdentity.Node(node, key)).SetValueAsync(node, "name", "gateway")).Code);
        Assert.Equal("204", await AskAsync(key, HttpMethod.Post, "/me/renewal"));
        Assert.Equal("404", await AskAsync(key, HttpMethod.Get, "/peers"));
        Assert.Equal("204", await AskAsync(key, HttpMethod.Post, "/me/logout"));
        Assert.Matches("on /echo.*AllowNonMembers", _log.Text);
    }

    [Theory]
    [InlineData("/convention")]
    [InlineData("/attribute")]
    public async Task A_route_that_opts_in_lets_a_new_node_accept_an_invite(string route)
    {
        await StartAsync();
        var node = await _cluster.AddNodeAsync();
        (await Admin.InviteToNetworkAsync(_network, _owner, node)).Require();
        Assert.Equal(NoMember, await AskAsync(node.Key, HttpMethod.Get, "/echo"));

        (await Admin.SetNodeSuspendedAsync(node, suspended: true)).Require();
        Assert.Equal("403 suspended", await AskAsync(node.Key, HttpMethod.Post, route));
        (await Admin.SetNodeSuspendedAsync(node, suspended: false)).Require();

        Assert.Equal("200", await AskAsync(node.Key, HttpMethod.Post, route));
        Assert.Equal("200", await AskAsync(node.Key, HttpMethod.Get, "/echo"));
        Assert.Equal("204", await AskAsync(node.Key, HttpMethod.Put, "/me/values/name", "\"laptop\""));
    }

    [Theory]
    [InlineData("http", false, true)]
    [InlineData("http", true, false)]
    [InlineData("https", false, false)]
    public async Task The_routes_of_the_library_need_TLS_beyond_loopback_except_for_renewals(string scheme, bool optsOut, bool isRejected)
    {
        await StartAsync(optsOut);
        (HttpMethod Method, string Target, bool NeedsTls)[] routes =
        [
            (HttpMethod.Post, "/me/renewal", false), (HttpMethod.Get, "/echo", false), (HttpMethod.Get, "/peers", true), (HttpMethod.Get, "/own-peers", true),
            (HttpMethod.Put, "/me/values/name", true), (HttpMethod.Put, "/me/key", true), (HttpMethod.Post, "/me/logout", true),
        ];

        foreach (var (method, target, needsTls) in routes)
        {
            var response = await AskAsync(_owner.Key, method, target, method == HttpMethod.Put ? "{}" : null, scheme);
            Assert.Equal(isRejected && needsTls, response == "403 tls_required");
            Assert.DoesNotContain("401", response, StringComparison.Ordinal);
        }

        Assert.Equal(isRejected, _log.Text.Contains("X-Forwarded-Proto", StringComparison.Ordinal));
    }

    private async Task StartAsync(bool allowsPlaintext = false)
    {
        _cluster = await MembershipTestCluster.StartAsync(1);
        _service = await SignedService.StartAsync(
            services => services.UseMembershipTestReplica(_cluster.Leader).AddSingleton<ILoggerFactory>(_log)
                .Configure<RegistryOptions>(registry => registry.InsecurePlaintext = allowsPlaintext).AddAuthentication().AddNodeSignatures(),
            web =>
            {
                web.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto });
                web.UseAuthentication().UseAuthorization();
                web.MapMembershipMachines();
                web.MapMembershipPeers("/own-peers", [], peer => peer.Node.Value);
                web.MapPost("/convention", AcceptAsync).RequireAuthorization().AllowNonMembers();
                web.MapPost("/attribute", [AllowNonMembers] (ClaimsPrincipal user) => AcceptAsync(user)).RequireAuthorization();
            });
        _owner = await _cluster.AddNodeAsync();
        _network = (await Admin.CreateNetworkAsync(new() { Creator = _owner, Name = "fleet" })).Require().Network;
        (await Admin.DeclareValueAsync(new("name") { Writers = ValueAccess.Holder })).Require();
    }

    private async Task AcceptAsync(ClaimsPrincipal user) =>
        (await Admin.As(user.GetActor()).RespondInviteAsync(user.GetNode(), _network, accept: true)).Require();

    // Returns the status, and the code of a rejection.
    private async Task<string> AskAsync(NodeKey key, HttpMethod method, string target, string? body = null, string? schemeAtProxy = null)
    {
        using var proxy = new Proxy(schemeAtProxy);
        using var http = new HttpClient(new NodeSigningHandler(key, proxy) { Time = _cluster.Time });
        using var request = new HttpRequestMessage(method, $"{schemeAtProxy ?? "http"}://{_service.Address.Authority}{target}");
        if (body is not null) request.Content = new StringContent(body);
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (response.StatusCode != HttpStatusCode.Forbidden) return $"{(int)response.StatusCode}";
        return $"403 {JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("code")}";
    }

    private sealed class Proxy(string? scheme) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (scheme is null) return base.SendAsync(request, cancellationToken);
            request.RequestUri = new UriBuilder(request.RequestUri!) { Scheme = "http" }.Uri;
            request.Headers.Add("X-Forwarded-For", "192.0.2.7");
            request.Headers.Add("X-Forwarded-Proto", scheme);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
