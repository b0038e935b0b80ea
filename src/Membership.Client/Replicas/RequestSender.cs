using System.Diagnostics;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Sends a request again and again, until a replica returns a final answer or the time limit has passed.</summary>
/// <remarks>See reference/codes.md for the outcomes that a client must distinguish. Thread-safe.</remarks>
internal sealed class RequestSender(ReplicaSelector replicas, MembershipClientOptions options)
{
    private readonly DeadlineQueue _deadlines = new(
        options.RequestLimit < MembershipClientOptions.RepeatLimit ? options.RequestLimit : MembershipClientOptions.RepeatLimit, options.TimeProvider);

    private long _retryCount;

    /// <summary>The number of attempts after the first one, for all requests together.</summary>
    public long RetryCount => Interlocked.Read(ref _retryCount);

    /// <summary>Sends a mutation. All attempts have the same bytes.</summary>
    public Task<SendResult> SendAsync(SealedRequest mutation, Attempts attempts, TimeSpan limit, CancellationToken cancel) =>
        SendAsync(_ => mutation, mutation.Slot, attempts, limit, isAboutReplica: false, cancel);

    /// <summary>Sends a query. Each attempt has its own bytes.</summary>
    public Task<SendResult> AskAsync(Func<ReplicaLink, SealedRequest> next, TimeSpan limit, CancellationToken cancel, bool isAboutReplica = false) =>
        SendAsync(next, slot: null, Attempts.OfQuery, limit, isAboutReplica, cancel);

    /// <param name="next">Returns the request for the next attempt, which uses the given link.</param>
    /// <param name="slot">A mutation's position in its client's send order; null for a request that needs no order.</param>
    /// <param name="attempts">The attempts of earlier calls.</param>
    /// <param name="limit">The time for all attempts together.</param>
    /// <param name="isAboutReplica">Whether the answer is about the replica that sends it.</param>
    /// <param name="cancel">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    private Task<SendResult> SendAsync(
        Func<ReplicaLink, SealedRequest> next, SendSlot? slot, Attempts attempts, TimeSpan limit, bool isAboutReplica, CancellationToken cancel) =>
        TraceSpan.HasListeners
            ? TraceAsync(next, slot, attempts, limit, isAboutReplica, cancel)
            : RepeatAsync(next, slot, attempts, limit, isAboutReplica, cancel);

    private async Task<SendResult> TraceAsync(
        Func<ReplicaLink, SealedRequest> next, SendSlot? slot, Attempts attempts, TimeSpan limit, bool isAboutReplica, CancellationToken cancel)
    {
        using var span = TraceSpan.Start("membership.client", ActivityKind.Client);
        var result = await RepeatAsync(Traced, slot, attempts, limit, isAboutReplica, cancel).ConfigureAwait(false);
        span.With("membership.code", result.Rejection?.CodeName ?? (result.Answer is null ? Code.OutcomeUnknown : Code.Ok).ToName());
        return result;

        SealedRequest Traced(ReplicaLink link)
        {
            var request = next(link);
            if (span.With("membership.command", request.Command.Name).Activity is { IdFormat: ActivityIdFormat.W3C, Id: { } id }) request.TraceBy(id);
            return request;
        }
    }

    private async Task<SendResult> RepeatAsync(
        Func<ReplicaLink, SealedRequest> next, SendSlot? slot, Attempts attempts, TimeSpan limit, bool isAboutReplica, CancellationToken cancel)
    {
        using var deadline = RequestDeadline.Start(limit, _deadlines, cancel);
        Rejection? reason = null;
        var failures = new FailedReplicas(options.TimeProvider);
        var backOff = options.NewBackOff();
        for (var count = 1; !deadline.IsOver; count++)
        {
            if (count > 1) Interlocked.Increment(ref _retryCount);
            var resuming = ConfigureAwaitOptions.None;
            if (slot is { Earlier: { IsCompleted: false } earlier })
            {
                // The earlier mutation resumes this one before it awaits its own answer. A caller that went on to block that thread would hold it back.
                resuming = ConfigureAwaitOptions.ForceYielding;
                await earlier.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!earlier.IsCompleted) break;
            }

            var replica = isAboutReplica ? replicas.Single : replicas.Current;
            var link = replica.Next();
            var request = next(link);
            Attempt attempt;
            try
            {
                attempt = await link.SendAsync(request, deadline).ConfigureAwait(resuming);
            }
            catch (ObjectDisposedException) when (count > 1)
            {
                // The client was disposed after an earlier attempt. An exception would hide that the request may have taken effect.
                break;
            }

            replicas.LearnFrom(link, attempt);
            if (attempt.Answer is { } answer && !LearnSigner(link, request, answer))
            {
                // The next attempt has a signature, and this one does not count.
                if (count > 1) Interlocked.Decrement(ref _retryCount);
                count--;
                continue;
            }

            var canSettleMore = attempt.Answer?.Flag(AnswerNames.Settle) is true && request.ReleaseOutcomes();
            if (attempt.Answer is { IsError: false } success) return SendResult.Read(request.Command, success) with { Following = attempt.Following };
            failures.Add(replica.Replica, attempt, deadline.IsOver);
            if (attempt.Answer is { } error)
            {
                reason = Rejection.From(error);
                if (canSettleMore && SendResult.ForSettling(reason, attempts) is { } unsettled) return unsettled;
                if (!reason.IsTransient) return SendResult.Of(reason, attempts);
            }
            else
            {
                reason = Rejection.From(attempt.WasSent ? Code.OutcomeUnknown : Code.Unavailable);
            }

            attempts = attempts.After(reason.Code);
            if (!attempts.MayHaveHappened && failures.AreLasting(isAboutReplica ? replicas.Count : replicas.KnownCount)) break;
            if (count >= replicas.Count && reason.Code != Code.RateLimited) replicas.OpenFurther();
            var demanded = TimeSpan.FromMilliseconds(Math.Min(attempt.Answer?.Number(AnswerNames.RetryAfterMs) ?? 0, int.MaxValue));
            if (count >= replicas.Count || reason.Code.Row().NeedsPause) await backOff.PauseAsync(deadline.Token, demanded);
            if (reason.Code != Code.RateLimited) replicas.MoveOnFrom(replica);
        }

        cancel.ThrowIfCancellationRequested();
        return SendResult.Of((reason ?? Rejection.From(Code.Unavailable)) with { Failures = failures.Among(options.Replicas) }, attempts);
    }

    // Returns false when a query has relied on a signer that the replica did not use, for example because the connection is new.
    private static bool LearnSigner(ReplicaLink link, SealedRequest request, Answer answer)
    {
        if (request is { Proves: null, ReliesOnConnection: false }) return true;
        var isRemembered = answer.Number(FieldNames.RememberedSigner) is not null && answer.Code != Code.StaleCredential;
        if (answer.Text(FieldNames.ConnectionId) is { } id) link.ConnectionId = id;
        if (request.Proves is { } signer && isRemembered) link.Signer = signer;
        if (isRemembered || !request.ReliesOnConnection) return true;
        link.Signer = null;
        return false;
    }
}
