using Membership.EndToEnd.Infrastructure;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The page during the failure of a replica.</summary>
[Collection(PageBrowser.Name)]
public sealed class LeaderDeathTests(RunningProcesses cluster, PageBrowser browser) : IClassFixture<RunningProcesses>
{
    private const string Name = "gateways-west";

    // Records each state of the page, including those that are too short for an expectation to see.
    private const string RecordStates = """
        {
            window.states = new Set();
            const all = (selector, read) => [...document.querySelectorAll(selector)].map(read).join(', ');
            const text = selector => all(selector, element => element.textContent);
            const roles = () => all('#replicas > li', card => `${card.dataset.key} ${card.dataset.role}`);
            const record = () => states.add([text('#link'), text('#verdict'), text('#tolerance'), roles(), text('[data-figure=health]')].join(' | '));
            new MutationObserver(record).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
        }
        """;

    [BrowserFact]
    public async Task Shows_a_leader_failure_and_recovery()
    {
        await cluster.Replicas.AgreeAsync();
        var network = await PrepareAsync();
        var (leader, page) = await OpenAtFollowerAsync();
        await using var opened = page;

        await cluster.Replicas.KillAsync(leader);
        var dead = page[$"#replicas > [data-key={leader}]"];
        await Expect(dead.Locator(".badge")).ToHaveTextAsync("unreachable");
        await Expect(page[".news"]).ToContainTextAsync($"Replica {leader} is unreachable.");
        await Expect(page[$"#replicas > [data-role=leader]:not([data-key={leader}])"]).ToHaveCountAsync(1);

        // Another election can follow at any time, so the three places are read in one step.
        await page.Page.WaitForFunctionAsync("""
            () => {
                const text = selector => [...document.querySelectorAll(selector)].map(element => element.textContent).join();
                const next = text('#replicas > [data-role=leader] h3 > span:first-child');
                return next && text('.news').includes(`Replica ${next} leads now, in term`) && text('#leadership').includes(`${next} leads in term`);
            }
            """);

        // The other replicas still accept changes, and the page shows them.
        var joined = await cluster.JoinAsync(network);
        await page.OpenNetworkAsync(network);
        await Expect(page.RowOf(joined.Id)).ToBeVisibleAsync();
        await page.Page.GoBackAsync();
        await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept("page-without-leader.png"), FullPage = true });

        cluster.Start(leader);
        await Expect(page[".news"]).ToContainTextAsync($"Replica {leader} is back, as follower.");
        await Expect(dead.Locator("[data-figure=digest]")).ToContainTextAsync("✓ same");
        await Expect(dead.Locator("[data-figure=health]")).ToHaveTextAsync("Healthy");
        Assert.Empty(page.Faults);
        await KeepPictureAsync(page);
    }

    [BrowserFact]
    public async Task Reconnects_after_its_replica_has_restarted()
    {
        await cluster.Replicas.AgreeAsync();
        var (network, _) = await cluster.CreateAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("b"));
        await page.OpenNetworkAsync(network);
        await Expect(page.Rows).ToHaveCountAsync(1);
        await cluster.Replicas.KillAsync("b");
        await Expect(page["#link"]).ToContainTextAsync("is unreachable. The data is stale");
        var missed = await cluster.JoinAsync(network);
        cluster.Start("b");
        await Expect(page["#link"]).ToHaveTextAsync("Live");
        await Expect(page.RowOf(missed.Id)).ToBeVisibleAsync();
        await Expect(page["#event-list > li"].Filter(new() { HasText = "network.joined" }).Filter(new() { HasText = $"node_id {missed.Id.Value} " }))
            .ToHaveCountAsync(1);
    }

    [BrowserFact]
    public async Task The_header_says_whether_the_cluster_serves()
    {
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await cluster.Replicas.KillAsync("b");
        await Expect(page["#verdict[data-state=warn]"]).ToHaveTextAsync("Serving, but survives no failure");
        await cluster.Replicas.KillAsync("c");
        await Expect(page["#verdict[data-state=bad]"]).ToHaveTextAsync("Not serving: no leader is reachable");
        await Expect(page["#link"]).ToContainTextAsync("may be stale");
        await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept("page-without-majority.png") });
        cluster.Start("b");
        cluster.Start("c");
        await Expect(page["#verdict[data-state=good]"]).ToHaveTextAsync("Serving, survives 1 failure");
    }

    [BrowserFact]
    public async Task A_page_opened_after_the_loss_of_the_majority_never_shows_the_old_health()
    {
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await Expect(page["#verdict"]).ToHaveTextAsync("Serving, survives 1 failure");
        await page.Page.GotoAsync("about:blank");
        await cluster.Replicas.KillAsync("b", "c");

        // A status counts as current for two seconds.
        await Task.Delay(TimeSpan.FromSeconds(3));
        await page.Page.AddInitScriptAsync(RecordStates);
        await page.Page.GotoAsync($"{cluster.PageOf("a")}");
        await Expect(page["#verdict"]).ToContainTextAsync("Not serving");
        await Expect(page["#link"]).ToContainTextAsync("may be stale");
        var states = await page.Page.EvaluateAsync<string[]>("[...states]");
        cluster.Start("b");
        cluster.Start("c");

        Assert.Contains(states, state => state.Contains("Not serving", StringComparison.Ordinal));
        Assert.All(states, state => Assert.DoesNotMatch("Live|Serving|3 of 3|[bc] (leader|follower)", state));
        await Expect(page["#verdict"]).ToHaveTextAsync("Serving, survives 1 failure");
    }

    [BrowserFact]
    public async Task All_health_becomes_unknown_as_soon_as_the_serving_replica_is_unreachable()
    {
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("b"));
        await Expect(page["#verdict"]).ToHaveTextAsync("Serving, survives 1 failure");
        await page.Page.EvaluateAsync(RecordStates);
        await cluster.Replicas.KillAsync("b");
        await Expect(page["#link"]).ToContainTextAsync("unreachable");
        await Expect(page["#charts b"]).ToHaveTextAsync(["–", "–", "–"]);
        await page.KeepScreenshotAsync("page-without-its-replica.png");
        await page.AssertAccessibleAsync();
        var states = await page.Page.EvaluateAsync<string[]>("[...states].filter(state => state.startsWith('This replica is unreachable'))");
        cluster.Start("b");

        Assert.EndsWith("| State unknown |  | a unknown, b unknown, c unknown | –, –, –", Assert.Single(states), StringComparison.Ordinal);
        await Expect(page["#verdict"]).ToHaveTextAsync("Serving, survives 1 failure");
        await Expect(page["[data-figure=health]"]).ToHaveTextAsync(["Healthy", "Healthy", "Healthy"]);
    }

    private async Task<NetworkId> PrepareAsync()
    {
        var (closed, inviter) = await cluster.CreateAsync(JoinRule.Invite);
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.Client.SetExternalIdAsync(owner.Id, "gateway-1")).Require();
        (await cluster.Client.SetExternalIdAsync(inviter.Id, "dispatch")).Require();
        foreach (var name in new[] { "gateway-2", "laptop-7" })
        {
            var node = await cluster.JoinAsync(network);
            (await cluster.Client.SetExternalIdAsync(node.Id, name)).Require();
            (await cluster.Client.InviteToNetworkAsync(closed, inviter.Id, node.Id)).Require();
        }

        (await cluster.Client.SetMemberTagsAsync(network, owner.Id, ["eu-west", "gateway"])).Require();
        (await cluster.Client.SetNetworkPolicyAsync(network, new() { MaxMembers = 50, AllowedPorts = [22, 443], Description = "Gateways of the west" }))
            .Require();
        (await cluster.Client.RenameNetworkAsync(network, Name)).Require();
        (await cluster.Client.RenameNetworkAsync(closed, "field-teams")).Require();
        return network;
    }

    // Opens the page of a follower. Replica c is not used, because its page requires a token.
    private async Task<(string Leader, OpenedPage Page)> OpenAtFollowerAsync()
    {
        var page = await browser.OpenAsync(cluster.PageOf("a"));
        var leads = page["#replicas > [data-role=leader] h3 > span:first-child"];
        await Expect(leads).ToHaveCountAsync(1);
        var leader = (await leads.TextContentAsync())!;
        if (leader != "a") return (leader, page);
        await page.DisposeAsync();
        return (leader, await browser.OpenAsync(cluster.PageOf("b")));
    }

    // The manual shows this picture. It is replaced only in a run with MEMBERSHIP_REWRITE=1.
    private static async Task KeepPictureAsync(OpenedPage page)
    {
        await page.Page.ScreenshotAsync(new() { Path = PageBrowser.Kept("page.png"), FullPage = true });
        if (!SourceTree.IsRewriting) return;
        await page["#network-search input"].ClearAsync();
        await page["input[name=wanted]"].FillAsync("laptop-7");
        await page["#node-search button"].ClickAsync();
        await Expect(page["#node-list h3"]).ToBeVisibleAsync();
        await page.Page.EvaluateAsync("scrollTo(0, 0)");
        await page.Page.ScreenshotAsync(new()
        {
            Path = Path.Combine(SourceTree.Root, "samples", "RegistryReplica", "page.png"),
            FullPage = true,
            Clip = new() { Width = 1100, Height = (await page["#audit"].BoundingBoxAsync())!.Y - 4 },
            Animations = ScreenshotAnimations.Disabled,
        });
    }
}
