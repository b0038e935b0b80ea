using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;
using static DotNext.Net.Cluster.Consensus.Raft.StateMachine.WriteAheadLog;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>A process is killed while another leader's entries replace the end of its log.</summary>
public sealed class TornTailTests : IDisposable
{
    private static readonly long[] oldTerms = [2, 2, 2, 2, 2, 2, 2, 2, 2, 2];
    private readonly TestFolder folder = new();
    private readonly ListStateMachine machine = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Defaults_are_shared_memory_small_chunks_and_no_hash()
    {
        var defaults = new Options { Location = folder["log"] };

        Assert.Equal(MemoryManagementStrategy.SharedMemory, defaults.MemoryManagement);
        Assert.Equal(4096, defaults.ChunkSize);
        Assert.Equal(IntegrityHashAlgorithm.None, defaults.HashAlgorithm);
    }

    [FactNeeding(Needs.Unix)]
    public async Task Shared_memory_can_leave_terms_that_decrease_after_a_kill()
    {
        await using var log = Logs.Stock(folder["log"], machine, MemoryManagementStrategy.SharedMemory);
        await log.FollowAsync(1, oldTerms);
        await log.FlushAsync().WaitAsync(Logs.Soon);
        machine.Stall.Hold();
        await log.FollowAsync(5, 3, 3, 3).WaitAsync(Logs.Soon);

        await using (var afterKill = Logs.Stock(folder.Image(folder["log"]), new ListStateMachine(), MemoryManagementStrategy.SharedMemory))
            await afterKill.AssertTermsAsync(2, 2, 2, 2, 3, 3, 3, 2, 2, 2);
        machine.Stall.Release();
    }

    [FactNeeding(Needs.Unix)]
    public async Task Private_memory_leaves_one_moment_in_which_a_kill_does_the_same()
    {
        await using var log = Logs.Stock(folder["log"], machine);
        await log.FollowAsync(1, oldTerms);
        await log.FlushAsync().WaitAsync(Logs.Soon);
        var before = folder.Image(folder["log"]);
        await log.FollowAsync(5, 3, 3, 3);
        await log.FlushAsync().WaitAsync(Logs.Soon);

        var killed = folder.Image(folder["log"]);
        File.Copy(Path.Combine(before, "checkpoint"), Path.Combine(killed, "checkpoint"), overwrite: true);
        await using var afterKill = Logs.Stock(killed, new ListStateMachine());
        await afterKill.AssertTermsAsync(2, 2, 2, 2, 3, 3, 3, 2, 2, 2);
    }

    /// <summary>The durable log overwrites nothing. It writes the new entries behind the replaced ones.</summary>
    [FactNeeding(Needs.Unix)]
    public async Task Durable_log_keeps_the_old_entries_when_a_kill_interrupts_their_replacement()
    {
        await using var log = Logs.Durable(folder["log"], machine);
        await log.SetTermAsync(3);
        await log.FollowAsync(1, oldTerms).WaitAsync(Logs.Soon);
        machine.Stall.Hold();
        var replacing = log.FollowAsync(5, 3, 3, 3);
        await machine.Stall.Holding.WaitAsync(Logs.Soon);
        Assert.Equal(7, log.LastEntryIndex);
        var killed = folder.Image(folder["log"]);
        machine.Stall.Release();
        await replacing.WaitAsync(Logs.Soon);

        await using var afterKill = Logs.Durable(killed, new ListStateMachine());
        await afterKill.AssertTermsAsync(oldTerms);
        await afterKill.FollowAsync(5, 3, 3, 3).WaitAsync(Logs.Soon);
        await afterKill.AssertTermsAsync(2, 2, 2, 2, 3, 3, 3);
    }

    [FactNeeding(Needs.Unix)]
    public async Task Durable_log_keeps_an_acknowledged_replacement()
    {
        await using var log = Logs.Durable(folder["log"], machine);
        await log.SetTermAsync(3);
        await log.FollowAsync(1, oldTerms).WaitAsync(Logs.Soon);
        await log.FollowAsync(5, 3, 3, 3).WaitAsync(Logs.Soon);

        await using var afterKill = Logs.Durable(folder.Image(folder["log"]), new ListStateMachine());
        await afterKill.AssertTermsAsync(2, 2, 2, 2, 3, 3, 3);
    }
}
