using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Web;

/// <summary>The page in a host with <c>AddDevelopmentMembership</c>.</summary>
[Trait("Category", "Extended")]
public sealed class DevelopmentPageTests
{
    [Fact]
    public async Task Only_a_browser_on_the_same_machine_needs_no_token()
    {
        await using var web = await StartAsync();
        var own = web.Urls.Single();
        foreach (var header in new[] { ("Accept", "*/*"), ("Origin", own), ("Host", "localhost") })
            Assert.Equal((header, HttpStatusCode.OK), (header, await AskAsync(web, header)));

        (string, string)[] ofOthers =
        [
            ("Host", "rebound.example"), ("Origin", "https://other.example"), ("Origin", "null"), ("Via", "1.1 proxy"), ("Forwarded", "for=192.0.2.7"),
            ("X-Forwarded-For", "192.0.2.7"), ("X-Forwarded-For", "127.0.0.1"), ("X-Forwarded-Host", "localhost"),
            ("Test-Remote", "192.0.2.7"), ("Test-Local", "192.0.2.8"),
        ];
        foreach (var header in ofOthers) Assert.Equal((header, HttpStatusCode.Forbidden), (header, await AskAsync(web, header)));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(web, ("Accept", "*/*"), HttpVersion.Version10));

        // The feed checks the access again after each turn.
        using var http = new HttpClient();
        using var feed = new StreamReader(await http.GetStreamAsync($"{own}/membership/api/feed"));
        for (var views = 0; views < 2;)
        {
            var line = await feed.ReadLineAsync().WaitAsync(Wait.Limit);
            Assert.NotNull(line);
            if (line == "event: cluster") views++;
        }

        await web.StopAsync();
    }

    [Fact]
    public async Task A_host_with_a_token_asks_for_it()
    {
        await using var web = await StartAsync("--Registry:AdminTokens:0=a-token-that-nobody-guesses");
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(web, ("Accept", "*/*")));
        await web.StopAsync();
    }

    private static async Task<HttpStatusCode> AskAsync(WebApplication web, (string Name, string Value) header, Version? version = null)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{web.Urls.Single()}/membership/") { Version = version ?? HttpVersion.Version11 };
        request.Headers.TryAddWithoutValidation(header.Name, header.Value);
        using var answer = await http.SendAsync(request);
        return answer.StatusCode;
    }

    private static async Task<WebApplication> StartAsync(params string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(
            ["--hostBuilder:reloadConfigOnChange=false", "--urls=http://127.0.0.1:0", "--environment=Development", .. settings]);
        builder.Logging.ClearProviders();
        builder.AddDevelopmentMembership();
        var web = builder.Build();
        web.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });

        // Stands in for a connection over another interface.
        web.Use((context, next) =>
        {
            if (IPAddress.TryParse(context.Request.Headers["Test-Remote"], out var remote)) context.Connection.RemoteIpAddress = remote;
            if (IPAddress.TryParse(context.Request.Headers["Test-Local"], out var local)) context.Connection.LocalIpAddress = local;
            return next(context);
        });
        web.MapMembershipPage();
        await web.StartAsync();
        return web;
    }
}
