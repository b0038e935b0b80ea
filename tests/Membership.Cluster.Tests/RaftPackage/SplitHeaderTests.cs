using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The package waits for bytes that never come when the header of a last, empty entry arrives in two pieces.</summary>
[Trait("Category", "Slow")]
public sealed class SplitHeaderTests
{
    private const int RequestHeaderBytes = 69;
    private const int EntryHeaderBytes = 25;

    [Theory]
    [InlineData(2, true)]
    [InlineData(10, false)]
    public async Task The_first_entry_of_a_leader_is_answered_only_if_the_first_piece_is_short(int firstBytes, bool isAnswered)
    {
        // On a busy machine the follower may read both pieces at once, or answer too late. Such a run shows nothing.
        for (var attempts = 1; await IsAnsweredAsync(firstBytes) != isAnswered; attempts++) Assert.InRange(attempts, 1, 4);
    }

    private static async Task<bool> IsAnsweredAsync(int firstBytes)
    {
        await using var cluster = new TestCluster(2, new() { LowerElectionTimeout = 1_000, RequestTimeout = TimeSpan.FromSeconds(1) });
        var split = cluster.Links.Split = new(RequestHeaderBytes + EntryHeaderBytes, RequestHeaderBytes + firstBytes);
        foreach (var node in cluster.Nodes) await node.StartAsync(cluster.Addresses);
        return await split.IsAnswered.Task.WaitAsync(Wait.Limit);
    }
}
