using System.Diagnostics;
using Membership.Client;
using Membership.FleetHost;

namespace Membership.BadDay.Embedded;

/// <summary>Creates the cluster, networks and machines for an open-loop test.</summary>
internal sealed class Fleets(SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report)
{
    private const int NetworkSize = 20;

    private NodeId _owner;
    private int _machines;
    private int _networks;

    /// <summary>Starts the machines at a fixed rate, and returns their boots.</summary>
    public static async Task<List<Task>> ArriveAsync(StormMachine[] fleet, double perSecond, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var boots = new List<Task>();
        foreach (var machine in fleet)
        {
            while (clock.Elapsed.TotalSeconds * perSecond < boots.Count) await Task.Delay(5, CancellationToken.None);
            boots.Add(machine.BootAsync(stop));
        }

        Console.WriteLine($"Offered {fleet.Length / clock.Elapsed.TotalSeconds:0} machines per second, with a target of {perSecond:0}.");
        return boots;
    }

    public async Task StartClusterAsync()
    {
        await Task.WhenAll(hosts.All.Select(host => hosts.StartAsync(host, bootstrap: true)));
        _owner = await OtherCallers.RegisterAsync(hosts.Admin, 1);
        (await hosts.Admin.DeclareValueAsync(new(FleetHostProgram.Endpoint) { Readers = ValueAccess.Peers, Writers = ValueAccess.Holder })).Require();
    }

    public async Task<StormMachine[]> CreateAsync(int count, TimeSpan lease)
    {
        var keys = await Task.WhenAll(Enumerable.Range(0, (count / NetworkSize) + 1).Select(async _ =>
        {
            var network = (await hosts.Admin.CreateNetworkAsync(
                new() { Creator = _owner, Name = $"site-{++_networks}", JoinRule = JoinRule.Open, Enterprise = false })).Require().Network;
            return (await hosts.Admin.CreateJoinKeyAsync(
                network, new() { Enrols = true, NodeLifetime = lease, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require().Key;
        }));
        return [.. Enumerable.Range(0, count).Select(i => new StormMachine(++_machines, keys[i / NetworkSize], settings, hosts, balancer, report))];
    }

    public Task<Response> WriteAsAdminAsync() => balancer.PostAsync($"admin/{_owner}");
}
