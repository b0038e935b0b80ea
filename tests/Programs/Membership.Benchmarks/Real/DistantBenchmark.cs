using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Compares the latency of one caller with that at etcd, while relays delay the traffic between the members.</summary>
internal static class DistantBenchmark
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(20);

    public static async Task<int> RunAsync(Options options)
    {
        await using var stage = new Stage(options, RoundTrip);
        var ours = await stage.StartRemoteAsync(Fleet.Small);
        var (_, etcd) = await stage.StartEtcdAsync(Fleet.Small);
        var turns = await Turns.TakeAsync(options, "a change and a read at a follower", new(RealOperation.ChangeAndRead), ours, etcd);
        new Figure("distant_p50_vs_etcd", "x").Print(turns.Ratio(ours, etcd, load => load.P50Ms));
        return 0;
    }
}
