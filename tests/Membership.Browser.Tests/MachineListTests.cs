using System.Text.RegularExpressions;
using Membership.Client;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The dashboard lists and finds machines by what an operator knows of them.</summary>
[Collection(PageBrowser.Name)]
public sealed class MachineListTests(MachineCluster cluster, PageBrowser browser) : IClassFixture<MachineCluster>
{
    private MembershipClient Client => cluster.Client;

    [BrowserFact]
    public async Task Both_tables_and_the_card_show_name_address_external_id_status_and_last_seen()
    {
        await using var agents = cluster.NewAgents();
        var network = await cluster.CreateAsync("office");
        var laptop = await agents.StartAsync("Amaras-MacBook.local", await cluster.CreateKeyAsync(network, new() { ExternalId = "amara@example.com" }));
        await using var page = await browser.OpenAsync(cluster.UrlOf($"/networks/{network.Value}/keys"));
        await Expect(page.Column("external")).ToHaveTextAsync("amara@example.com");
        foreach (var table in new[] { network, NetworkId.Backbone })
        {
            await page.Page.GotoAsync($"{cluster.UrlOf($"/networks/{table.Value}")}");
            var row = page.RowOf(laptop.Node);
            await Expect(row.Locator("td")).ToContainTextAsync([$"amaras-macbook #{laptop.Node}", laptop.Address, "amara@example.com", "Active"]);
            await Expect(row.Locator("[data-column=seen] time")).ToBeVisibleAsync();
            await Expect(page[".number"]).ToHaveCountAsync(0);
            await Expect(page["th[data-column=numbers]"]).ToBeHiddenAsync();
        }

        await page.RowOf(laptop.Node).Locator("a").ClickAsync();
        await Expect(page["#node-list h3"]).ToHaveTextAsync($"amaras-macbook #{laptop.Node}");
        await Expect(page["#node-list dd"]).ToHaveTextAsync([new Regex("^Active$"), new("^amara@example.com$"), new(@"^\d{4}-")]);
        await Expect(page["#node-list td"]).ToContainTextAsync(["office", "amaras-macbook", laptop.Address, "Active"]);
        await Expect(page["#event-list"]).ToContainTextAsync($"Node #{laptop.Node} got the name amaras-macbook.");
        await page.AssertAccessibleAsync();
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Every_search_takes_an_address_or_a_name_and_lists_ambiguous_matches()
    {
        await using var agents = cluster.NewAgents();
        var (east, west) = (await cluster.CreateAsync("east"), await cluster.CreateAsync("west"));
        var (eastKey, westKey) = (await cluster.CreateKeyAsync(east), await cluster.CreateKeyAsync(west));
        var (first, second) = (await agents.StartAsync("vault", eastKey), await agents.StartAsync("vault", westKey));
        var decoy = await agents.StartAsync($"host-{first.Node}", eastKey);
        (await Client.SetExternalIdAsync(decoy.Node, $"{first.Node}")).Require();
        await using var page = await browser.OpenAsync(cluster.UrlOf(""));
        (string Search, Agent[] Found)[] cases =
        [
            (second.Address, [second]), ("VAULT", [first, second]), ("vault.west", [second]), ($"{first.Node}", [first]), ($"@{first.Node}", [decoy]),
        ];
        foreach (var (search, found) in cases)
        {
            await page.FindNodeAsync(search);
            await Expect(page["#node-list h3 span"]).ToHaveTextAsync(found.Select(agent => $"#{agent.Node}"));
        }

        await page.SearchAuditAsync(("node", "vault"), ("action", "renamed"));
        await Expect(page["#audit-matches li"]).ToHaveTextAsync([$"Node #{first.Node} (vault in east)", $"Node #{second.Node} (vault in west)"]);
        await page["#audit-matches a"].Last.ClickAsync();
        await AssertRenameAsync(second);
        await page.SearchAuditAsync(("node", "vault"), ("network", $"{east.Value}"), ("action", "renamed"));
        await AssertRenameAsync(first);
        await page.SearchAuditAsync(("node", second.Address), ("action", "renamed"));
        await AssertRenameAsync(second);
        await page.SearchAuditAsync(("actor", "node:192.0.2.1"));
        await Expect(page["#audit-result"]).ToHaveTextAsync("No node matches “192.0.2.1”.");

        foreach (var search in new[] { first.Address, "vault", $"{first.Node}" })
        {
            await page.Page.GotoAsync($"{cluster.UrlOf($"/networks/{east.Value}?search={search}")}");
            await Expect(page["#panel input"]).ToHaveValueAsync(search);
            await Expect(page.Column("name")).ToHaveTextAsync([$"vault #{first.Node}"]);
        }

        await page["#panel input"].FillAsync(second.Address);
        await Expect(page[".result"]).ToHaveTextAsync("0 members");
        Assert.Empty(page.Faults);

        Task AssertRenameAsync(Agent agent) => Expect(page["#audit-list .sentence"]).ToHaveTextAsync([$"Node #{agent.Node} got the name vault."]);
    }

    [BrowserFact]
    public async Task A_search_among_peers_says_why_a_member_is_none()
    {
        await using var agents = cluster.NewAgents();
        var network = await cluster.CreateAsync("segmented");
        (await Client.SetPeerRulesAsync(network, new(new TagPair("web", "db")))).Require();
        var (web, db) = (await cluster.CreateKeyAsync(network, new() { Tags = ["web"] }), await cluster.CreateKeyAsync(network, new() { Tags = ["db"] }));
        var (subject, sibling) = (await agents.StartAsync("front-a", web), await agents.StartAsync("front-b", web));
        var suspended = await agents.StartAsync("store", db);
        (await Client.SetMemberSuspendedAsync(network, suspended.Node, suspended: true)).Require();
        await using var page = await browser.OpenAsync(cluster.UrlOf($"/networks/{network.Value}/members/{subject.Node}"));
        await page["#panel input"].FillAsync(sibling.Address);
        await Expect(page[".non-peers li"]).ToHaveTextAsync([$"front-b #{sibling.Node} is not a peer, because no peer rule connects their tags."]);
        await page["#panel input"].FillAsync("store");
        await Expect(page[".non-peers li"]).ToHaveTextAsync([$"store #{suspended.Node} is not a peer, because it is suspended."]);
        await page.AssertAccessibleAsync();
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Finds_a_deregistered_machine_by_its_id_and_its_name()
    {
        await using var agents = cluster.NewAgents();
        var network = await cluster.CreateAsync("lab");
        var key = await cluster.CreateKeyAsync(network);
        var old = await agents.StartAsync("scanner", key);
        await old.Client.DisposeAsync();

        // After the kick, no record of the deregistration names the network.
        (await Client.KickMemberAsync(network, old.Node)).Require();
        (await Client.DeregisterNodeAsync(old.Node)).Require();
        var replacement = await agents.StartAsync("scanner", key);
        await using var page = await browser.OpenAsync(cluster.UrlOf($"/nodes/{old.Node}"));
        await Expect(page["#node-list td"]).ToContainTextAsync(["scanner", "lab", "lab", "deregistered"]);
        await page.FindNodeAsync("scanner");
        await Expect(page["#node-list h3"]).ToHaveTextAsync([$"scanner #{replacement.Node}", $"Deregistered node #{old.Node}"]);
        await page.AssertAccessibleAsync();
        await page.SearchAuditAsync(("network", $"{network.Value}"), ("action", "deregistered"));
        await Expect(page["#audit-list .attributes"]).ToContainTextAsync([$"node_id {old.Node} "]);

        await page.Page.GotoAsync($"{cluster.UrlOf($"/networks/{network.Value}/removals?search=scan")}");
        await Expect(page.Rows.Locator("td")).ToContainTextAsync([$"scanner #{old.Node}", "Deregistered"]);
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Says_which_line_of_the_token_file_an_admin_is()
    {
        var network = await cluster.CreateAsync("audited");
        await cluster.Servers.Replicas.AgreeAsync();
        await using var page = await browser.OpenAsync(cluster.UrlOf($"audit?network={network.Value}"));
        await Expect(page["#audit-list > li"]).ToContainTextAsync([new Regex(@"by admin:\d+ \(line 1 of tokens\)")]);

        var file = cluster.Servers.TokenFile;
        await File.WriteAllTextAsync($"{file}.new", $"# Operations\n\n{await File.ReadAllTextAsync(file)}");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode($"{file}.new", File.GetUnixFileMode(file));
        File.Move($"{file}.new", file, overwrite: true);
        await Wait.ForAsync(SearchAgainAsync, text => text.Contains("(line 3 of tokens)", StringComparison.Ordinal), "the new line");
        Assert.DoesNotContain(EndToEnd.Infrastructure.RunningCluster.AdminToken, await page.Page.ContentAsync(), StringComparison.Ordinal);

        async Task<string> SearchAgainAsync()
        {
            await page.Page.ReloadAsync();
            return await page["#audit-list > li"].First.InnerTextAsync();
        }
    }
}
