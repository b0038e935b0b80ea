using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Real;

/// <summary>Measures a tuning: the hosts of this build take turns with those of another build, both with the main fleet.</summary>
internal static class BuildsBenchmark
{
    public static async Task<int> RunAsync(Options options)
    {
        var before = HostBuild.Plain with { Program = options.OtherBuild ?? throw new FormatException("--against is missing.") };
        await using var stage = new Stage(options);
        var own = await stage.StartHostsAsync("this build", Fleet.Main, HostBuild.Plain);
        var other = await stage.StartHostsAsync("the other build", Fleet.Main, before);
        foreach (var (name, operation) in new[] { ("mix", RealOperation.Mix), ("changes", RealOperation.Changes), ("renewals", RealOperation.Renewals) })
        {
            if (!options.Wants(name)) continue;
            var turns = await Turns.TakeAsync(options, name, new(operation), own, other);
            turns.Compare(name, own, "other_build", other);
        }

        return 0;
    }
}
