using Membership.Client;

namespace Membership.BadDay.Embedded;

/// <summary>The callers beside the fleet: an admin, a second tenant, and a misconfigured node that keeps trying a revoked join key.</summary>
internal sealed class OtherCallers(LoadBalancer balancer, SoakReport report)
{
    // Far more than the hosts' rate limits allow, so that some of these calls stay throttled until they time out.
    private const int MisconfiguredCalls = 100;

    private string _adminRoute = "";
    private string _tenantRoute = "";
    private string _misconfiguredRoute = "";

    public static async Task<NodeId> RegisterAsync(IMembership admin, int number)
    {
        using var key = Agents.KeyOf(-number);
        return (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
    }

    public async Task PrepareAsync(IMembership admin)
    {
        var owner = await RegisterAsync(admin, 2);
        var laptop = await RegisterAsync(admin, 3);
        var network = (await admin.CreateNetworkAsync(
            new() { Creator = owner, Name = "tenant", Enterprise = true, JoinRule = JoinRule.Open })).Require().Network;
        (await admin.JoinNetworkAsync(laptop, network)).Require();
        var revoked = (await admin.CreateJoinKeyAsync(network, new())).Require();
        (await admin.RevokeJoinKeyAsync(network, revoked.KeyId)).Require();
        _adminRoute = $"admin/{owner}";
        _tenantRoute = $"tenant/{laptop}?network={network}&owner={owner}";
        _misconfiguredRoute = $"join/{await RegisterAsync(admin, 4)}?key={Uri.EscapeDataString(revoked.Key)}";
    }

    public async Task RunAsync(CancellationToken stop)
    {
        for (var i = 0; i < MisconfiguredCalls; i++) _ = RepeatAsync(JoinWithRevokedKeyAsync, TimeSpan.FromSeconds(10), stop);
        await Task.WhenAll(
            RepeatAsync(() => report.CheckAsync("admin", balancer.PostAsync(_adminRoute)), TimeSpan.FromMilliseconds(200), stop),
            RepeatAsync(() => report.CheckAsync("tenant", balancer.PostAsync(_tenantRoute)), TimeSpan.FromMilliseconds(200), stop));
    }

    private static async Task RepeatAsync(Func<Task> call, TimeSpan pause, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await call();
            await Task.Delay(pause, CancellationToken.None);
        }
    }

    private async Task JoinWithRevokedKeyAsync()
    {
        if (await balancer.PostAsync(_misconfiguredRoute) is { Error: null }) report.Fail("a revoked key admitted a node");
    }
}
