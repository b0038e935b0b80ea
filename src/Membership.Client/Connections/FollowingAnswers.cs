using System.Threading.Channels;
using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>
/// The answers that follow the first answer to a request, such as the later pages of a watch. The connection stops reading until the caller has taken each
/// answer that arrived.
/// </summary>
/// <param name="taken">Called when the caller has taken an answer.</param>
/// <param name="close">Closes the connection.</param>
/// <remarks>Only one caller may take answers at a time.</remarks>
internal sealed class FollowingAnswers(Action taken, Action close)
{
    private readonly Channel<Answer> _arrived = Channel.CreateUnbounded<Answer>(new() { SingleReader = true, SingleWriter = true });

    /// <summary>True when an answer has arrived that the caller has not taken yet.</summary>
    public bool AreWaiting => _arrived.Reader.TryPeek(out _);

    /// <summary>True when the next answer did not arrive in time.</summary>
    public bool TimedOut { get; private set; }

    public void Add(Answer answer)
    {
        _arrived.Writer.TryWrite(answer);
        if (!answer.IsFollowed) End();
    }

    /// <summary>Reports that no more answers will arrive.</summary>
    public void End() => _arrived.Writer.TryComplete();

    /// <summary>Returns the next answer. Returns null after the last answer, and when no answer arrives within the time limit.</summary>
    public async ValueTask<Answer?> NextAsync(TimeSpan limit, TimeProvider time, CancellationToken cancel)
    {
        try
        {
            var hasAnswer = await _arrived.Reader.WaitToReadAsync(cancel).AsTask().WaitAsync(limit, time, cancel).ConfigureAwait(false);
            if (!hasAnswer || !_arrived.Reader.TryRead(out var answer)) return null;
            taken();
            return answer;
        }
        catch (TimeoutException)
        {
            TimedOut = true;
            close();
            return null;
        }
    }
}
