using Membership.State;
using Xunit;

namespace Membership.Tests.State;

public sealed class RestoreOffsetTests
{
    private static readonly string[] Ids = [.. Enumerable.Range(0, 10_000).Select(number => $"ops-{number}")];

    [Fact]
    public void The_largest_offsets_keep_a_hundred_restores_within_the_limits_of_clients()
    {
        var farthest = Ids.MaxBy(id => RestoreOffsets.RevisionAfter(0, id))!;
        var revision = 0UL;
        for (var restore = 0; restore < 100; restore++) revision = RestoreOffsets.RevisionAfter(revision, farthest) + 100_000_000_000;

        Assert.InRange(revision, 0UL, 1UL << 53);
        Assert.InRange(100 * (Ids.Max(RestoreOffsets.OfNodeIds) + 1_000_000L), 0, int.MaxValue);
    }

    [Fact]
    public void A_restore_skips_what_the_lost_cluster_can_have_issued()
    {
        foreach (var (lost, next) in Ids.Zip(Ids.Skip(1)))
        {
            var backup = RestoreOffsets.RevisionAfter(5, lost);
            Assert.InRange(RestoreOffsets.RevisionAfter(backup, next) - backup, 500_000_000_000UL, ulong.MaxValue);
            Assert.InRange(RestoreOffsets.OfNodeIds(next), 1_000_000U, 20_000_000U);
        }
    }

    // Chance predicts about one pair of each kind.
    [Fact]
    public void Two_restores_of_one_backup_hardly_ever_overlap()
    {
        var pairs = Ids.Zip(Ids.Skip(1)).ToList();
        Assert.InRange(pairs.Count(pair => Distance(pair, id => RestoreOffsets.RevisionAfter(5, id)) <= 1_000_000_000), 0, 5);
        Assert.InRange(pairs.Count(pair => Distance(pair, id => RestoreOffsets.OfNodeIds(id)) <= 1_000), 0, 5);

        static long Distance((string First, string Second) pair, Func<string, ulong> of) => Math.Abs((long)of(pair.First) - (long)of(pair.Second));
    }
}
