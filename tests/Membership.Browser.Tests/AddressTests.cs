using System.Net;
using Membership.Client;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The dashboard shows the address range, and what is wrong with it.</summary>
[Collection(PageBrowser.Name)]
public sealed class AddressTests(MachineCluster cluster, PageBrowser browser) : IClassFixture<MachineCluster>
{
    private MembershipClient Client => cluster.Client;

    [BrowserFact]
    public async Task Shows_advice_a_full_range_and_a_conflict_whose_remedy_works()
    {
        await using var agents = cluster.NewAgents();
        await using var page = await browser.OpenAsync(cluster.UrlOf(""));
        await Expect(page["#counts > div"].Last).ToHaveTextAsync("IP addresses in 100.64.0.0/100 of 4,194,302");
        await Expect(page["#cluster .notice"]).ToHaveCountAsync(0);

        // The range has two addresses, so the second tenant's database shares one with the first.
        (await Client.SetAddressRangeAsync(IPNetwork.Parse("10.8.0.0/30"))).Require();
        var (acme, globex) = (await cluster.CreateAsync("acme"), await cluster.CreateAsync("globex"));
        var key = await cluster.CreateKeyAsync(acme);
        await agents.StartAsync("acme-db", key);
        var monitor = await agents.StartAsync("monitor", key);
        var hidden = await agents.StartAsync("globex-db", await cluster.CreateKeyAsync(globex));
        (await Client.SetMemberAsync(globex, monitor.Node, Role.Member)).Require();

        await Expect(page["#counts > div"].Last).ToHaveTextAsync("IP addresses in 10.8.0.0/302 of 2");
        await Expect(page["#event-list"]).ToContainTextAsync("Machines now get their IP addresses from 10.8.0.0/30.");
        const string advice = "its address range is set to 100.64.0.0/10, but it serves the stored 10.8.0.0/30";
        await Expect(page["#address-advice li"]).ToContainTextAsync(["10.8.0.0/30 is full", $"Replica a, replica b, replica c: {advice}"]);
        var conflict = $"monitor #{monitor.Node} does not get its peer globex-db #{hidden.Node} in globex #{globex.Value}, because it has 10.8.0.1";

        // The replica may have searched for conflicts just before this one arose, and reuses that result for a while.
        await Expect(page["#address-conflicts li"]).ToContainTextAsync([conflict]);
        await page.FindNodeAsync("10.8.0.1");
        await Expect(page["#node-list h3"]).ToContainTextAsync(["acme-db", "globex-db"]);
        await CheckBothWidthsAsync("overview", "#cluster");

        await page["#address-conflicts a"].First.ClickAsync();
        await Expect(page[".conflicts li"]).ToContainTextAsync([conflict]);
        await page["#panel input"].FillAsync("globex-db");
        await Expect(page[".non-peers li"]).ToContainTextAsync(["this machine has its IP address for another node"]);
        await Expect(page[".result"]).ToHaveTextAsync("0 peers");
        await CheckBothWidthsAsync("member", "#network");

        (await Client.SetAddressRangeAsync(IPNetwork.Parse("10.8.0.0/24"))).Require();
        var remedy = await page[".conflicts .command"].InnerTextAsync();
        (await cluster.Servers.RunAsync(remedy["membership ".Length..], "--yes")).Succeeded();
        await Expect(page.RowOf(hidden.Node).Locator(".ip")).ToHaveTextAsync("10.8.0.3");
        await Expect(page["#panel .notice"]).ToHaveCountAsync(0);
        await page[".back"].ClickAsync();
        await Expect(page["#address-conflicts li"]).ToHaveCountAsync(0);
        await Expect(page["#address-advice"]).Not.ToContainTextAsync("is full");
        Assert.Empty(page.Faults);

        async Task CheckBothWidthsAsync(string name, string top)
        {
            foreach (var width in new[] { 390, 1280 })
            {
                await page.Page.SetViewportSizeAsync(width, 900);
                await page.AssertAccessibleAsync();
                await page[top].EvaluateAsync("section => section.scrollIntoView()");
                await page.KeepScreenshotAsync($"conflict-{width}-{name}.png");
            }
        }
    }
}
