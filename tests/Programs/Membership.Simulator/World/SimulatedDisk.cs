using Membership.Replication.Storage;

namespace Membership.Simulator.World;

/// <summary>Writes a log's frames and votes after a random time, so that a crash loses the writes that wait. It can also hold back the applying of entries.</summary>
/// <param name="process">The process that owns the log.</param>
/// <param name="log">The speed of the log's writes.</param>
/// <param name="votes">The speed of the vote file's writes.</param>
internal sealed class SimulatedDisk(SimulatedProcess process, WriteSpeed log, WriteSpeed votes) : ILogScheduler
{
    private static readonly TimeSpan HangPause = TimeSpan.FromMilliseconds(200);

    /// <summary>No entry is applied before this task has completed.</summary>
    public Task Applying { get; set; } = Task.CompletedTask;

    /// <summary>The number of writes that have reached the vote file.</summary>
    public int VoteWrites { get; private set; }

    public void Schedule(Action write) => After(log.Draw(), log, write);

    public async Task BeforeVoteAsync()
    {
        var due = new TaskCompletionSource();
        After(votes.Draw(), votes, due.SetResult);
        await due.Task;
        VoteWrites++;
    }

    public async Task BeforeApplyAsync(CancellationToken token)
    {
        if (Applying.IsCompleted) return;
        await Applying.WaitAsync(token);
        await process.WhenRunning();
    }

    private void After(TimeSpan time, WriteSpeed speed, Action write) => process.CreateTimer(
        _ =>
        {
            if (speed.Hangs) After(HangPause, speed, write);
            else write();
        },
        null, time, Timeout.InfiniteTimeSpan);
}
