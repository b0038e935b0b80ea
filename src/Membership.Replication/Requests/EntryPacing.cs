namespace Membership.Replication.Requests;

/// <summary>
/// Delays the next log entry while the leader is busy with reads, so that more proposals share the entry. Each entry costs every replica a request and a flush.
/// In a mixed load most callers are reading at any moment. Without a delay the entries are small, and this fixed cost slows down reads and changes alike.
/// </summary>
/// <param name="time">Measures the delay.</param>
/// <remarks>Thread-safe. Only one task waits at a time.</remarks>
internal sealed class EntryPacing(TimeProvider time)
{
    /// <summary>The longest time between the end of an entry and the end of the delay.</summary>
    public static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(20);

    // The leader counts as busy when a recent confirmation answered this number of reads, and a recent entry had this number of proposals.
    private const int ReadersMin = 32;
    private const int ProposalsMin = 8;

    // The longest delay, as a multiple of the time that the last entry took.
    private const int EntriesMax = 3;

    private readonly Lock _sync = new();

    // The sizes of the largest recent confirmation and entry. They estimate the numbers of callers that read and propose.
    private int _readers;
    private int _proposers;
    private bool _hasRead;
    private long _entryEnded;
    private TimeSpan _limit;
    private Delay? _delay;

    /// <summary>Records that an entry was applied.</summary>
    /// <param name="proposals">The number of its proposals.</param>
    /// <param name="took">The time from its append until now.</param>
    public void OnEntry(int proposals, TimeSpan took)
    {
        lock (_sync)
        {
            _entryEnded = time.GetTimestamp();
            _proposers = Math.Max(Faded(_proposers), proposals);
            _limit = EntriesMax * took < DelayMax ? EntriesMax * took : DelayMax;
        }
    }

    /// <summary>Records that one confirmation has answered the given number of reads.</summary>
    public void OnReads(int count)
    {
        lock (_sync)
        {
            _hasRead = true;
            _readers = Math.Max(_readers, count);
            if (_delay is { } delay && (Left <= TimeSpan.Zero || delay.EndsAfter(count, _readers, _proposers))) delay.TrySetResult();
        }
    }

    /// <summary>Waits until the next entry is due.</summary>
    /// <param name="waiting">Returns the number of waiting proposals.</param>
    public async ValueTask WaitAsync(Func<int> waiting)
    {
        Task due;
        lock (_sync)
        {
            var left = Left;
            var isBusy = _hasRead && _readers >= ReadersMin && _proposers >= ProposalsMin;
            _delay = isBusy && left > TimeSpan.Zero && !IsEnough(waiting(), _readers) ? new(waiting) : null;
            due = _delay?.Task.WaitAsync(left, time) ?? Task.CompletedTask;
        }

        await due.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_sync) (_delay, _hasRead, _readers) = (null, false, Faded(_readers));
    }

    private TimeSpan Left => _limit - time.GetElapsedTime(_entryEnded);

    private static int Faded(int size) => size * 7 / 8;

    // The readers are often the next proposers. The last third of them keeps the leader busy while the entry is written.
    private static bool IsEnough(int proposals, int readers) => proposals >= readers * 2 / 3;

    private sealed class Delay(Func<int> waiting) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private int _proposals = waiting();
        private int _readsSinceProposal;

        // A longer delay is useless when the recent proposers are back, and every reader has had a turn without proposing.
        public bool EndsAfter(int reads, int readers, int proposers)
        {
            var proposals = waiting();
            _readsSinceProposal = proposals > _proposals ? 0 : _readsSinceProposal + reads;
            _proposals = proposals;
            return IsEnough(proposals, readers) || (proposals >= proposers && _readsSinceProposal >= readers);
        }
    }
}
