using System.Diagnostics.CodeAnalysis;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

/// <summary>The result of a <see cref="Ballot"/>.</summary>
/// <param name="IsWon">Whether a majority has granted the request.</param>
/// <param name="Term">The highest term among the request and the answers.</param>
internal readonly record struct Verdict(bool IsWon, long Term);

/// <summary>
/// One vote or pre-vote of this replica. A silent voter is usually the failed leader. So the ballot ends as soon as a majority has decided it, and the missing
/// answers count as refusals. In a vote, the Raft package counts the answers itself.
/// </summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="term">The term of the request.</param>
/// <param name="voters">The number of voters, including this replica.</param>
/// <param name="grace">The time for which a voter can still answer after the decision. A voter that needs longer counts as gone.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer.")]
internal sealed class Ballot(long term, int voters, TimeSpan grace, TimeProvider time)
{
    private readonly Lock _sync = new();
    private readonly TaskCompletionSource<Verdict> _verdict = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _over = new();
    private int _granted;
    private int _refused;
    private long _highestTerm = term;

    /// <summary>The term of the request.</summary>
    public long Term { get; } = term;

    /// <summary>Completes when a majority has granted the request, or can no longer do so.</summary>
    public Task<Verdict> Verdict => _verdict.Task;

    /// <summary>Returns the answer of a voter, or a refusal when the others have decided without it.</summary>
    /// <param name="ask">Asks the voter. Its token is cancelled when the grace is over.</param>
    public async Task<RaftAnswer> AskAsync(Func<CancellationToken, Task<RaftAnswer>> ask)
    {
        var answer = ask(_over.Token).MayBeAbandoned();
        if (await Task.WhenAny(answer, Verdict).ConfigureAwait(false) != answer) return new(Term, RaftAnswer.Refused);
        if (Count(await answer.ConfigureAwait(false)) is { } verdict && _verdict.TrySetResult(verdict)) _ = EndAsync();
        return await answer.ConfigureAwait(false);
    }

    // Returns null while the ballot is open.
    private Verdict? Count(RaftAnswer answer)
    {
        lock (_sync)
        {
            _highestTerm = long.Max(_highestTerm, answer.Term);
            var isGranted = answer.Result == RaftAnswer.Granted;
            var isDecided = isGranted ? ++_granted > voters / 2 : voters - ++_refused <= voters / 2;
            return isDecided ? new(isGranted, _highestTerm) : null;
        }
    }

    private async Task EndAsync()
    {
        await Task.Delay(grace, time).ConfigureAwait(false);
        await _over.CancelAsync().ConfigureAwait(false);
    }
}
