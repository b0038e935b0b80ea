using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>The log drops the context of a proposal when another leader's entry replaces the proposal.</summary>
public sealed class EntryContextTests : IDisposable
{
    private readonly TestFolder folder = new();
    private readonly ListStateMachine machine = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task The_entry_of_another_leader_has_no_context()
    {
        await using var log = Logs.Durable(folder["log"], machine);
        await log.InitializeAsync();
        await log.SetTermAsync(2);
        await ((IPersistentState)log).AppendAsync(Logs.Entry(1, "mine") with { Context = "my proposal" });

        await log.FollowAsync(1, 2);
        await log.CommitAsync(1);
        await log.WaitForApplyAsync(1).AsTask().WaitAsync(Logs.Soon);

        Assert.Equal([new Applied(1, 2, "1@2", null)], machine.Content);
    }
}
