using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;

namespace Membership.Client;

/// <summary>The result of all attempts of a request: a success, a rejection, or neither when the outcome is unknown.</summary>
/// <param name="Answer">The value that the form of the answer has made; null without a success.</param>
/// <param name="Revision">The revision of a success.</param>
/// <param name="Rejection">The reason of a rejection; otherwise null.</param>
internal readonly record struct SendResult(object? Answer, ulong Revision, Rejection? Rejection)
{
    /// <summary>The age of the state from which a reader has answered; null for other answers.</summary>
    public TimeSpan? Age { get; init; }

    /// <summary>The answers that follow the success; null for none.</summary>
    public FollowingAnswers? Following { get; init; }

    /// <summary>True if no attempt had an effect, and the request may pass once it settles more outcomes.</summary>
    public bool NeedsSettling { get; private init; }

    public bool IsUnknown => Answer is null && Rejection is null;

    /// <summary>True for a success, or a rejection that the client does not retry.</summary>
    public bool IsFinal => Answer is not null || Rejection is { IsTransient: false };

    /// <summary>Returns a result that <see cref="NeedsSettling"/>; null if the request has not certainly failed for lack of deduplication memory.</summary>
    public static SendResult? ForSettling(Rejection reason, Attempts attempts)
    {
        if (attempts.MayHaveHappened) return null;
        if (reason.Code is not (Code.Overloaded or Code.TooManySessions or Code.TooManyUnsettled)) return null;
        return new(null, 0, reason) { NeedsSettling = true };
    }

    /// <summary>Reads a successful answer.</summary>
    /// <exception cref="InvalidDataException">A field is missing, or has the wrong type.</exception>
    public static SendResult Read(CommandDefinition command, Answer success)
    {
        var message = Message.Reading(success.Json);
        var (answer, age) = (command.ReceiveAnswer(message), new Fields<None>(message, default).Maybe(Field.AgeMs));
        if (message.Fault is { } fault) throw new InvalidDataException($"The response has no readable field {fault.Field}.");
        return new(answer, success.Revision, null) { Age = age is { } ms ? TimeSpan.FromMilliseconds(ms) : null };
    }

    /// <summary>Returns the result of a request whose last attempt has failed.</summary>
    public static SendResult Of(Rejection reason, Attempts attempts)
    {
        if (attempts.EndUnknown(reason.Code)) return default;

        // A query without an answer has changed nothing.
        if (reason.Code == Code.OutcomeUnknown) return new(null, 0, Rejection.From(Code.Unavailable) with { Failures = reason.Failures });
        return new(null, 0, reason);
    }

    /// <summary>Returns the caller's outcome.</summary>
    /// <param name="call">The call.</param>
    /// <param name="sent">The request that the caller can repeat; null for a query.</param>
    public ClientOutcome<T> ToOutcome<T>(Call<T> call, SentMutation<T>? sent) => this switch
    {
        { Answer: { } answer } => new Done<T>(call.Finish(answer), Revision, sent) { Age = sent is null ? Age : null },
        { Rejection: { } reason } => new Rejected<T>(reason, sent),
        _ => new Unknown<T>(sent),
    };
}
