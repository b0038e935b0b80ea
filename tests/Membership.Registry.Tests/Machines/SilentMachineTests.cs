using System.Diagnostics.Metrics;
using Membership.Queries;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Machines;

/// <summary>Operators see when a node last renewed, and how many leases are overdue.</summary>
public sealed class SilentMachineTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    [InlineData(3_600)]
    public async Task The_last_renewal_ignores_a_fixed_expiry_and_the_time_of_an_outage(int outageSeconds)
    {
        await using var host = await ReplicaHost.StartAsync(configure: options => options.ClusterId = $"silent-{outageSeconds}");
        await using var admin = host.Client().Handlers.CreateClient();
        var (silent, renewing, permanent) = (await RegisterAsync(), await RegisterAsync(), await RegisterAsync());
        (await admin.SetNodeExpiryAsync(silent, TimeSpan.FromSeconds(outageSeconds + 90))).Require();
        foreach (var node in new[] { silent, renewing }) (await admin.SetNodeEphemeralAsync(node, Lease)).Require();
        Assert.Null((await admin.GetNodeAsync(silent)).Require().RenewedAt);
        (await admin.RenewNodeAsync(silent)).Require();
        var renewedAt = host.Time.GetUtcNow();
        Assert.Equal((2, 0), Measure());
        Assert.Empty(await OverdueAsync());

        for (var step = 0; step < 11; step++) await PassAsync(Step);
        Assert.Equal((2, 2), Measure());
        await PassAsync(TimeSpan.FromSeconds(outageSeconds));
        await AssertRenewedAsync(silent, renewedAt);
        Assert.Equal([silent, renewing], await OverdueAsync());

        (await admin.RenewNodeAsync(renewing)).Require();
        await AssertRenewedAsync(renewing, host.Time.GetUtcNow());
        await AssertRenewedAsync(silent, renewedAt);
        Assert.Null((await admin.GetNodeAsync(permanent)).Require().RenewedAt);
        Assert.Equal((2, 1), Measure());
        Assert.Equal([silent], await OverdueAsync());

        async Task<List<NodeId>> OverdueAsync() =>
            await admin.EnumerateNodesAsync(NodeSelection.All with { LeaseOverdue = true }).Select(node => node.Node).ToListAsync();

        async Task<NodeId> RegisterAsync()
        {
            using var key = TestNode.NewKey();
            return (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        }

        async Task PassAsync(TimeSpan time)
        {
            host.Time.Advance(time);
            (await admin.SetValueAsync(Scope.Cluster, "tick", "1")).Require();
        }

        // The registry's clock also runs in real time, so the test allows for much of that.
        async Task AssertRenewedAsync(NodeId node, DateTimeOffset expected)
        {
            var shown = (await admin.GetNodeAsync(node)).Require().RenewedAt!.Value;
            var listed = await admin.EnumerateNodesAsync(NodeSelection.All).SingleAsync(member => member.Address.Node == node);
            Assert.Equal(expected, shown, TimeSpan.FromSeconds(20));
            Assert.Equal(shown, listed.RenewedAt!.Value, TimeSpan.FromSeconds(20));
            Assert.True(shown <= host.Time.GetUtcNow());
        }

        (int All, int Overdue) Measure()
        {
            Dictionary<string, int> gauges = [];
            using var listener = new MeterListener();
            listener.InstrumentPublished = (gauge, _) =>
            {
                var isOwn = gauge.Meter.Tags?.Any(tag => Equals(tag.Value, host.Replica.ClusterId)) is true;
                if (isOwn && gauge.Name.StartsWith("membership.leases", StringComparison.Ordinal)) listener.EnableMeasurementEvents(gauge);
            };
            listener.SetMeasurementEventCallback<int>((gauge, value, _, _) => gauges[gauge.Name] = value);
            listener.Start();
            listener.RecordObservableInstruments();
            return (gauges["membership.leases"], gauges["membership.leases.overdue"]);
        }
    }
}
