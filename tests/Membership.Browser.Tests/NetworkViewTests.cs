using System.Text.Json;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The network view of a realistic fleet.</summary>
[Collection(PageBrowser.Name)]
public sealed class NetworkViewTests(Fleet fleet, PageBrowser browser) : IClassFixture<Fleet>
{
    [BrowserFact]
    public async Task The_url_keeps_the_filters_through_reload_and_history()
    {
        await using var page = await browser.OpenAsync(fleet.UrlOf("members"));
        await Expect(page["#tabs a"]).ToHaveTextAsync(["Members 311", "Peer rules 12", "Join keys 7", "Requests 3", "Removals 71", "Settings"]);
        await Expect(page["#overview"]).ToBeHiddenAsync();
        await page["select[name=tag]"].SelectOptionAsync("laptop");
        await page["select[name=status]"].SelectOptionAsync("suspended");
        await Expect(page.Rows).ToHaveCountAsync(4);
        await page["#panel input"].FillAsync("BEN");
        await Expect(page.Page).ToHaveURLAsync($"{fleet.UrlOf("members?tag=laptop&status=suspended&search=BEN")}");

        await page.Page.ReloadAsync();
        await Expect(page.Column("name").Locator("a")).ToHaveTextAsync([$"ben-brandt #{fleet.Nodes["ben-brandt"]}"]);
        await page.Column("name").Locator("a").ClickAsync();
        await Expect(page["#panel .empty"]).ToHaveTextAsync("This member is suspended, so it has no peers.");
        await page.Page.GoBackAsync();
        await Expect(page["#panel input"]).ToHaveValueAsync("BEN");
        await Expect(page["select[name=tag]"]).ToHaveValueAsync("laptop");
        await page.Button("Clear filters").ClickAsync();
        await Expect(page[".result"]).ToHaveTextAsync("311 members");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Searches_filters_and_sorts_members()
    {
        var node = (await fleet.Cluster.Client.GetNodeAsync(fleet.Nodes["web-020"])).Require();
        (string Query, string Result, string First)[] cases =
        [
            ("search=100.64.0.2", "1 member", "dns-002"),
            ($"search=%23{fleet.Nodes["web-010"].Value}", "1 member", "web-010"),
            ($"search={Uri.EscapeDataString($"{node.PublicKey}")}", "1 member", "web-020"),
            ("search=eu-w", "68 members", "access-portal"),
            ("status=expiring", "11 members", "acme-audit"),
            ("status=ephemeral", "1 member", "agent-arm64"),
            ("status=untagged", "1 member", "admin-console"),
            ("search=ito@corp", "13 members", "amara-ito"),
            ("status=active&sort=address", "306 members", "dns-001"),
            ("sort=external", "311 members", "amara-adler"),
            ("sort=seen", "311 members", "admin-console"),
            ("sort=role", "311 members", "admin-console"),
            ("sort=expiry", "311 members", "acme-audit"),
            ("sort=status", "311 members", "amara-brandt"),
            ("offset=999999999", "311 members", "web-042"),
            ("offset=-x&sort=nonsense&unseenFor=-1", "311 members", "access-portal"),
        ];
        await using var page = await browser.OpenAsync(fleet.UrlOf("members"));
        foreach (var (query, result, first) in cases)
        {
            await page.Page.GotoAsync(fleet.UrlOf($"members?{query}").OriginalString);
            await Expect(page.Rows.First).ToContainTextAsync(first);
            await Expect(page[".result"]).ToHaveTextAsync(result);
        }

        await page.KeepScreenshotAsync("network-1100-members.png");
        await page.Button("Name").ClickAsync();
        await page["th[aria-sort=ascending] button"].ClickAsync();
        await Expect(page.Rows.First.Locator("td")).ToContainTextAsync(["web-052", "100.64.0.77", "Member", "eu-west", "Never", "Active"]);
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task The_matrix_agrees_with_the_rules_and_counts_active_members()
    {
        await using var page = await browser.OpenAsync(fleet.UrlOf("rules"));
        await Expect(page["[data-pair='laptop:web']"]).ToHaveTextAsync("peers 178 ↔ 53");
        await Expect(page["[data-pair='web:laptop']"]).ToHaveTextAsync("peers 53 ↔ 178");
        var tags = fleet.Rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second }).Distinct().ToList();
        var expected = from one in tags from other in tags where fleet.Rules.Connects([one], [other]) select $"{one}:{other}";
        var shown = await page[".direct, .implied"].EvaluateAllAsync<string[]>("cells => cells.map(cell => cell.dataset.pair)");
        Assert.Equal(expected.Order(), shown.Order());
        await Expect(page["tr[data-key='backup:db']"]).ToContainTextAsync("Unused");
        await Expect(page[".unused .tag"]).ToHaveTextAsync(["eu-west"]);

        await page["select[name=tag]"].SelectOptionAsync("ci");
        await Expect(page.Column("name")).ToHaveTextAsync(["*:dns", "ci:ops", "ci:web"]);
        await page[".matrix thead .tag"].First.ClickAsync();
        await Expect(page[".result"]).ToHaveTextAsync("40 members");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Shows_the_peers_of_a_member_with_each_rule_that_connects_them()
    {
        await using var page = await browser.OpenAsync(fleet.UrlOf($"members/{fleet.Nodes["amara-adler"].Value}"));
        await Expect(page[".result"]).ToHaveTextAsync("116 peers");
        await Expect(page.RowOf(fleet.Nodes["accounts-api"]).Locator(".rule")).ToHaveTextAsync(["laptop:web", "ops:web"]);
        await Expect(page.RowOf(fleet.Nodes["dns-001"]).Locator(".rule")).ToHaveTextAsync(["*:dns"]);
        await Expect(page.RowOf(fleet.Nodes["web-007"])).ToHaveCountAsync(0);
        Assert.Empty(page.Faults);
    }

    [Fact]
    public async Task Every_member_has_the_peers_that_the_api_returns()
    {
        await fleet.Cluster.Replicas.AgreeAsync();
        using var http = new HttpClient { BaseAddress = fleet.Cluster.PageOf("a") };
        var members = await ReadAllAsync("");
        Assert.Equal(311, members.Distinct().Count());
        foreach (var member in members)
        {
            var expected = (await fleet.Cluster.Client.GetPeersAsync(new(new NodeId(member)) { Network = fleet.Network })).Require();
            Assert.Equal(expected.Select(peer => peer.Node.Value), (await ReadAllAsync($"peersOf={member}")).Order());
        }

        async Task<List<uint>> ReadAllAsync(string query)
        {
            List<uint> nodes = [];
            for (var offset = 0; ; offset += 100)
            {
                var address = new Uri($"api/networks/{fleet.Network.Value}/member-table?offset={offset}&{query}", UriKind.Relative);
                var table = JsonElement.Parse(await http.GetStringAsync(address)).GetProperty("table");
                nodes.AddRange(table.GetProperty("items").EnumerateArray().Select(row => row.GetProperty("member").GetProperty("node").GetUInt32()));
                if (offset + 100 >= table.GetProperty("total").GetInt32()) return nodes;
            }
        }
    }

    [Fact]
    public async Task Pages_from_the_name_index_equal_those_of_a_scan()
    {
        await fleet.Cluster.Replicas.AgreeAsync();
        using var http = new HttpClient { BaseAddress = fleet.Cluster.PageOf("a") };
        foreach (var network in new[] { fleet.Network, NetworkId.Backbone })
        {
            foreach (var page in new[] { "offset=0", "offset=250", "offset=300", "offset=9999", "offset=0&anchor=0:1:web-001&anchorIndex=5" })
            {
                // An unknown column sorts by name, but through a scan.
                var address = $"api/networks/{network.Value}/member-table?{page}";
                var scanned = await http.GetStringAsync(new Uri($"{address}&sort=unknown", UriKind.Relative));
                Assert.Equal(scanned, await http.GetStringAsync(new Uri(address, UriKind.Relative)));
            }
        }
    }

    [BrowserFact]
    public async Task Lists_keys_requests_and_removals()
    {
        await using var page = await browser.OpenAsync(fleet.UrlOf("keys"));
        await Expect(page.Rows.First.Locator("td")).ToContainTextAsync(["Resolvers", "dns", "3 of 4", "Active"]);
        await page.OpenTabAsync("requests");
        await Expect(page.Rows).ToContainTextAsync(["nadia-tablet", "office-printer", "lab-pi"]);
        await page.OpenTabAsync("removals");
        await Expect(page.Column("date").Locator("time")).ToHaveCountAsync(71);
        await Expect(page.Rows.First.Locator("td")).ToContainTextAsync(["runner-071", "Kicked", "CI runners"]);
        await Expect(page.Rows.Last.Locator("td")).ToContainTextAsync([$"runner-001 #{fleet.Nodes["runner-001"].Value}", "Deregistered"]);
        await page["#panel input"].FillAsync("runner-002");
        await Expect(page.Rows).ToHaveCountAsync(1);
        await page.Column("name").Locator("a").ClickAsync();
        await Expect(page["#node-list td"]).ToContainTextAsync(["production", "kicked"]);

        await page.OpenNetworkAsync(NetworkId.Backbone);
        await page["#panel input"].FillAsync("runner-072");
        await Expect(page.Column("name")).ToHaveTextAsync([$"runner-072 #{fleet.Nodes["runner-072"]}"]);
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task The_header_stays_in_view_and_covers_no_heading()
    {
        foreach (var width in new[] { 1280, 390 })
        {
            await using var page = await browser.OpenAsync(fleet.UrlOf("members"), new() { ViewportSize = new() { Width = width, Height = 800 } });
            await page.Rows.Nth(60).ScrollIntoViewIfNeededAsync();
            await Expect(page["#network-title"]).Not.ToBeInViewportAsync();
            await AssertHeaderAboveAsync(page, width > 800 ? page["#panel th"].First : page.Rows.Nth(60));
            await page.KeepScreenshotAsync($"network-{width}-scrolled.png");
            foreach (var section in new[] { "nodes", "audit" })
            {
                await page[$"header a[href='#{section}']"].ClickAsync();
                await AssertHeaderAboveAsync(page, page[$"#{section}-title"]);
            }
        }

        static async Task AssertHeaderAboveAsync(OpenedPage page, ILocator content)
        {
            foreach (var shown in new[] { page["#verdict"], page["#link"], content }) await Expect(shown).ToBeInViewportAsync(new() { Ratio = 0.99f });
            var header = (await page["header"].BoundingBoxAsync())!;
            Assert.Equal(0, header.Y);
            Assert.InRange((await content.BoundingBoxAsync())!.Y, header.Height - 1, 800);
        }
    }

    [BrowserFact]
    public async Task Every_tab_is_accessible_on_a_desktop_and_a_phone()
    {
        foreach (var (width, scheme) in new[] { (1280, ColorScheme.Light), (390, ColorScheme.Dark) })
        {
            await using var page = await browser.OpenAsync(
                fleet.UrlOf($"members/{fleet.Nodes["amara-adler"].Value}"),
                new() { ViewportSize = new() { Width = width, Height = 844 }, ColorScheme = scheme });
            await Expect(page.Rows).ToHaveCountAsync(100);
            await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept($"network-{width}-peers.png") });
            await NarrowAsync(page, "accounts");
            await page.AssertAccessibleAsync();
            foreach (var tab in new[] { "rules", "members", "keys", "requests", "removals", "settings" })
            {
                await page.OpenTabAsync(tab);
                await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept($"network-{width}-{tab}.png"), FullPage = tab == "rules" });
                if (tab == "removals") await NarrowAsync(page, "runner-00");
                await page.AssertAccessibleAsync();
            }

            Assert.Empty(page.Faults);
        }

        // The README shows this screenshot. Shrink it with pngquant before committing it.
        var published = Path.Combine(SourceTree.Root, "samples", "RegistryReplica", "network.png");
        if (SourceTree.IsRewriting) File.Copy(PageBrowser.Kept("network-1280-members.png"), published, overwrite: true);
    }

    // The accessibility check is slow on long tables, and their rows are alike.
    private static async Task NarrowAsync(OpenedPage page, string search)
    {
        await page["#panel input"].FillAsync(search);
        await Expect(page.Rows.Nth(10)).ToHaveCountAsync(0);
    }
}
