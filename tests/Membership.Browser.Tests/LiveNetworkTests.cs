using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The network view while its network changes.</summary>
[Collection(PageBrowser.Name)]
public sealed class LiveNetworkTests(RunningCluster cluster, PageBrowser browser) : IClassFixture<RunningCluster>
{
    private const string Markup = "<script>document.title = 'run'</script><img src=x onerror=\"document.title = 'run'\">";

    private MembershipClient Client => cluster.Client;

    [BrowserFact]
    public async Task Pages_through_5000_members_and_keeps_scroll_position_and_focus()
    {
        var (network, _) = await cluster.CreateAsync();
        var nodes = await AddAsync(network, Enumerable.Range(0, 4_999).Select(number => $"host-{number:0000}"));
        foreach (var width in new[] { 1280, 390 })
        {
            await using var page = await browser.OpenAsync(
                UrlOf(network, "members?sort=external"), new() { ViewportSize = new() { Width = width, Height = 800 } });
            await Expect(page[".result"]).ToHaveTextAsync("5,000 members");
            await page.Button("Last").ClickAsync();
            await Expect(page[".pager span"]).ToHaveTextAsync("4,901–5,000 of 5,000");
            await page.Button("Previous").ClickAsync();
            var link = page.RowOf(nodes[4_850]).Locator("a");
            await link.FocusAsync();
            var top = await TopAsync();
            Assert.True(await page.Page.EvaluateAsync<bool>("scrollY > 1000"));

            // The new members sort before the visible rows. The larger burst would push these off their page.
            foreach (var burst in new[] { 3, 240 })
            {
                var added = await AddAsync(network, Enumerable.Range(0, burst).Select(number => number == 0 ? "host-4810-a" : $"a{number}"));
                await AssertUnmovedAsync($"5,{burst:000} members");
                (await Client.RunTransactionAsync(added.Aggregate(new Transaction(), (kicks, node) => kicks.KickMember(network, node)))).Require();
                await AssertUnmovedAsync("5,000 members");
            }

            await link.PressAsync("Enter");
            await Expect(page[".result"]).ToHaveTextAsync("4,999 peers");
            await page.Page.GoBackAsync();
            Assert.Equal(top, await TopAsync(), tolerance: 2f);
            await page["#panel input"].FillAsync("host-123");
            await Expect(page.Rows).ToHaveCountAsync(10);
            Assert.Empty(page.Faults);

            async Task<float> TopAsync() => (await link.BoundingBoxAsync())!.Y;

            async Task AssertUnmovedAsync(string total)
            {
                await Expect(page[".result"]).ToHaveTextAsync(total);
                await Expect(page.Rows).ToHaveCountAsync(100);
                await Expect(link).ToBeFocusedAsync();
                Assert.Equal(top, await TopAsync(), tolerance: 2f);
            }
        }
    }

    [BrowserFact]
    public async Task Markup_stays_text_on_every_tab_and_key_secrets_stay_hidden()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Approval);
        var node = (await Client.RegisterNodeAsync(Fleet.NewKey(), Markup)).Require().Node;
        await using var page = await browser.OpenAsync(UrlOf(network, "keys"));
        await Expect(page["#panel"]).ToContainTextAsync("This network has no join keys.");
        var key = (await Client.CreateJoinKeyAsync(network, new() { Label = Markup, Uses = 3 })).Require().Key;
        await AssertTextAsync("keys");
        Assert.DoesNotContain(key[^32..], await page.Page.ContentAsync(), StringComparison.Ordinal);
        (await Client.RequestJoinAsync(node, network)).Require();
        await AssertTextAsync("requests");
        (await Client.JoinWithKeyAsync(node, key)).Require();
        await AssertTextAsync("members");

        await page.RowOf(node).Locator("a").ClickAsync();
        (await Client.SetMemberExpiryAsync(network, node, TimeSpan.FromDays(1))).Require();
        await Expect(page[".profile dd:has(time) small"]).ToHaveTextAsync("set by admin");
        (await Client.KickMemberAsync(network, node)).Require();
        await Expect(page[".profile"]).ToContainTextAsync("is not a member of this network");
        await AssertTextAsync("removals");

        await page.Page.GotoAsync(UrlOf(network, $"members?tag={Uri.EscapeDataString(Markup)}").OriginalString);
        await Expect(page["select[name=tag] option:checked"]).ToHaveTextAsync(Markup);
        Assert.Empty(page.Faults);

        async Task AssertTextAsync(string tab)
        {
            await page.OpenTabAsync(tab);
            await Expect(page.Rows.Last).ToContainTextAsync(Markup);
            Assert.Equal(0, await page["main img, main script"].CountAsync());
        }
    }

    [BrowserFact]
    public async Task Shows_and_searches_no_values_except_allocated_numbers()
    {
        var (network, owner) = await cluster.CreateAsync();
        var member = Scope.Of(network, owner.Id);
        foreach (var name in new[] { "ip", "pin", "serial" }) (await Client.DeclareValueAsync(new(name) { Unique = true })).Require();
        (await Client.SetValueAsync(member, "pin", "73914682")).Require();
        (await Client.AllocateValueAsync(member, "ip", 53, 60)).Require();
        (await Client.AllocateValueAsync(Scope.Of(owner.Id), "serial", 7, 9)).Require();
        await using var page = await browser.OpenAsync(UrlOf(network, "members"));
        await Expect(page[".number"]).ToHaveTextAsync(["ip 53", "serial (node) 7"]);
        await page.AssertAccessibleAsync();
        await page["#panel input"].FillAsync("ip=54");
        await Expect(page[".result"]).ToHaveTextAsync("0 members");
        await page["#panel input"].FillAsync("ip=53");
        await Expect(page[".result"]).ToHaveTextAsync("1 member");
        await page.Button("Clear filters").ClickAsync();
        (await Client.SetValueAsync(member, "ip", "100.64.0.53")).Require();
        await Expect(page[".number"]).ToHaveTextAsync(["ip Invalid", "serial (node) 7"]);
        await page["#panel input"].FillAsync("pin=73914682");
        await Expect(page[".result"]).ToHaveTextAsync("0 members");
    }

    [BrowserFact]
    public async Task Shows_that_the_key_of_a_suspended_creator_is_paused()
    {
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.RunAsync(owner, $"join-key create {network.Value}")).Succeeded();
        await using var page = await browser.OpenAsync(UrlOf(network, "keys"));
        await Expect(page.Column("status")).ToHaveTextAsync("Active");
        (await Client.SetNodeSuspendedAsync(owner.Id, suspended: true)).Require();
        await Expect(page.Column("status")).ToContainTextAsync("Paused");
    }

    [BrowserFact]
    public async Task Limits_the_matrix_but_lists_the_maximum_number_of_rules()
    {
        var (network, _) = await cluster.CreateAsync();
        var pairs = Enumerable.Range(0, PeerRules.PairsMax).Select(number => new TagPair($"a{number}", $"z{number}"));
        (await Client.SetPeerRulesAsync(network, new(pairs))).Require();
        await using var page = await browser.OpenAsync(UrlOf(network, "rules"));
        await Expect(page.Rows).ToHaveCountAsync(PeerRules.PairsMax);
        await Expect(page[".legend"]).ToContainTextAsync("Showing 24 of 512 tags");
        await page["select[name=tag]"].SelectOptionAsync("z99");
        await Expect(page[".matrix thead .tag"]).ToHaveTextAsync(["z99", "a99"]);
    }

    [BrowserFact]
    public async Task Retries_a_failed_update_and_reports_a_deleted_network()
    {
        var (network, _) = await cluster.CreateAsync();
        await using var page = await browser.OpenAsync(UrlOf(network, "members"));
        await Expect(page.Rows).ToHaveCountAsync(1);
        await page.Page.RouteAsync("**/summary*", route => route.FulfillAsync(new() { Status = 503 }));
        await cluster.JoinAsync(network);
        await Expect(page["#network-problem"]).ToContainTextAsync("status 503");
        await Expect(page["#link"]).ToContainTextAsync("out of date");
        await page.Page.UnrouteAllAsync();
        await Expect(page.Rows).ToHaveCountAsync(2);
        await Expect(page["#network-problem"]).ToBeEmptyAsync();

        (await Client.DeleteNetworkAsync(network)).Require();
        await Expect(page["#network-title"]).ToHaveTextAsync("Network not found");
        await Expect(page.Rows).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Shows_and_searches_members_while_the_summary_is_still_loading()
    {
        var (network, owner) = await cluster.CreateAsync();
        await cluster.JoinAsync(network);
        await cluster.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.PageOf("a"));
        await page.Page.RouteAsync("**/summary*", _ => { });
        await page.OpenNetworkAsync(network);
        await Expect(page.Rows).ToHaveCountAsync(2);
        await page["#panel input"].FillAsync($"{owner.Id}");
        await Expect(page.Rows).ToHaveCountAsync(1);
    }

    [BrowserFact]
    public async Task One_slow_load_does_not_lengthen_the_pause()
    {
        var (network, _) = await cluster.CreateAsync();
        await using var page = await browser.OpenAsync(UrlOf(network, "members"));
        await Expect(page.Rows).ToHaveCountAsync(1);

        // On this clock, a load takes no time, except that the one which shows a third member takes a minute.
        await page.Page.EvaluateAsync("""
            () => {
                const setTimer = setTimeout;
                window.pauses = [];
                window.setTimeout = (run, ms) => (pauses.push(ms), setTimer(run, ms));
                performance.now = () => document.querySelectorAll('#panel tbody tr').length < 3 ? 0 : 60000;
            }
            """);
        for (var members = 2; members <= 4; members++)
        {
            await cluster.JoinAsync(network);
            await Expect(page.Rows).ToHaveCountAsync(members);
        }

        Assert.DoesNotContain(30_000, await page.Page.EvaluateAsync<double[]>("pauses"));
    }

    private Uri UrlOf(NetworkId network, string view) => new($"{cluster.PageOf("a")}#/networks/{network.Value}/{view}");

    private async Task<List<NodeId>> AddAsync(NetworkId network, IEnumerable<string> names)
    {
        List<NodeId> added = [];
        foreach (var chunk in names.Chunk(250))
        {
            var transaction = new Transaction();
            var nodes = chunk.Select(name => transaction.RegisterNode(Fleet.NewKey(), name)).ToList();
            foreach (var node in nodes) transaction.JoinNetwork(node, network);
            var result = (await Client.RunTransactionAsync(transaction)).Require();
            added.AddRange(nodes.Select(node => result.IdOf(node)));
        }

        return added;
    }
}
