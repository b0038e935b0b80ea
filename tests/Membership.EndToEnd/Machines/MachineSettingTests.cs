using System.Net;
using System.Net.Http.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Server.Settings;
using Membership.Server.Web;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Machines;

/// <summary>The server's settings for machines.</summary>
public sealed class MachineSettingTests
{
    [Theory]
    [InlineData("--machines vpn.example.com", "machines: the routes need a port")]
    [InlineData("--http 1 --machine-addresses none", "machines: missing")]
    [InlineData("--http 1 --machines https://vpn.example.com", "machines: 'https://vpn.example.com' is not")]
    [InlineData("--http 1 --machines *.example.com", "machines: '*.example.com' is not")]
    [InlineData("--http 1 --machines a.example,", "machines: '' is not")]
    [InlineData("--http 1 --machines 2001:db8::1", "machines: '2001:db8::1' is not")]
    [InlineData("--http 1 --machines a.example:65536", "machines: 'a.example:65536' is not")]
    [InlineData("--http 1 --machines a --machine-addresses 10.8.0.0", "machine-addresses: '10.8.0.0' is neither")]
    [InlineData("--http 1 --machines a --machine-addresses 10.8/16", "machine-addresses: '10.8/16' ")]
    [InlineData("--http 1 --machines a --machine-addresses 10.8.0.1/16", "machine-addresses: '10.8.0.1/16' ")]
    [InlineData("--http 1 --machines a --machine-addresses 10.8.0.0/31", "machine-addresses: '10.8.0.0/31' is too small")]
    [InlineData("--http 1 --machines a --machine-addresses fd00::/127", "machine-addresses: 'fd00::/127' is too small")]
    public void A_wrong_setting_is_named(string arguments, string error) =>
        Assert.StartsWith(error, Assert.Throws<FormatException>(() => CommandPorts.Make(Collect(arguments))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "100.64.0.0/10")]
    [InlineData("--machine-addresses 10.8.0.0/30", "10.8.0.0/30")]
    [InlineData("--machine-addresses FD00:0::/64", "fd00::/64")]
    [InlineData("--machine-addresses none", "")]
    public void The_names_and_the_range_are_read(string arguments, string range)
    {
        var plan = MachinePlan.Make(Collect($"--https 1 --machines VPN.example.com,a:80,192.0.2.1:8443,[2001:db8::1] {arguments}"))!;

        Assert.Equal(["VPN.example.com", "a:80", "192.0.2.1:8443", "[2001:db8::1]"], plan.Hosts);
        Assert.Equal(range, $"{plan.Addresses}");
    }

    [Fact]
    public void Only_a_trial_has_the_routes_by_default()
    {
        var settings = Collect("--http 1");
        var trial = new ConfigurationBuilder().AddInMemoryCollection(TrialSettings.DefaultsFor(settings)).Build();

        Assert.Null(MachinePlan.Make(settings));
        Assert.Equal(["127.0.0.1", "localhost", "[::1]"], MachinePlan.Make(trial)!.Hosts);
    }

    [Fact]
    public async Task The_routes_work_behind_a_proxy_and_leave_the_API_and_the_log_alone()
    {
        await using var fleet = new Fleet("a");
        await fleet.StartAsync("--machines", "vpn.example.com", "--machine-addresses", "fd00::/64");
        await using var admin = fleet.Connect(Fleet.ClusterId);
        var network = (await admin.CreateNetworkAsync(new() { Name = "office" })).Require().Network;
        var joinKey = (await admin.CreateJoinKeyAsync(network, new() { Enrols = true })).Require().Key;
        using var key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        using var proxy = new Proxy(new(fleet.UrlOf("a")));
        using var http = new HttpClient(new NodeSigningHandler(key, proxy)) { BaseAddress = new("https://vpn.example.com/registry/") };

        using var enrolled = await http.PostAsJsonAsync("enrol", Enrolment.Create(key, joinKey, Fleet.ClusterId));
        Assert.Contains("\"address\":\"fd00::1\"", await enrolled.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await fleet.LoggedAsync("a", "fd00::1");
        Assert.Equal(HttpStatusCode.NoContent, await PostAsync("me/renewal"));
        proxy.IsStandard = true;
        Assert.Equal(HttpStatusCode.NoContent, await PostAsync("me/renewal"));
        for (var attempt = 0; attempt < 3; attempt++)
            Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync("https://other.example.com/registry/me/renewal"));

        // The API neither accepts a machine's signature, nor records it, nor lets it hide a token.
        var applied = (await fleet.AgreeAsync())[0].AppliedIndex;
        Assert.DoesNotContain("office", await ListNetworksAsync(), StringComparison.Ordinal);
        http.DefaultRequestHeaders.Authorization = new("Bearer", ProcessCluster.AdminToken);
        Assert.Contains("office", await ListNetworksAsync(), StringComparison.Ordinal);
        Assert.Equal(applied, (await fleet.AgreeAsync())[0].AppliedIndex);
        Assert.DoesNotContain("NodeSignature", fleet.LogOf("a"), StringComparison.Ordinal);

        async Task<HttpStatusCode> PostAsync(string route)
        {
            using var response = await http.PostAsJsonAsync(route, new { });
            return response.StatusCode;
        }

        async Task<string> ListNetworksAsync()
        {
            using var response = await http.PostAsJsonAsync("v1/list_networks", new { });
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
    }

    private static IConfiguration Collect(string arguments) =>
        ReplicaSettings.Collect(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), new ConfigurationBuilder().Build());

    /// <summary>Stands in for a local proxy that terminates TLS, removes a prefix and replaces the host.</summary>
    private sealed class Proxy(Uri server) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        private const string Prefix = "/registry";

        public bool IsStandard { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var url = request.RequestUri!;
            (string Name, string Value)[] headers = IsStandard
                ? [("Forwarded", $"for=192.0.2.7;proto=https;host={url.Host}")]
                : [("X-Forwarded-For", "192.0.2.7"), ("X-Forwarded-Proto", "https"), ("X-Forwarded-Host", url.Host)];
            foreach (var (name, value) in headers) request.Headers.Add(name, value);
            request.Headers.Add("X-Forwarded-Prefix", Prefix);
            request.RequestUri = new(server, url.PathAndQuery[Prefix.Length..]);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
