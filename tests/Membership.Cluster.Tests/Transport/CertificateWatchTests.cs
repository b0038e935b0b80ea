using Membership.Cluster.Tests.Support;
using Membership.Replication.Certificates;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>A replica reports its certificates in the log, the health check and the metric.</summary>
public sealed class CertificateWatchTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly LineLogger _log = new();
    private CertificateState _state = State(daysLeft: 200);

    [Fact]
    public async Task A_renewal_an_error_and_an_approaching_expiry_are_each_logged_once()
    {
        var watch = new CertificateMonitor(TimeProvider.System, _log);
        watch.Add(() => _state);
        await LookAsync(watch);
        Assert.Empty(_log.Lines);

        _state = State(daysLeft: 20);
        await LookAsync(watch);
        await LookAsync(watch);
        Assert.Equal(2, _log.Lines.Length);
        Assert.StartsWith("Information: Loaded the changed certificates for clients in a.pem.", _log.Lines[0], StringComparison.Ordinal);
        Assert.StartsWith("Warning: The certificate for clients in a.pem expires at ", _log.Lines[1], StringComparison.Ordinal);

        _state = _state with { Problem = "it is damaged", Validity = new(Now.AddDays(-300), Now.AddDays(2)) };
        await LookAsync(watch);
        await LookAsync(watch);
        Assert.Equal(4, _log.Lines.Length);
        Assert.Equal("Error: The changed certificates for clients cannot be loaded: it is damaged", _log.Lines[2]);
        Assert.StartsWith("Error: The certificate for clients in a.pem has to be renewed now", _log.Lines[3], StringComparison.Ordinal);
    }

    [Fact]
    public void The_most_urgent_certificate_comes_first_and_all_are_measured()
    {
        var watch = new CertificateMonitor(TimeProvider.System, _log);
        Assert.Null(watch.First);
        watch.Add(() => _state);
        watch.Add(() => State(daysLeft: 5));
        Assert.Equal(Renewal.Urgent, watch.First!.Value.Renewal);
        Assert.Equal([200, 5], watch.Remaining().Select(measured => (int)Math.Round(measured.Value / 86_400)));
    }

    private static CertificateState State(int daysLeft) => new(CertificateState.Clients, "a.pem", new(), new(Now.AddDays(-300), Now.AddDays(daysLeft)), null);

    // The watch checks the certificates once before it waits.
    private static async Task LookAsync(CertificateMonitor watch)
    {
        using var stopped = new CancellationTokenSource();
        var running = watch.RunAsync(stopped.Token);
        await stopped.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
