using System.Diagnostics;
using Membership.Client;
using Membership.FleetHost;

namespace Membership.BadDay.Embedded;

/// <summary>Takes a large fleet with leases through a bad day on three embedded hosts. DESIGN.md lists the phases and the checks.</summary>
internal sealed class Soak(SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report)
{
    private const double MemoryGrowthMax = 1.15;
    private const double AllocationGrowthMax = 3;
    private const int Writers = 128;

    private static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(10);

    // In a shorter run, the audit trail and the deduplication memory are still filling up.
    private static readonly TimeSpan LevelsOffFromLease = TimeSpan.FromMinutes(5);

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(SoakSettings settings)
    {
        if (settings.HasFaults) return await PassesAsync(settings, isStorm: true) ? 0 : 1;
        if (settings.Nodes > 0 && !await PassesAsync(settings, isStorm: false)) return 1;
        if (settings.StormNodes > 0 && !await PassesAsync(settings with { StateBytes = null }, isStorm: true)) return 1;
        Console.WriteLine("The soak test passed.");
        return 0;
    }

    // The storms get their own cluster, because the fleet nearly fills the state.
    private static async Task<bool> PassesAsync(SoakSettings settings, bool isStorm)
    {
        var folder = Directory.CreateTempSubdirectory("membership-soak-");
        await using (var hosts = new Hosts(settings, folder.FullName) { IsForStorms = isStorm })
        {
            await using var proxy = settings.Proxy is { } program ? new FleetProxy(program, hosts, folder.FullName) : null;
            using var balancer = new LoadBalancer(hosts, isOpenLoop: isStorm)
            {
                Proxy = proxy?.Address, BindsSources = settings.HasFaults, KeepsConnections = settings.KeepAlive,
            };
            using var report = new SoakReport(settings, hosts);
            try
            {
                if (settings.Clients) await RunClientsAsync(settings, hosts, proxy?.Address, report);
                else if (settings.HasFaults) await new FleetUnderFaults(settings, hosts, balancer, report).PlayAsync();
                else if (isStorm) await new Storm(settings, hosts, balancer, report).PlayAsync();
                else await new Soak(settings, hosts, balancer, report).PlayAsync();
            }
            catch (Exception e)
            {
                report.Fail($"{e}");
            }

            report.PrintFailures();
            if (report.HasFailed)
            {
                Console.WriteLine($"The soak test failed. The logs are in {folder}.");
                return false;
            }
        }

        folder.Delete(recursive: true);
        return true;
    }

    private static async Task RunClientsAsync(SoakSettings settings, Hosts hosts, Uri? proxy, SoakReport report)
    {
        await Task.WhenAll(hosts.All.Select(host => hosts.StartAsync(host, bootstrap: true)));
        await using var fleet = new ClientFleet(hosts, proxy);
        await fleet.CreateAsync(settings.FaultNodes, await OtherCallers.RegisterAsync(hosts.Admin, 1));
        await new ClientsUnderFaults(hosts, fleet, report).PlayAsync();
    }

    private async Task PlayAsync()
    {
        await Task.WhenAll(hosts.All.Select(host => hosts.StartAsync(host, bootstrap: true)));
        var owner = await OtherCallers.RegisterAsync(hosts.Admin, 1);
        var network = (await hosts.Admin.CreateNetworkAsync(
            new() { Creator = owner, Name = "fleet", Enterprise = true, JoinRule = JoinRule.Open })).Require().Network;
        (await hosts.Admin.DeclareValueAsync(new(FleetHostProgram.Endpoint) { Readers = ValueAccess.Peers, Writers = ValueAccess.Holder })).Require();
        var key = (await hosts.Admin.CreateJoinKeyAsync(
            network, new() { Enrols = true, NodeLifetime = settings.Lease, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require().Key;
        var agents = new Agents(settings, hosts, balancer, report, key);
        var others = new OtherCallers(balancer, report);
        await others.PrepareAsync(hosts.Admin);

        using var stop = new CancellationTokenSource();
        var working = others.RunAsync(stop.Token);
        var rollout = await report.RunPhaseAsync("rollout", () => agents.RunAsync(periods: 0, agents.BootAsync(settings.Nodes)));
        if (settings.Disturb) await DisturbAsync(agents, rollout);
        else await report.RunPhaseAsync("steady", () => agents.RunAsync(periods: 1));
        await stop.CancelAsync();
        await Task.WhenAll(working, agents.DrainAsync());

        var members = await hosts.Admin.EnumerateNodesAsync(network).Select(member => member.Address.Node).ToHashSetAsync();
        if (!members.SetEquals(agents.Live.Append(owner))) report.Fail($"the network's {members.Count} members are not the live machines and the owner");
        await report.RunPhaseAsync("write rate", () => agents.RunAsync(periods: 0, SaturateAsync([.. agents.Live])));
        await agents.DrainAsync();
        await hosts.WaitForEqualStatesAsync();
    }

    private async Task DisturbAsync(Agents agents, PhaseUsage rollout)
    {
        await report.RunPhaseAsync("rolling restart", () => agents.RunAsync(periods: 0, hosts.RestartOneByOneAsync()));
        var outage = await report.RunPhaseAsync("outage", () => CutPowerAsync(agents));

        var follower = await hosts.FindFollowerAsync();
        await report.RunPhaseAsync("restart", () => agents.RunAsync(periods: 0, hosts.RestartAsync(follower, clockError: TimeSpan.FromSeconds(15))));
        var fastClock = await report.RunPhaseAsync("fast clock", () => agents.RunAsync(periods: 0.5, agents.BootAsync(settings.Nodes / 10)));
        if (outage.AllocatedPerRequest > AllocationGrowthMax * rollout.AllocatedPerRequest) report.Fail("enrolments allocate more after an outage");
        if (fastClock.AllocatedPerRequest > AllocationGrowthMax * rollout.AllocatedPerRequest) report.Fail("enrolments allocate more with a fast clock");

        var replacement = await report.RunPhaseAsync("voter replacement", () => agents.RunAsync(periods: 0, hosts.ReplaceAsync(follower)));
        var steady = await report.RunPhaseAsync("steady", () => agents.RunAsync(periods: 1));
        agents.SwitchOffHalf();
        await agents.DrainAsync();
        var expiry = await report.RunPhaseAsync("half expires", () => agents.RunAsync(periods: 3.2));
        var hasGrown = expiry.ResidentMiB > MemoryGrowthMax * Math.Max(replacement.ResidentMiB, steady.ResidentMiB);
        if (hasGrown && settings.Lease >= LevelsOffFromLease) report.Fail("memory does not level off");
    }

    private async Task CutPowerAsync(Agents agents)
    {
        await hosts.CutPowerAsync();

        // The first renewal ends the grace period, so a burst of enrolments goes first to meet it.
        await agents.BootAsync(300);
        await agents.RunAsync(periods: 1, agents.BootAsync(settings.Nodes));
    }

    private async Task SaturateAsync(NodeId[] nodes)
    {
        var clock = Stopwatch.StartNew();
        var writes = 0;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            while (clock.Elapsed < WriteTime)
            {
                await report.CheckAsync("write", balancer.PostAsync($"admin/{nodes[Random.Shared.Next(nodes.Length)]}"));
                Interlocked.Increment(ref writes);
            }
        }));
        Console.WriteLine($"{Writers} callers made {writes / clock.Elapsed.TotalSeconds:0} writes per second beside the fleet's load.");
    }
}
