using Membership.Cluster.Tests.Faults.Harness;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Faults;

/// <summary>Random combinations of faults on real processes: a short run with a fixed seed. <c>tests/nightly.sh</c> makes long runs.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class FaultHarnessTests(ITestOutputHelper output)
{
    private const int Seed = 1;
    private const int Faults = 7;

    // Seven processes would make the test slow, so five voters have readers only in the long runs.
    [Theory]
    [InlineData(3, true)]
    [InlineData(5, false)]
    public async Task Every_history_is_linearizable_under_faults(int voters, bool hasReaders)
    {
        var folder = Directory.CreateTempSubdirectory("membership-faults-").FullName;
        var counts = new RunCounts();
        await using (var run = new FaultRun(Seed, ClusterSize.Of(voters, hasReaders), folder, counts)) Assert.Empty(await run.RunAsync(Faults));
        output.WriteLine($"{counts}");
        Assert.Equal((hasReaders, hasReaders), (counts[Counted.ReadsAtReaders] > 0, counts[Counted.ChangesAtReaders] > 0));
        Directory.Delete(folder, recursive: true);
    }
}
