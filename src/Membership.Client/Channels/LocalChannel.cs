using System.Runtime.CompilerServices;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Frames;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Carries calls to a replica in the same process. A request is JSON only for a signature or an idempotency key, and an answer never is.</summary>
/// <param name="call">Makes one attempt.</param>
/// <param name="outage">Returns the reason why further attempts are useless; null while they may succeed.</param>
/// <param name="options">The clock and the pauses.</param>
internal sealed class LocalChannel(InProcessCall call, Func<string?>? outage, MembershipClientOptions options) : ICommandChannel
{
    private readonly DeadlineQueue _deadlines = new(options.RequestLimit, options.TimeProvider);
    private long _retryCount;

    public long RetryCount => Interlocked.Read(ref _retryCount);

    public PreparedRequest Prepare(in Outgoing mutation, RequestStamp stamp) => new Prepared(Make(mutation, stamp, out var bytes), bytes)
    {
        Id = stamp.Id,
        IsSigned = mutation.Identity.Signs(stamp),
        SealedAt = options.TimeProvider.GetTimestamp(),
    };

    public ValueTask<SendResult> SendAsync(PreparedRequest mutation, Attempts attempts, TimeSpan limit, CancellationToken cancel) =>
        RepeatAsync(((Prepared)mutation).Request, mutation, renew: null, begun: null, attempts, limit, cancel);

    public ValueTask<SendResult> AskAsync(Outgoing query, TimeSpan limit, CancellationToken cancel)
    {
        var request = Make(query, stamp: null, out _);
        var renew = query.Identity.Signs(stamp: null) ? RenewalOf(query) : null;
        if (cancel.IsCancellationRequested || query.Options is not { Consistency: Consistency.Stale })
            return RepeatAsync(request, mutation: null, renew, begun: null, Attempts.OfQuery, limit, cancel);

        // A stale read seldom waits, and a deadline would cost as much as the read. If it does wait, the replica limits the wait.
        var answer = AnswerWriter.Typed();
        var attempt = call(request, answer, cancel);
        return attempt.IsCompletedSuccessfully && FinalResultOf(answer, Attempts.OfQuery) is { } result
            ? new(result)
            : RepeatAsync(request, mutation: null, renew, new(attempt.AsTask().MayBeAbandoned(), answer), Attempts.OfQuery, limit, cancel);
    }

    public ICommandChannel OpenAnother(TimeSpan answerLimit) => this;

    public void MoveOn()
    {
    }

    public void Dispose()
    {
    }

    // Returns null when another attempt may succeed.
    private static SendResult? FinalResultOf(AnswerWriter answer, Attempts attempts)
    {
        if (answer.Error is not { } error) return new SendResult(answer.Result, answer.Revision, null) { Age = answer.Age };
        return Rejection.From(error) is { IsTransient: false } reason ? SendResult.Of(reason, attempts) : null;
    }

    // A signature is valid for only two minutes.
    private Func<LocalRequest> RenewalOf(Outgoing query) => () => Make(query, stamp: null, out _);

    private LocalRequest Make(in Outgoing sent, RequestStamp? stamp, out long bytes)
    {
        var identity = sent.Identity;
        if (identity.Signs(stamp) || stamp is { Id.IsOfKey: true }) return MakeFromJson(sent, stamp, out bytes);
        var message = Message.Sending(writer: null, sent.Options, sent.Notes);
        var command = sent.Call.Send(message);
        var token = identity.Token is { } shown ? message.Send(Field.AdminToken, shown) : null;
        bytes = message.Bytes;
        if (message.Fault is { } found) return new(null, ErrorAnswer.From(found));
        return new(new(sent.Call.Definition, command, RequestContent.OfOneProcess)
        {
            RequestId = stamp?.Id,
            Settled = stamp?.Settled,
            IssuedAt = stamp is { OmitsTime: false } && RequestParser.HasTimeOfIssue(command) ? options.TimeProvider.GetUtcNow().ToUnixTimeSeconds() : null,
            AdminToken = token,
            Cluster = sent.Cluster,
            Caller = identity.Caller,
        }, null);
    }

    private LocalRequest MakeFromJson(in Outgoing sent, RequestStamp? stamp, out long bytes)
    {
        var identity = sent.Identity;
        var json = identity.Seal(identity.Signs(stamp) ? sent with { Cluster = null } : sent, stamp, options.Cluster, options.TimeProvider).Frame[Frame.HeaderBytes..];
        bytes = json.Length;
        if (!RequestParser.Standard.TryParse(json, out var parsed, out var fault)) return new(null, ErrorAnswer.From(fault));
        parsed.Caller = identity.Caller;
        return new(parsed, null);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendResult> RepeatAsync(
        LocalRequest request, PreparedRequest? mutation, Func<LocalRequest>? renew, BegunAttempt? begun, Attempts attempts, TimeSpan limit,
        CancellationToken cancel)
    {
        using var deadline = RequestDeadline.Start(limit, _deadlines, cancel);
        Rejection? reason = null;
        var backOff = options.NewBackOff();
        var since = 0L;
        for (var count = 1; !deadline.IsOver; count++, begun = null)
        {
            if (count > 1) Interlocked.Increment(ref _retryCount);
            var answer = begun?.Answer ?? AnswerWriter.Typed();
            try
            {
                if (begun is null) await call(request, answer, deadline.Token).ConfigureAwait(false);
                else await begun.Task.WaitAsync(deadline.Token).ConfigureAwait(false);
                var canSettleMore = answer.AsksToSettle && mutation?.ReleaseOutcomes() is true;
                if (canSettleMore && SendResult.ForSettling(Rejection.From(answer.Error!), attempts) is { } unsettled) return unsettled;
                if (FinalResultOf(answer, attempts) is { } result) return result;
                reason = Rejection.From(answer.Error!);
            }
            catch (OperationCanceledException)
            {
                reason = Rejection.From(Code.OutcomeUnknown);
            }
            catch (ObjectDisposedException) when (count > 1)
            {
                // An exception would hide that the request may have taken effect.
                break;
            }

            attempts = attempts.After(reason.Code);
            if (count == 1) since = options.TimeProvider.GetTimestamp();
            if (FindLastingCause(answer, attempts, since) is { } lasting)
                return SendResult.Of(Rejection.From(Code.Unavailable) with { Detail = lasting }, attempts);
            if (answer.IsLast) break;
            await backOff.PauseAsync(deadline.Token);
            request = renew?.Invoke() ?? request;
        }

        cancel.ThrowIfCancellationRequested();
        return SendResult.Of(reason ?? Rejection.From(Code.Unavailable), attempts);
    }

    // Returns the reason why further attempts are useless; null while they may succeed.
    private string? FindLastingCause(AnswerWriter answer, Attempts attempts, long firstFailure)
    {
        if (outage?.Invoke() is { } cause) return cause;
        if (attempts.MayHaveHappened) return null;
        if (options.TimeProvider.GetElapsedTime(firstFailure) < FailedReplicas.VoteWait) return null;
        return answer.LacksVote?.Invoke() is true ? "the replica has no vote yet, or is a reader that has not copied the state: see its log" : null;
    }

    private sealed record BegunAttempt(Task Task, AnswerWriter Answer);

    private sealed class Prepared(LocalRequest request, long bytes) : PreparedRequest
    {
        public LocalRequest Request => request;

        public override TimeSpan TransferTime => TimeToTransfer(bytes);
    }
}
