using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>A process is killed while another leader's entries replace the end of its log.</summary>
public sealed class TornTailTests : IDisposable
{
    private static readonly long[] oldTerms = [2, 2, 2, 2, 2, 2, 2, 2, 2, 2];
    private readonly TestFolder folder = new();
    private readonly ListStateMachine machine = new();

    public void Dispose() => folder.Dispose();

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
