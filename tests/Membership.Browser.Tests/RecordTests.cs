using System.Text.RegularExpressions;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>Events, the audit trail and the node search.</summary>
[Collection(PageBrowser.Name)]
public sealed class RecordTests(RunningCluster cluster, PageBrowser browser) : IClassFixture<RunningCluster>
{
    private MembershipClient Client => cluster.Client;

    [BrowserFact]
    public async Task Older_records_continue_the_submitted_search()
    {
        var (network, _) = await cluster.CreateAsync();
        await AddMembersAsync(network, 70);
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await page.SearchAuditAsync(("network", $"#{network.Value}"), ("action", "joined"));
        await Expect(page["#audit-list b"]).ToHaveTextAsync(Enumerable.Repeat("network.joined", 50));
        await page["#audit-search input[name=network]"].ClearAsync();
        await page["#audit-search input[name=action]"].FillAsync("registered");
        await page.Button("Older records").ClickAsync();
        await Expect(page["#audit-list b"]).ToHaveTextAsync(Enumerable.Repeat("network.joined", 70));
        await Expect(page["#audit-result"]).ToHaveTextAsync("70 records.");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Says_how_many_events_of_a_long_pause_are_missing()
    {
        var (network, _) = await cluster.CreateAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await Expect(page["#event-list > li"].First).ToContainTextAsync($"network_id {network.Value} ");
        await page.Button("Pause").ClickAsync();
        await AddMembersAsync(network, 150);

        // The next poll starts after the last revision that the page has received.
        var revision = (await cluster.Replicas.AgreeAsync())[0].Revision;
        await page.Page.WaitForRequestAsync(request => request.Url.EndsWith($"&after={revision}", StringComparison.Ordinal));
        await page.Button("Pause").ClickAsync();
        await Expect(page["#event-list > li:has(time)"]).ToHaveCountAsync(199);
        await Expect(page["#event-list > li"].Last).ToHaveTextAsync("At least 101 earlier events from the pause cannot be shown. The audit trail has them.");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task A_removal_links_to_its_audit_record_with_or_without_a_join_key()
    {
        var (network, _) = await cluster.CreateAsync();
        var (keyed, spent, keyless) = (await JoinWithKeyAsync(uses: 2), await JoinWithKeyAsync(uses: 1), await cluster.JoinAsync(network));
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        foreach (var (node, keys) in new[] { (keyed, "Laptops"), (spent, "None"), (keyless.Id, "None") })
        {
            (await Client.KickMemberAsync(network, node)).Require();
            await page.Page.GotoAsync($"{cluster.PageOf("a")}#/networks/{network.Value}/members/{node.Value}");
            await page["a:text-is('Look for its removal')"].ClickAsync();
            await Expect(page.Column("keys")).ToContainTextAsync(keys);
            await page.AssertAccessibleAsync();
            await page.Column("audit").Locator("a").ClickAsync();
            await AssertRecordAsync(node);

            await page.SearchAuditAsync(("network", "70000"));
            await Expect(page["#audit-result"]).ToHaveTextAsync("0 records.");
            await page.FindNodeAsync($"{node.Value}");
            await page["#node-list a:text-is('kicked')"].ClickAsync();
            await AssertRecordAsync(node);
        }

        Assert.Empty(page.Faults);

        async Task<NodeId> JoinWithKeyAsync(uint uses)
        {
            var node = await cluster.RegisterAsync();
            var key = (await Client.CreateJoinKeyAsync(network, new() { Label = "Laptops", Uses = uses })).Require().Key;
            (await Client.JoinWithKeyAsync(node.Id, key)).Require();
            return node.Id;
        }

        async Task AssertRecordAsync(NodeId node)
        {
            var record = page["#audit-list > li"].Filter(new() { HasText = "member.kicked by admin" });
            await Expect(record).ToHaveTextAsync([new Regex($@"node_id {node.Value}\b")]);
            await Expect(record).ToBeInViewportAsync();
            await Expect(page["#audit-list"]).Not.ToContainTextAsync("network.joined");
        }
    }

    [BrowserFact]
    public async Task Audit_filters_accept_part_of_an_action_a_kind_of_actor_and_any_number()
    {
        var (network, owner) = await cluster.CreateAsync();
        var (first, second) = (await cluster.JoinAsync(network), await cluster.JoinAsync(network));
        (await Client.KickMemberAsync(network, first.Id)).Require();
        (await Client.SetJoinRuleAsync(network, JoinRule.Invite)).Require();
        (await cluster.RunAsync(owner, $"member kick {network.Value} {second.Id.Value} --yes")).Succeeded();
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("action", "kick"));
        await Expect(page["#audit-list b"]).ToHaveTextAsync(["member.kicked", "member.kicked"]);
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("action", "kick"), ("actor", "admin"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("1 record.");
        await Expect(page["#audit-list > li"]).ToContainTextAsync("member.kicked by admin:");
        await page.SearchAuditAsync(("network", "70000"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("0 records.");
        await Expect(page["#audit-note"]).ToContainTextAsync("No records match these filters");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Shows_expiries_as_dates()
    {
        var (network, _) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        var expiry = new DateTimeOffset(DateTime.UtcNow.Year + 2, 3, 4, 5, 6, 7, TimeSpan.Zero);
        (await Client.SetMemberExpiryAsync(network, member.Id, expiry)).Require();
        (await Client.SetNodeExpiryAsync(member.Id, expiry)).Require();
        (await Client.CreateJoinKeyAsync(network, new() { Expiry = expiry })).Require();
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"), new() { TimezoneId = "Asia/Tokyo" });
        foreach (var list in new[] { "#event-list", "#audit-list" })
            await Expect(page[$"{list} > li"].Filter(new() { HasText = $"expires_at {expiry.Year}-03-04 14:06:07" })).ToHaveCountAsync(3);
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task The_url_keeps_the_node_search_through_reload_and_history()
    {
        var linked = (await Client.RegisterNodeAsync(Fleet.NewKey(), "linked")).Require().Node;
        (await Client.RegisterNodeAsync(Fleet.NewKey(), "r&d #2")).Require();
        await using var page = await browser.OpenAsync(new($"{cluster.PageOf("a")}#/nodes/{linked.Value}"));
        await page.FindNodeAsync("r&d #2");
        await Expect(page.Page).ToHaveURLAsync($"{cluster.PageOf("a")}#nodes?search=r%26d+%232");
        await AssertFoundAsync("r&d #2", "r&d #2");
        await page.Page.ReloadAsync();
        await AssertFoundAsync("r&d #2", "r&d #2");
        await page.OpenNetworkAsync(NetworkId.Backbone);
        await Expect(page["#network-title"]).ToHaveTextAsync("backbone");
        await page.Page.GoBackAsync();
        await AssertFoundAsync("r&d #2", "r&d #2");
        await page.Page.GoBackAsync();
        await AssertFoundAsync($"#{linked.Value}", "linked");
        Assert.Empty(page.Faults);

        async Task AssertFoundAsync(string search, string externalId)
        {
            await Expect(page["input[name=wanted]"]).ToHaveValueAsync(search);
            await Expect(page["#node-list dd"]).ToContainTextAsync([externalId]);
        }
    }

    private async Task AddMembersAsync(NetworkId network, int count)
    {
        var transaction = new Transaction();
        for (var i = 0; i < count; i++) transaction.JoinNetwork(transaction.RegisterNode(Fleet.NewKey()), network);
        (await Client.RunTransactionAsync(transaction)).Require();
        await cluster.Replicas.AgreeAsync();
    }
}
