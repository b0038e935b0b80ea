using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The operator's page in a browser.</summary>
[Collection(PageBrowser.Name)]
public sealed class PageTests(RunningCluster cluster, PageBrowser browser) : IClassFixture<RunningCluster>
{
    private const string Markup = "<script>document.title = 'run'</script><img src=x onerror=\"document.title = 'run'\">";

    [BrowserFact]
    public async Task Shows_replicas_with_their_figures()
    {
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await Expect(page["#replicas > li"]).ToHaveCountAsync(3);
        await Expect(page["#replicas [data-role=leader] .badge"]).ToHaveCountAsync(1);
        await Expect(page["#leadership"]).ToContainTextAsync("leads in term");
        await Expect(page["#tolerance"]).ToContainTextAsync("The cluster survives 1 more failure.");
        await Expect(page["#verdict[data-state=good]"]).ToHaveTextAsync("Serving, survives 1 failure");
        await Expect(page["#charts b"]).ToContainTextAsync(["per second", "ms", "entries"]);
        await Expect(page["#replicas > [data-key=a] .here"]).ToHaveTextAsync("serves this dashboard");
        foreach (var id in new[] { "a", "b", "c" })
        {
            var replica = page[$"#replicas > [data-key={id}]"];
            await Expect(replica.Locator("[data-figure=digest]")).ToContainTextAsync("✓ same");
            await Expect(replica.Locator("[data-figure=lag]")).ToHaveTextAsync("0");
            await Expect(replica.Locator("[data-figure=health]")).ToHaveTextAsync("Healthy");
        }

        // A backup makes one replica write a snapshot.
        (await cluster.RunAsync("snapshot save", cluster.NewPath())).Succeeded();
        await Expect(page["#replicas [data-figure=snapshot]"].Filter(new() { HasText = "s old, at index" })).Not.ToHaveCountAsync(0);
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Shows_changes_immediately_and_markup_as_text()
    {
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        var (network, owner) = await cluster.CreateAsync();
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        await page["input[name=search]"].FillAsync(name);
        var row = page[$"#network-list > [data-key='{network.Value}']"];
        await Expect(row.Locator(".facts")).ToContainTextAsync("1 member · enterprise");

        await row.Locator("a").ClickAsync();
        await Expect(page.RowOf(owner.Id)).ToContainTextAsync("Owner");
        var member = await cluster.JoinAsync(network);
        (await cluster.Client.SetMemberTagsAsync(network, member.Id, ["eu-west", "gateway"])).Require();
        (await cluster.Client.SetNetworkPolicyAsync(network, new() { MaxMembers = 50, Description = Markup + "\u202eback" })).Require();
        await Expect(page.RowOf(member.Id).Locator(".tag")).ToHaveTextAsync(["eu-west", "gateway"]);
        await page.OpenTabAsync("settings");
        await Expect(page["meter[aria-label='Members used']"]).ToHaveAttributeAsync("max", "50");
        foreach (var shown in new[] { page["#network-description"], page["#event-list > li:first-child"] })
            await Expect(shown).ToContainTextAsync(Markup + "\\u{202e}back");
        Assert.Equal(0, await page["main img, main script"].CountAsync());
        await page[".back"].ClickAsync();
        await Expect(row.Locator(".facts")).ToContainTextAsync("2 of 50 members");
        Assert.Equal($"{RunningCluster.ClusterId} – Membership", await page.Page.TitleAsync());

        var (closed, inviter) = await cluster.CreateAsync(JoinRule.Invite);
        (await cluster.Client.InviteToNetworkAsync(closed, inviter.Id, member.Id)).Require();
        await Expect(page[$"#invite-list > [data-key='{closed.Value}.{member.Id.Value}'] td:last-child"]).ToContainTextAsync("29 d");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Shows_peer_rules_and_suspensions()
    {
        var (network, _) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        var node = await cluster.JoinAsync(network);
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await page.OpenNetworkAsync(network);
        await page.OpenTabAsync("rules");
        await Expect(page["#panel .notice"]).ToContainTextAsync("Full mesh");

        (await cluster.Client.SetPeerRulesAsync(network, new(new TagPair("*", "*"), new("hub", "hub")))).Require();
        await Expect(page["#panel .notice"]).ToContainTextAsync("the other rules have no effect");
        (await cluster.Client.SetPeerRulesAsync(network, PeerRules.Nobody)).Require();
        await Expect(page["#panel .notice"]).ToContainTextAsync("no member has a peer");
        (await cluster.Client.SetPeerRulesAsync(network, new(new TagPair("server", "laptop"), new("hub", "*")))).Require();
        (await cluster.Client.SetMemberSuspendedAsync(network, member.Id, suspended: true)).Require();
        (await cluster.Client.SetNodeSuspendedAsync(node.Id, suspended: true)).Require();

        await Expect(page.Column("name")).ToHaveTextAsync(["*:hub", "laptop:server"]);
        await page.OpenTabAsync("members");
        await Expect(page.Column("status")).ToHaveTextAsync(["Active", "Suspended", "Suspended in all networks"], new() { UseInnerText = true });
        await page[".back"].ClickAsync();
        await Expect(page["#event-list > li"]).ToContainTextAsync(["node.suspension_set", "member.suspension_set", "pairs [*:hub, laptop:server]"]);
        await page["input[name=wanted]"].FillAsync($"{node.Id}");
        await page["#node-search button"].ClickAsync();
        await Expect(page["#node-list"]).ToContainTextAsync("Suspendedin all networks");
        await Expect(page["#node-list tbody .pill"]).ToHaveTextAsync(["Suspended"]);
        (await cluster.Client.KickMemberAsync(network, member.Id)).Require();
        await page.OpenNetworkAsync(network);
        await page.OpenTabAsync("removals");
        await Expect(page.Column("status")).ToHaveTextAsync(["Suspended"]);
        await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept("page-suspensions.png"), FullPage = true });
        await page.AssertAccessibleAsync();
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Finds_audit_records_by_network_node_action_actor_and_time()
    {
        var (network, owner) = await cluster.CreateAsync();
        var node = await cluster.JoinAsync(network);
        await using var page = await browser.OpenAsync(cluster.PageOf("b"));
        var records = page["#audit-list > li"];
        await page.SearchAuditAsync(("network", $"{network.Value}"));
        await Expect(records).ToHaveCountAsync(2);
        await Expect(records.First).ToContainTextAsync("network.joined by admin:");
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("node", $"{owner.Id.Value}"));
        await Expect(records).ToContainTextAsync(["network.created"]);
        await page.SearchAuditAsync(("node", $"{node.Id.Value}"), ("action", "node.registered"));
        await Expect(records).ToHaveCountAsync(1);
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("actor", $"node:{owner.Id.Value}"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("0 records.");
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("until", "2020-01-01T00:00"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("0 records.");
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("since", "2020-01-01T00:00"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("2 records.");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Finds_a_node_by_id_external_id_and_key_and_shows_names()
    {
        var (network, _) = await cluster.CreateAsync();
        var (closed, inviter) = await cluster.CreateAsync(JoinRule.Invite);
        var (node, name) = (await cluster.JoinAsync(network), (await cluster.Client.GetNetworkAsync(network)).Require().Name);
        (await cluster.Client.SetExternalIdAsync(node.Id, Markup)).Require();
        (await cluster.Client.InviteToNetworkAsync(closed, inviter.Id, node.Id)).Require();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await Expect(page["#event-list"]).ToContainTextAsync($"target_node_id {node.Id.Value} (external id {Markup})");
        await Expect(page["#event-list"]).ToContainTextAsync($"network_id {network.Value} ({name})");
        foreach (var wanted in new[] { $"{node.Id.Value}", Markup.ToUpperInvariant(), $" {(await cluster.Client.GetNodeAsync(node.Id)).Require().PublicKey}" })
        {
            await page.FindNodeAsync("nobody");
            await Expect(page["#node-result"]).ToContainTextAsync("No node has this id");
            await page.FindNodeAsync(wanted);
            await Expect(page["#node-list h3"]).ToHaveTextAsync($"Node #{node.Id.Value}");
            await Expect(page["#node-list dd"]).ToContainTextAsync([Markup]);
            await Expect(page["#node-list tbody tr"]).ToContainTextAsync([$"{name} #{network.Value}member", $"#{closed.Value}#{inviter.Id.Value}29 d"]);
        }

        await page.AssertAccessibleAsync();
        await page["#node-list a"].ClickAsync();
        await Expect(page[".profile"]).ToContainTextAsync(Markup);
        Assert.Equal(0, await page["main img, main script"].CountAsync());
        await page.AssertAccessibleAsync();
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Works_with_the_keyboard_only()
    {
        var (network, _) = await cluster.CreateAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        var keys = page.Page.Keyboard;
        await keys.PressAsync("Tab");
        await Expect(page[".skip"]).ToBeFocusedAsync();
        await Expect(page[".skip"]).ToBeInViewportAsync();
        await keys.PressAsync("Enter");
        await Expect(page["#cluster"]).ToBeFocusedAsync();

        // The section about the cluster has no controls. So the Tab key moves to the search, and then to the networks.
        await keys.PressAsync("Tab");
        await Expect(page["input[name=search]"]).ToBeFocusedAsync();
        await keys.TypeAsync((await cluster.Client.GetNetworkAsync(network)).Require().Name);
        await Expect(page["#network-list > li"]).ToHaveCountAsync(1);
        await keys.PressAsync("Tab");
        await Expect(page["#network-list a"]).ToBeFocusedAsync();
        await keys.PressAsync("Enter");
        await Expect(page.Rows).ToHaveCountAsync(1);
        await Expect(page["#network"]).ToBeFocusedAsync();

        // An update of the view keeps the focus.
        await keys.PressAsync("Tab");
        await keys.PressAsync("Tab");
        await cluster.JoinAsync(network);
        await Expect(page.Rows).ToHaveCountAsync(2);
        await Expect(page["#network-badges a"]).ToBeFocusedAsync();
        await keys.PressAsync("Shift+Tab");
        await keys.PressAsync("Enter");
        await Expect(page["#networks"]).ToBeFocusedAsync();

        await page["#pause"].FocusAsync();
        await keys.PressAsync("Space");
        await Expect(page["#pause"]).ToHaveAttributeAsync("aria-pressed", "true");
        var newest = await page["#event-list > li:first-child"].TextContentAsync();
        await cluster.JoinAsync(network);
        await Expect(page["#network-list .facts"]).ToContainTextAsync("3 members");
        Assert.Equal(newest, await page["#event-list > li:first-child"].TextContentAsync());
        await keys.PressAsync("Space");
        await Expect(page["#event-list > li:first-child"]).ToContainTextAsync($"network_id {network.Value}");
    }

    [BrowserFact]
    public async Task Fits_a_phone_in_light_and_dark_mode_and_is_accessible()
    {
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.Client.SetMemberTagsAsync(network, owner.Id, [.. Enumerable.Range(0, 10).Select(i => $"{new string('w', 31)}{i}")])).Require();
        (await cluster.Client.SetNetworkPolicyAsync(network, new() { Description = new string('d', 256) })).Require();
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            foreach (var width in new[] { 360, 1100 })
            {
                await using var page = await browser.OpenAsync(
                    cluster.PageOf("a"), new() { ViewportSize = new() { Width = width, Height = 740 }, ColorScheme = scheme, ReducedMotion = ReducedMotion.Reduce });
                await Expect(page["#audit-result"]).ToContainTextAsync("record");
                var ground = await page.Page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");
                Assert.Equal(scheme == ColorScheme.Dark ? "rgb(20, 23, 26)" : "rgb(246, 247, 248)", ground);
                var name = $"page-{width}-{scheme}.png".ToLowerInvariant();
                await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept(name), FullPage = true });
                await page.AssertAccessibleAsync();
                await page.OpenNetworkAsync(network);
                await Expect(page["#panel .tag"]).ToHaveCountAsync(10);
                await page.AssertAccessibleAsync();
            }
        }
    }
}
