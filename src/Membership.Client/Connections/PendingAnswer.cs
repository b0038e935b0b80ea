using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>The result of sending a request once.</summary>
/// <param name="WasSent">True when a part of the request may have been sent.</param>
/// <param name="Answer">The answer; null when no answer arrived.</param>
internal readonly record struct Attempt(bool WasSent, Answer? Answer)
{
    /// <summary>The answers that follow the first one; null for none.</summary>
    public FollowingAnswers? Following { get; init; }

    /// <summary>The reason why no connection could be opened. Null when a connection was opened, even if it broke later.</summary>
    public ConnectionFailure? Failure { get; init; }

    /// <summary>The request was not sent, so it had no effect.</summary>
    public static Attempt NotSent => default;

    public static Task<Attempt> NotSentTask { get; } = Task.FromResult(NotSent);

    /// <summary>The request was sent, but no answer arrived. It may have taken effect.</summary>
    public static Attempt Lost => new(true, null);
}

/// <summary>A request that was sent and waits for its answer.</summary>
/// <param name="type">The name of the command.</param>
/// <param name="call">The number of the request, which the answer repeats.</param>
internal sealed class PendingAnswer(string type, ulong call) : TaskCompletionSource<Attempt>
{
    public ulong Call => call;

    /// <summary>The additional time for the transfer of a large request.</summary>
    public TimeSpan TransferTime { get; init; }

    public bool IsStaleRead { get; init; }

    /// <summary>The answers that follow the first one; null for none.</summary>
    public FollowingAnswers? Following { get; set; }

    /// <summary>True when the answer is an error, or a success of the same command as this request.</summary>
    public bool Accepts(Answer answer) => answer.IsError || IsSuccess(answer.Type);

    /// <summary>Completes the request. The waiting caller continues on this thread.</summary>
    public void Complete(Answer answer) => TrySetResult(new(WasSent: true, answer) { Following = Following });

    /// <summary>Stops waiting for the answer. The waiting caller continues on another thread.</summary>
    public void Abandon() => ThreadPool.UnsafeQueueUserWorkItem(static pending => pending.TrySetResult(Attempt.Lost), this, preferLocal: false);

    private bool IsSuccess(string given) =>
        given.Length == type.Length + 3 && given.StartsWith(type, StringComparison.Ordinal) && given.EndsWith("_ok", StringComparison.Ordinal);
}
