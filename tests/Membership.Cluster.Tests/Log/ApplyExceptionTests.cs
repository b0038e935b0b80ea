using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>An exception from applying an entry stops a log permanently. An exception from installing a snapshot fails only that call.</summary>
public sealed class ApplyExceptionTests : IDisposable
{
    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Exception_from_apply_stops_the_log_permanently()
    {
        var machine = Refusing();
        await using (var log = Logs.Durable(folder["log"], machine))
        {
            await log.InitializeAsync();
            await log.SetTermAsync(1);
            await log.FollowAsync(1, 1);
            await log.CommitAsync(1);
            await Assert.ThrowsAnyAsync<Exception>(() => log.WaitForApplyAsync(1).AsTask().WaitAsync(Logs.Soon));
            machine.Applying = null;

            await Assert.ThrowsAsync<LogFailedException>(() => log.FollowAsync(2, 1));
        }

        await using var restarted = Logs.Durable(folder["log"], Refusing());
        var failure = await Record.ExceptionAsync(() => ReplayAsync(restarted).WaitAsync(Logs.Soon));
        Assert.IsNotType<TimeoutException>(failure);
        Assert.NotNull(failure);
    }

    [Fact]
    public async Task Exception_from_a_snapshot_install_fails_only_that_call()
    {
        var machine = Refusing();
        await using var log = Logs.Durable(folder["log"], machine);
        await log.InitializeAsync();
        await log.SetTermAsync(1);
        var snapshot = new ListSnapshot(7, 1, [new Applied(7, 1, "seven", null)]);
        await Assert.ThrowsAsync<InvalidDataException>(() => InstallAsync(log, snapshot));

        machine.Applying = null;
        await InstallAsync(log, snapshot);
        await log.FollowAsync(8, 1);
        await log.CommitAsync(8);
        await log.WaitForApplyAsync(8);

        Assert.Equal(["seven", "8@1"], machine.Payloads);
    }

    // The commit index may not have reached the disk. A leader would send it again, so this method commits again.
    private static async Task ReplayAsync(DurableLog log)
    {
        await log.InitializeAsync();
        await log.CommitAsync(1);
        await log.WaitForApplyAsync(1);
    }

    private static ListStateMachine Refusing() => new() { Applying = _ => throw new InvalidDataException("refused") };

    private static async Task InstallAsync(DurableLog log, ListSnapshot snapshot) =>
        await ((IAuditTrail<IRaftLogEntry>)log).AppendAsync(snapshot, snapshot.Index);
}
