using System.Diagnostics.Metrics;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Requests do not make the log or the metrics grow without a bound.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class GrowthTests(SharedReplica shared)
{
    private readonly RegistryClient _client = shared.Host.ClientAt(new FakeTimeProvider(shared.Host.Time.GetUtcNow()));

    [Fact]
    public async Task Refused_tokens_from_one_address_are_logged_once_a_minute()
    {
        var source = new RequestSource(System.Net.IPAddress.Parse("192.0.2.99"), IsEncrypted: true);
        for (var i = 0; i < 20; i++) Refused(Code.AdminTokenInvalid, await _client.SendAsync(Fields("list_networks", ("admin_token", $"guess {i}")), source));
        Assert.Single(shared.Host.Log.Text.Split('\n'), line => line.Contains("192.0.2.99", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_deleted_network_has_no_series()
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync());
        Ok(await _client.AdminAsync("get_network", ("network_id", network)));
        Assert.Contains(network, Series());
        Ok(await _client.AdminAsync("delete_network", ("network_id", network)));
        Assert.DoesNotContain(network, Series());
    }

    private List<int> Series()
    {
        List<int> networks = [];
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Meter == shared.Host.Replica.Meter.Meter && instrument.Name == "membership.network.requests") own.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => networks.Add((int)tags[0].Value!));
        listener.Start();
        listener.RecordObservableInstruments();
        return networks;
    }
}
