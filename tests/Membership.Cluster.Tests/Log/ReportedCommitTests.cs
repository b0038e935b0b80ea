using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>A follower learns of commits outside the requests of Raft.</summary>
public sealed class ReportedCommitTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly ListStateMachine _machine = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_an_entry_with_the_same_term_is_committed()
    {
        await using var log = Logs.Durable(_folder["log"], _machine);
        await log.FollowAsync(1, 1, 1, 1);

        log.NoteCommit(new(1, 1));
        log.NoteCommit(new(2, 2));
        Assert.Equal(new(1, 1), log.ReadLastCommitted());

        await log.FollowAsync(2, 2, 2);
        Assert.Equal(new(2, 2), log.ReadLastCommitted());
    }

    [Fact]
    public async Task An_entry_is_committed_only_when_it_is_on_the_disk()
    {
        await using var log = Logs.Durable(_folder["log"], _machine);
        _machine.Stall.Hold();
        var appending = log.FollowAsync(1, 1);
        await _machine.Stall.Holding.WaitAsync(Logs.Soon);

        log.NoteCommit(new(1, 1));
        var whileHeld = log.LastCommittedEntryIndex;
        _machine.Stall.Release();
        await appending;

        Assert.Equal((0, 1), (whileHeld, log.LastCommittedEntryIndex));
    }
}
