using Membership.Queries;

namespace Membership.BadDay.Embedded;

/// <summary>Checks that machine clients keep their nodes and learn of a kick while one host cannot serve. No load balancer removes that host.</summary>
internal sealed class ClientsUnderFaults(Hosts hosts, ClientFleet fleet, SoakReport report)
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    // The kicks come once the fault has lasted for a while. No check depends on this time.
    private static readonly TimeSpan Onset = TimeSpan.FromSeconds(5);

    public async Task PlayAsync()
    {
        using var injector = new HostFaults(hosts);
        await SurviveAsync("cut off", async host =>
        {
            await injector.DropInboundAsync(host);
            await injector.DropOutboundAsync(host);
        });
        await SurviveAsync("frozen", host =>
        {
            injector.Pause(host);
            return Task.CompletedTask;
        });
        await SurviveAsync("wrong clock", injector.SkewClockAsync);
        await hosts.WaitForEqualStatesAsync();

        async Task SurviveAsync(string fault, Func<HostProcess, Task> inject)
        {
            // A restart spreads the machines over all hosts again.
            await fleet.StartAsync(RenewalInterval);
            await CheckAsync(fault, await hosts.FindFollowerAsync(), inject);
            await injector.RepairAsync();
        }
    }

    private async Task CheckAsync(string fault, HostProcess bad, Func<HostProcess, Task> inject)
    {
        var nodes = fleet.Machines.ToDictionary(machine => machine, machine => machine.State.Node!.Value);
        await using var admin = hosts.Connect([.. hosts.All.Except([bad])]);
        await inject(bad);
        await Task.Delay(Onset);
        var since = DateTimeOffset.UtcNow;
        var kicked = fleet.Machines.DistinctBy(machine => machine.Network).ToList();
        foreach (var machine in kicked) (await admin.KickMemberAsync(machine.Network, nodes[machine])).Require();
        fleet.Machines.RemoveAll(kicked.Contains);

        var learned = await ClientFleet.WaitAsync("the kicks", () => new(kicked.TrueForAll(IsForgotten)));
        await ClientFleet.WaitAsync("the renewals", async () => await CountRenewedAsync() >= fleet.Machines.Count);
        var renewed = DateTimeOffset.UtcNow - since;
        Console.WriteLine($"{fault}: all knew of the kicks after {learned.TotalSeconds:0} s, and had renewed after {renewed.TotalSeconds:0} s.");
        if (fleet.Machines.Exists(machine => machine.State.Node != nodes[machine] || machine.State.Peers.IsEmpty)) report.Fail("a machine lost its node");
        foreach (var machine in kicked) await machine.DisposeAsync();

        bool IsForgotten(ClientFleet.Machine gone) => gone.State.Peers.IsEmpty && !fleet.Machines.Exists(other => other.State.Peers.ContainsKey(nodes[gone]));

        ValueTask<int> CountRenewedAsync() => admin.EnumerateNodesAsync(NodeSelection.All)
            .CountAsync(node => node.RenewedAt > since && fleet.Machines.Exists(machine => nodes[machine] == node.Address.Node));
    }
}
