using System.Diagnostics.Metrics;
using Membership.Client;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Tests.Defaults;

public sealed class ExpiringKeyTests
{
    [Fact]
    public async Task Only_a_lasting_enrolling_key_in_use_is_shown_during_its_last_week()
    {
        await using var entries = await EntryPoints.StartAsync();
        var (cluster, admin) = (entries.Cluster, entries.Cluster.Client);
        var network = (await admin.CreateNetworkAsync(new() { Name = "fleet" })).Require().Network;
        await AddKeyAsync(new() { Label = "fleet", Enrols = true, Uses = 50 });
        await AddKeyAsync(new() { Label = "used up", Enrols = true, Uses = 1 });
        await AddKeyAsync(new() { Label = "endless", Enrols = true, Uses = 50, Expiry = Expiry.Never });
        await AddKeyAsync(new() { Label = "registered nodes", Uses = 50 });
        (await admin.CreateJoinKeyAsync(network, new() { Label = "unused", Enrols = true, Uses = 50 })).Require();
        await cluster.AdvanceAsync(TimeSpan.FromDays(60));
        await AddKeyAsync(new() { Label = "month", Enrols = true, Uses = NewJoinKey.Unlimited, Expiry = TimeSpan.FromDays(30) });
        await cluster.AdvanceAsync(TimeSpan.FromDays(22));
        await AddKeyAsync(new() { Label = "week", Enrols = true, Uses = 50, Expiry = TimeSpan.FromDays(7) });
        await ExpectAsync();

        await cluster.AdvanceAsync(TimeSpan.FromDays(2));
        await ExpectAsync("fleet", "month");

        await cluster.AdvanceAsync(TimeSpan.FromDays(7));
        await ExpectAsync();

        async Task AddKeyAsync(NewJoinKey terms)
        {
            var (key, node) = ((await admin.CreateJoinKeyAsync(network, terms)).Require().Key, await cluster.AddNodeAsync());
            (await admin.JoinWithKeyAsync(node, key)).Require();
        }

        async Task ExpectAsync(params string[] labels)
        {
            foreach (var entry in Enum.GetValues<EntryPoint>())
                Assert.Equal(labels, (await entries[entry].ListJoinKeysAsync(network)).Require().Where(key => key.ExpiresSoon).Select(key => key.Label));
            Assert.Equal(labels.Length, Measure(cluster.ClusterId));
        }
    }

    private static int Measure(string cluster)
    {
        var sum = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            var isOwn = instrument.Meter.Tags?.Contains(new(MembershipTelemetry.ClusterTag, cluster)) is true;
            if (isOwn && instrument.Name == "membership.join_keys.expiring") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, value, _, _) => sum += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }
}
