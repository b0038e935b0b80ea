using Membership.Client;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The dashboard tells waiting machines apart, from each other and from suspended ones.</summary>
[Collection(PageBrowser.Name)]
public sealed class ApprovalTests(MachineCluster cluster, PageBrowser browser) : IClassFixture<MachineCluster>
{
    private const string Markup = "<img src=x onerror=\"document.title='run'\">";

    private MembershipClient Client => cluster.Client;

    [BrowserFact]
    public async Task Waiting_is_a_status_of_its_own_and_a_request_has_what_the_approver_needs()
    {
        await using var agents = cluster.NewAgents();
        var network = await cluster.CreateAsync("office");
        var open = await cluster.CreateKeyAsync(network, new() { Label = "Servers" });
        var gated = await cluster.CreateKeyAsync(network, new() { Label = "Staff laptops", RequiresApproval = true, ExternalId = "ben@example.com" });
        var hostile = await cluster.CreateKeyAsync(network, new() { Label = Markup, RequiresApproval = true });
        await agents.StartAsync("gateway", open);
        var (suspended, stolen) = (await agents.StartAsync("printer", open), await agents.StartAsync("kiosk", open));
        (await Client.SetMemberSuspendedAsync(network, suspended.Node, suspended: true)).Require();
        await stolen.Client.DisposeAsync();
        (await Client.KickMemberAsync(network, stolen.Node)).Require();
        var laptop = await agents.StartAsync("Bens-ThinkPad", gated, MachineStatus.AwaitingApproval);
        await agents.RestartAsync(stolen, $"{Markup}\u202e", hostile, MachineStatus.AwaitingApproval);

        await using var page = await browser.OpenAsync(cluster.UrlOf($"/nodes/{laptop.Node}"));
        await Expect(page[$"#network-list > [data-key='{network.Value}'] .pill"]).ToHaveTextAsync("2 waiting");
        await Expect(page["#node-list .pill"]).ToHaveTextAsync(["Waiting", "Waiting"]);
        await page["#waiting:text-is('2 machines waiting for approval')"].ClickAsync();
        await Expect(page.Column("status")).ToHaveTextAsync(["Waiting in office", "Waiting in office"], new() { UseInnerText = true });
        await AssertTextAsync();

        await page.Page.GotoAsync($"{cluster.UrlOf($"/networks/{network.Value}")}");
        await Expect(page["#network-badges a"]).ToHaveTextAsync(["1 active", "2 waiting", "1 suspended"]);
        await page["select[name=status]"].SelectOptionAsync("suspended");
        await Expect(page.Column("name")).ToHaveTextAsync([$"printer #{suspended.Node}"]);
        await page["select[name=status]"].SelectOptionAsync("waiting");
        await Expect(page.Column("status")).ToHaveTextAsync(["Waiting", "Waiting"]);
        await AssertTextAsync();

        await page.OpenTabAsync("requests");
        await Expect(page["#tabs [data-key=requests]"]).ToHaveTextAsync("Requests 2");
        var command = $"member approve {network.Value} {laptop.Node}";
        await Expect(page.RowOf(laptop.Node).Locator("td")).ToContainTextAsync(
            ["Bens-ThinkPadunverified", laptop.Client.PublicKey.Fingerprint, "Staff laptops", "None", $"membership {command}"]);
        await Expect(page.RowOf(stolen.Node).Locator("td")).ToContainTextAsync([Markup, stolen.Key.PublicKey.Fingerprint, Markup, "Kicked"]);
        await AssertTextAsync();
        await KeepScreenshotsAsync();

        (await cluster.Servers.RunAsync(command, "--yes")).Succeeded();
        await Expect(page["#tabs [data-key=requests]"]).ToHaveTextAsync("Requests 1");
        await page.OpenTabAsync("members");
        await Expect(page.RowOf(laptop.Node).Locator("td")).ToContainTextAsync(["bens-thinkpad", "100.64.0.", "ben@example.com", "Active"]);
        await page.RowOf(stolen.Node).Locator("a").ClickAsync();
        await Expect(page["#panel .empty"]).ToHaveTextAsync("This member is waiting for approval, so it has no peers.");
        await AssertTextAsync();
        Assert.Empty(page.Faults);

        async Task AssertTextAsync()
        {
            await Expect(page["#panel .claim"].Filter(new() { HasText = "img" })).ToHaveTextAsync(Markup + "\\u{202e}");
            Assert.Equal(0, await page["main img"].CountAsync());
            await page.AssertAccessibleAsync();
        }

        async Task KeepScreenshotsAsync()
        {
            (string Name, string View, string Content)[] views =
            [
                ("requests", $"/networks/{network.Value}/requests", ".command"), ("members", $"/networks/{network.Value}", ".ip"),
                ("nodes", "/networks/0", ".ip"), ("card", "nodes?search=gateway", "#node-list .ip"), ("overview", "cluster", "#waiting"),
            ];
            foreach (var (width, scheme) in new[] { (1280, ColorScheme.Light), (390, ColorScheme.Dark) })
            {
                await using var sized = await browser.OpenAsync(
                    cluster.UrlOf(""), new() { ViewportSize = new() { Width = width, Height = 900 }, ColorScheme = scheme });
                foreach (var (name, view, content) in views)
                {
                    await sized.Page.GotoAsync($"{cluster.UrlOf(view)}");
                    await Expect(sized[content].First).ToBeVisibleAsync();
                    await sized.AssertAccessibleAsync();
                    await sized.KeepScreenshotAsync($"machines-{width}-{name}.png");
                }
            }
        }
    }
}
