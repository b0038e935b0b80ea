using Membership.Client;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Membership.Browser.Tests;

/// <summary>The dashboard shows machines that are stuck in their enrolment steps, or have stopped.</summary>
[Collection(PageBrowser.Name)]
public sealed class MachineProgressTests(PageBrowser browser) : IAsyncLifetime
{
    private volatile bool _rejectsSteps;
    private NetworkId _network;

    private ShiftedHost Host { get; } = new();

    private IMembership Client => Host.Client;

    public async ValueTask InitializeAsync()
    {
        var missing = new NetworkId(999);
        Host.Machines = new() { AddEnrolmentSteps = (steps, node, network) => steps.AddMemberTags(_rejectsSteps ? missing : network, node, ["fleet"]) };
        await Host.StartAsync(bootstrap: true);
        _network = (await Client.CreateNetworkAsync(new() { Name = "plant", Enterprise = true, JoinRule = JoinRule.Invite })).Require().Network;
        await Wait.ForAsync(async () => (await Client.GetAddressRangeAsync()).Require(), range => range.IsStored, "the first range");
    }

    public async ValueTask DisposeAsync() => await Host.DisposeAsync();

    [BrowserFact]
    public async Task An_approved_machine_is_enrolling_until_its_steps_succeed()
    {
        await using var agents = new Agents(Host.Address, Host.Time);
        var machine = await agents.StartAsync("press", await CreateKeyAsync(new() { RequiresApproval = true }), MachineStatus.AwaitingApproval);
        _rejectsSteps = true;
        (await Client.ApproveMemberAsync(_network, machine.Node)).Require();
        await using var page = await OpenAsync("?status=enrolling");
        await Expect(page.Column("status")).ToHaveTextAsync(["Enrolling"]);
        await Expect(page["#network-badges a"]).ToHaveTextAsync(["1 enrolling"]);

        // The host waits half a minute before it tries rejected steps again.
        _rejectsSteps = false;
        Host.Advance(TimeSpan.FromSeconds(31));
        await Expect(page["#network-badges a"]).ToHaveTextAsync(["1 active"]);
        await Expect(page["#event-list"]).ToContainTextAsync($"The enrolment steps of node #{machine.Node} are done");
        Assert.Empty(page.Faults);
    }

    [BrowserFact]
    public async Task Not_seen_covers_machines_without_a_lease_and_not_renewing_does_not()
    {
        await using var agents = new Agents(Host.Address, Host.Time);
        var permanent = await CreateKeyAsync(new());
        var (running, stopped) = (await agents.StartAsync("running", permanent), await agents.StartAsync("stopped", permanent));
        var leased = await agents.StartAsync("leased", await CreateKeyAsync(new() { NodeLifetime = TimeSpan.FromHours(3) }));
        foreach (var agent in new[] { running, stopped, leased }) await agent.Client.DisposeAsync();
        Host.Advance(TimeSpan.FromHours(2));

        // No write has advanced the cluster time yet.
        await using var page = await OpenAsync("");
        await page["select[name=unseenFor]"].SelectOptionAsync(new Microsoft.Playwright.SelectOptionValue { Label = "Not seen for 1 h" });
        await Expect(page.Button("Clear filters")).ToBeVisibleAsync();
        await Expect(page.Rows).ToHaveCountAsync(3);
        (await Client.RenewNodeAsync(running.Node)).Require();
        await Expect(page.Column("name")).ToHaveTextAsync([$"leased #{leased.Node}", $"stopped #{stopped.Node}"]);
        await page["select[name=status]"].SelectOptionAsync("overdue");
        await Expect(page.Column("name")).ToHaveTextAsync([$"leased #{leased.Node}"]);

        await page.OpenTabAsync("rules");
        await Expect(page["#network-badges a"]).ToHaveTextAsync(["2 active", "1 not renewing"]);
        await Expect(page[".matrix tbody th small"]).ToHaveTextAsync(["2 active"]);
        await page.Page.GotoAsync($"{Host.Address}#/networks/{_network.Value}/members/{running.Node}");
        await Expect(page.Column("status")).ToHaveTextAsync(["Not renewing", "Active"]);
        Assert.Empty(page.Faults);
    }

    private async Task<string> CreateKeyAsync(NewJoinKey key) =>
        (await Client.CreateJoinKeyAsync(_network, key with { Enrols = true, Uses = 10, Expiry = TimeSpan.FromDays(1) })).Require().Key;

    private Task<OpenedPage> OpenAsync(string query) => browser.OpenAsync(
        new($"{Host.Address}#/networks/{_network.Value}{query}"), new() { HttpCredentials = new() { Username = "operator", Password = ShiftedHost.Token } });
}
