using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Membership.EndToEnd.Infrastructure;
using Membership.Server.Hosting;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>Commands over HTTP.</summary>
[Collection(RunningCluster.Name)]
public sealed class HttpTests(RunningCluster cluster) : IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Change_through_one_replica_is_visible_through_another()
    {
        var node = await cluster.RegisterAsync();
        var name = RunningCluster.NewName();
        var (status, made) = await ServedAsync("a", "create_network", new { node_id = node.Id.Value, name, join_rule = "open" });
        Assert.Equal((HttpStatusCode.OK, "create_network_ok"), (status, made.GetProperty("type").GetString()));
        (status, var seen) = await ServedAsync("b", "get_network", new { network_id = made.GetProperty("network_id").GetInt32() });
        Assert.Equal((HttpStatusCode.OK, name), (status, seen.GetProperty("name").GetString()));
    }

    [Fact]
    public async Task Token_that_reached_the_proxy_without_TLS_is_refused()
    {
        var (status, answer) = await AskAsync("a", "list_networks", new { }, ("X-Forwarded-For", "192.0.2.7"), ("X-Forwarded-Proto", "http"));
        Assert.Equal((HttpStatusCode.Forbidden, "tls_required"), (status, answer.GetProperty("code").GetString()));
    }

    [Theory]
    [InlineData("for=192.0.2.7;proto=http", HttpStatusCode.Forbidden)]
    [InlineData("for=_hidden; Proto=http", HttpStatusCode.Forbidden)]
    [InlineData("for=127.0.0.1;proto=https, for=\"[2001:db8::7]:4711\";proto=http", HttpStatusCode.Forbidden)]
    [InlineData("for=192.0.2.7;proto=https", HttpStatusCode.OK)]
    public async Task The_standard_header_of_a_proxy_counts_too(string header, HttpStatusCode status) =>
        Assert.Equal(status, (await AskAsync("a", "status", new { }, ("Forwarded", header))).Status);

    [Fact]
    public async Task The_announced_address_leads_to_the_document_with_the_prefix_of_a_proxy()
    {
        Assert.Equal("/v1", ServerIn(await _http.GetFromJsonAsync<JsonElement>(cluster.HttpOf("a"))));
        _http.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/registry");
        Assert.Equal("/registry/v1", ServerIn(await _http.GetFromJsonAsync<JsonElement>(new Uri(cluster.HttpOf("a"), "openapi.json"))));

        static string? ServerIn(JsonElement document) => document.GetProperty("servers")[0].GetProperty("url").GetString();
    }

    [Theory]
    [InlineData("http://elsewhere.example:8081", HttpStatusCode.MisdirectedRequest)]
    [InlineData("http://127.0.0.1:8081", HttpStatusCode.OK)]
    [InlineData("https://registry.example", HttpStatusCode.OK)]
    public async Task DNS_rebinding_is_refused(string origin, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(cluster.HttpOf("a"), "list_networks")) { Content = JsonContent.Create(new { }) };
        request.Headers.Add("Origin", origin);
        using var answer = await _http.SendAsync(request);
        Assert.Equal(status, answer.StatusCode);
    }

    [Theory]
    [InlineData("http", "8080", "listen-wire")]
    [InlineData("http", "registry.example:8080", "http")]
    [InlineData("http", "0", "http")]
    [InlineData("https", "8443", "wire-tls-certificate")]
    public void Wrong_setting_is_named(string setting, string value, string named)
    {
        var settings = new Dictionary<string, string?> { ["id"] = "a", [setting] = value };
        if (named != "listen-wire") (settings["listen-wire"], settings["secret-file"]) = ("127.0.0.1:1", cluster.Replicas.SecretFile);
        var refused = Assert.Throws<FormatException>(() => ReplicaPlan.Make(new ConfigurationBuilder().AddInMemoryCollection(settings).Build()));
        Assert.StartsWith($"{named}:", refused.Message, StringComparison.Ordinal);
    }

    // Repeats a request that is refused during an election.
    private Task<(HttpStatusCode Status, JsonElement Answer)> ServedAsync(string replica, string command, object fields) =>
        Wait.ForAsync(() => AskAsync(replica, command, fields), one => one.Status != HttpStatusCode.ServiceUnavailable, "a leader");

    private async Task<(HttpStatusCode Status, JsonElement Answer)> AskAsync(
        string replica, string command, object fields, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(cluster.HttpOf(replica), command)) { Content = JsonContent.Create(fields) };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", RunningCluster.AdminToken);
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        using var answer = await _http.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadFromJsonAsync<JsonElement>());
    }
}
