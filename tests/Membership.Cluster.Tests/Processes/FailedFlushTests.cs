using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Failing flushes: the written bytes are in the page cache but not on the disk.</summary>
[Trait("Category", "Slow")]
[Collection(Alone.Name)]
public sealed class FailedFlushTests
{
    [StraceFact]
    public async Task A_replica_stops_when_its_log_cannot_be_flushed_and_repairs_it_at_the_next_start()
    {
        await using var cluster = await PeerCluster.StartAsync("failed-flush");
        await using var load = await Load.StartAsync(cluster, workers: 4);
        await load.WaitForAcknowledgementsAsync(20);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Ids.First(id => id != leader);
        var log = Path.Combine(cluster.DataOf(follower), "log");
        var file = LogSegment.FileOf(log, 1);
        await using (await HeldWrites.FailFlushesAsync(cluster.ProcessIdOf(follower), "EIO", file))
            Assert.Equal(ReplicaExitCode.TryAgain, await cluster.ProcessOf(follower).Exit.WaitAsync(Wait.Limit));

        // Readers see a complete log, because the page cache has all bytes.
        var content = LogContent.Read(log);
        Assert.Null(content.Damage);
        Assert.True(content.DurableEnd < content.Segments[^1].Position, "there is nothing that may be in the page cache alone");
        var longAgo = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        File.SetLastWriteTimeUtc(file, longAgo);
        using (var opened = LogFolder.Open(log, LogSegment.UsualBytes)) opened.Prepare(_ => default);
        Assert.NotEqual(longAgo, File.GetLastWriteTimeUtc(file));

        cluster.Restart(follower);
        await load.WaitForAcknowledgementsAsync(20);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        await cluster.AssertEqualDigestsAsync();
    }

    /// <summary>The framework's own flush ignores this error.</summary>
    [StraceFact]
    public async Task A_flush_fails_on_a_file_system_that_became_read_only()
    {
        using var folder = new TestFolder();
        DurableFile.Replace(folder["file"], [1]);
        await using var failing = await HeldWrites.FailFlushesAsync(Environment.ProcessId, "EROFS", folder.Path);
        Assert.Throws<IOException>(() => DurableFile.Replace(folder["file"], [2]));
    }
}
