using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>Sends a request again and again, until a replica returns a final answer or the time limit has passed.</summary>
/// <remarks>See sections 5 and 7 of the command specification for the outcomes that a client must distinguish. Thread-safe.</remarks>
internal sealed class RequestSender(ReplicaSelector replicas, MembershipClientOptions options)
{
    private readonly DeadlineQueue _deadlines = new(
        options.RequestLimit < MembershipClientOptions.RepeatLimit ? options.RequestLimit : MembershipClientOptions.RepeatLimit, options.TimeProvider);

    private long _retryCount;

    /// <summary>The number of attempts after the first one, for all requests together.</summary>
    public long RetryCount => Interlocked.Read(ref _retryCount);

    /// <param name="next">Returns the request for the next attempt. For a mutation it is always the same object.</param>
    /// <param name="mayHaveHappened">Whether the mutation was sent earlier and may have taken effect. False for queries, which change nothing.</param>
    /// <param name="limit">The time for all attempts together.</param>
    /// <param name="cancel">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <param name="isAboutReplica">Whether the answer is about the replica that sends it.</param>
    public async Task<SendResult> SendAsync(
        Func<SealedRequest> next, bool mayHaveHappened, TimeSpan limit, CancellationToken cancel, bool isAboutReplica = false)
    {
        using var deadline = RequestDeadline.Start(limit, _deadlines, cancel);
        var reason = Rejection.From(Code.Unavailable);
        var failures = new FailedReplicas(options.TimeProvider);
        var backOff = new BackOff(options);
        for (var attempts = 1; !deadline.IsOver; attempts++)
        {
            if (attempts > 1) Interlocked.Increment(ref _retryCount);
            var request = next();
            if (request.Turn is { Earlier: { IsCompleted: false } earlier })
            {
                await earlier.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!earlier.IsCompleted) break;
            }

            var replica = isAboutReplica ? replicas.Single : replicas.Current;
            var link = replica.Next();
            Attempt attempt;
            try
            {
                attempt = await link.SendAsync(request, deadline);
            }
            catch (ObjectDisposedException) when (attempts > 1)
            {
                // The client was disposed after an earlier attempt. An exception would hide that the request may have taken effect.
                break;
            }

            replicas.LearnFrom(link, attempt);
            if (attempt.Answer is { IsError: false } success) return new(success, null) { Following = attempt.Following };
            failures.Add(replica.Replica, attempt, deadline.IsOver);
            if (attempt.Answer is { } error)
            {
                reason = Rejection.From(error);
                var isTransient = reason.MayRetry || reason.Code == Code.OutcomeUnknown;
                if (!isTransient) return Decide(reason, mayHaveHappened);
            }
            else
            {
                reason = Rejection.From(attempt.WasSent ? Code.OutcomeUnknown : Code.Unavailable);
            }

            mayHaveHappened |= reason.Code == Code.OutcomeUnknown && request.Id is not null;
            if (!mayHaveHappened && failures.AreLasting(isAboutReplica ? replicas.Count : replicas.KnownCount)) break;
            if (attempts >= replicas.Count && reason.Code != Code.RateLimited) replicas.OpenFurther();
            if (attempts >= replicas.Count || reason.Code is Code.Overloaded or Code.RateLimited) await PauseAsync(backOff.Next(), deadline.Token);
            if (reason.Code != Code.RateLimited) replicas.MoveOnFrom(replica);
        }

        cancel.ThrowIfCancellationRequested();
        return Decide(reason with { Failures = failures.Among(options.Replicas) }, mayHaveHappened);
    }

    // The replicas store the outcome of a mutation. After a lost answer, only the code of a stored outcome tells whether the mutation took effect. Any other
    // code describes only the last attempt.
    private static SendResult Decide(Rejection reason, bool mayHaveHappened)
    {
        if (mayHaveHappened && !reason.IsOutcome) return SendResult.Unknown;
        return new(null, reason.Code == Code.OutcomeUnknown ? Rejection.From(Code.Unavailable) with { Failures = reason.Failures } : reason);
    }

    private async Task PauseAsync(TimeSpan pause, CancellationToken stop)
    {
        try
        {
            await Task.Delay(pause, options.TimeProvider, stop);
        }
        catch (OperationCanceledException)
        {
            // Nothing to do, because the loop checks the deadline.
        }
    }

    /// <summary>
    /// The pauses between attempts. Each is twice as long as the previous one, up to a maximum. Each pause is then shortened at random, by at most half.
    /// </summary>
    private struct BackOff(MembershipClientOptions options)
    {
        private TimeSpan _next = options.BackOffMin;

        public TimeSpan Next()
        {
            var pause = _next / 2 + _next / 2 * Random.Shared.NextDouble();
            _next = _next * 2 < options.BackOffMax ? _next * 2 : options.BackOffMax;
            return pause;
        }
    }
}

/// <summary>The result of all attempts of a request: a success, a rejection, or neither when the outcome is unknown.</summary>
internal readonly record struct SendResult(Answer? Success, Rejection? Rejection)
{
    /// <summary>The answers that follow the success; null for none.</summary>
    public FollowingAnswers? Following { get; init; }

    public static SendResult Unknown => default;
}
