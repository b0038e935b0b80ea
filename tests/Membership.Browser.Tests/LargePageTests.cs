using Membership.EndToEnd.Infrastructure;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The page of a cluster with 10 000 networks.</summary>
[Collection(PageBrowser.Name)]
public sealed class LargePageTests(RunningCluster cluster, PageBrowser browser) : IClassFixture<RunningCluster>
{
    [BrowserFact]
    public async Task Finds_the_last_network_and_its_invite_and_keeps_events_in_sight()
    {
        var (owner, guest) = (await cluster.RegisterAsync(), await cluster.RegisterAsync());
        foreach (var numbers in Enumerable.Range(1, 10_000).Chunk(50))
            await Task.WhenAll(numbers.Select(async number => (await cluster.Client.CreateNetworkAsync(
                new() { Creator = owner.Id, Name = $"n{number}", JoinRule = JoinRule.Open })).Require()));
        var (last, inviter) = await cluster.CreateAsync(JoinRule.Invite);
        (await cluster.Client.InviteToNetworkAsync(last, inviter.Id, guest.Id)).Require();
        foreach (var width in new[] { 390, 1280 })
        {
            await using var page = await browser.OpenAsync(cluster.PageOf("a"), new() { ViewportSize = new() { Width = width, Height = 800 } });
            await Expect(page["#network-list > li"]).ToHaveCountAsync(50);
            await Expect(page["#invite-list > tr"]).ToHaveCountAsync(1);
            Assert.InRange((await page["#events"].BoundingBoxAsync())!.Y - (await page["#networks"].BoundingBoxAsync())!.Y, 0, 800);
            await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept($"page-{width}-large.png"), FullPage = true });
            await page["input[name=search]"].FillAsync("n9999");
            await Expect(page["#network-list .name"]).ToHaveTextAsync(["n9999"]);
            await Expect(page["#networks-more"]).ToBeHiddenAsync();
            Assert.Empty(page.Faults);
        }
    }
}
