using Membership.EndToEnd.Infrastructure;
using Membership.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The page within a web application.</summary>
[Collection(PageBrowser.Name)]
public sealed class EmbeddedPageTests(PageBrowser browser)
{
    private const string Token = "open-sesame-42";

    [BrowserFact]
    public async Task Works_below_a_path_with_an_admin_token()
    {
        var folder = Directory.CreateTempSubdirectory("membership-page-").FullName;
        var ports = ReplicaPorts.Take();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.Configure<RegistryOptions>(options => options.AdminTokens.Add(Token));
        builder.Services.AddMembershipReplica(options =>
        {
            (options.ClusterId, options.ReplicaId, options.DataFolder, options.Bootstrap) = ("embedded", "a", Path.Combine(folder, "data"), true);
            HostedReplica.Shrink(options);
            options.Replicas.Add(new("a", ports.Raft, ports.Peer));
        });
        await using (var web = builder.Build())
        {
            web.MapGroup("/site").MapMembershipPage("/cluster");
            await web.StartAsync();
            var credentials = new Microsoft.Playwright.HttpCredentials { Username = "operator", Password = Token };
            await using (var page = await browser.OpenAsync(new($"{web.Urls.Single()}/site/cluster"), new() { HttpCredentials = credentials }))
            {
                await Expect(page["#leadership"]).ToContainTextAsync("a leads in term");
                await Expect(page["#network-list > li"]).ToContainTextAsync("backbone");

                // The redirect that adds the trailing slash keeps the fragment.
                await page.Page.GotoAsync($"{web.Urls.Single()}/site/cluster#/networks/0");
                await Expect(page["#network-title"]).ToHaveTextAsync("backbone");
                await Expect(page["#panel .result"]).ToHaveTextAsync("0 members");
                Assert.Empty(page.Faults);
            }

            await web.StopAsync();
        }

        Directory.Delete(folder, recursive: true);
    }
}
