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
/// <param name="waitMax">The time after which the replica ends a wait for a read or for a proposal; null when it is unknown.</param>
/// <param name="options">The clock and the pauses.</param>
internal sealed class LocalChannel(InProcessCall call, Func<string?>? outage, TimeSpan? waitMax, MembershipClientOptions options) : ICommandChannel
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

    public Task<SendResult> SendAsync(PreparedRequest mutation, bool mayHaveHappened, TimeSpan limit, CancellationToken cancel) =>
        RepeatAsync(((Prepared)mutation).Request, renew: null, begun: null, mayHaveHappened, limit, cancel).AsTask();

    public ValueTask<SendResult> AskAsync(Outgoing query, TimeSpan limit, CancellationToken cancel)
    {
        var request = Make(query, stamp: null, out _);
        var renew = query.Identity.Signs(stamp: null) ? RenewalOf(query) : null;
        if (cancel.IsCancellationRequested || query.Options is not { Consistency: Consistency.Stale })
            return RepeatAsync(request, renew, begun: null, mayHaveHappened: false, limit, cancel);

        // A stale read seldom waits, and a deadline would cost as much as the read. If it does wait, the replica limits the wait.
        var answer = AnswerWriter.Typed();
        var attempt = call(request, answer, cancel);
        return attempt.IsCompletedSuccessfully && FinalResultOf(answer, mayHaveHappened: false) is { } result
            ? new(result)
            : RepeatAsync(request, renew, new(attempt.AsTask().MayBeAbandoned(), answer), mayHaveHappened: false, limit, cancel);
    }

    /// <summary>Sends a linearizable read whose first attempt the replica ends within the limit. Returns null for any other request.</summary>
    /// <remarks>Such an attempt needs no deadline. A deadline and each further method that waits would cost a tenth of the read.</remarks>
    public Task<ClientOutcome<T>>? TryRead<T>(in Outgoing query, Call<T> typed, TimeSpan limit, CancellationToken cancel) =>
        query is { Call.Definition: QueryDefinition { ReadsState: true }, Options: null or { Consistency: Consistency.Linearizable, AtRevision: null } }
        && limit > 2 * waitMax && !cancel.IsCancellationRequested && !query.Identity.Signs(stamp: null)
            ? ReadAsync(Make(query, stamp: null, out _), typed, limit, cancel)
            : null;

    /// <summary>Returns true for a change whose first attempt the replica ends within the limit: a proposal, and up to two reads for its answer.</summary>
    /// <remarks>
    /// Such an attempt needs no deadline. The caller awaits <see cref="AttemptAsync"/> itself, because a deadline and a further method that waits
    /// would cost a tenth of the change. Other callers than an admin keep their deadline, because a replaced credential causes a second proposal.
    /// </remarks>
    public bool NeedsNoDeadline(PreparedRequest mutation, TimeSpan limit, CancellationToken cancel) =>
        ((Prepared)mutation).Request.Valid is { Command: MutationCommand { NeedsInputs: false }, Caller.IsAdmin: true, RequestId.IsOfKey: false }
        && limit >= 3 * waitMax && !cancel.IsCancellationRequested;

    /// <summary>Makes the first attempt of a change that <see cref="NeedsNoDeadline"/>.</summary>
    public ValueTask AttemptAsync(PreparedRequest mutation, AnswerWriter answer, CancellationToken cancel) => call(((Prepared)mutation).Request, answer, cancel);

    /// <summary>Makes further attempts of such a change in the rest of its limit.</summary>
    public Task<SendResult> TryAgainAsync(PreparedRequest mutation, AnswerWriter first, TimeSpan limit, CancellationToken cancel) =>
        TryAgainAsync(((Prepared)mutation).Request, first, limit - options.TimeProvider.GetElapsedTime(mutation.SealedAt), cancel);

    public ICommandChannel OpenAnother(TimeSpan answerLimit) => this;

    public void MoveOn()
    {
    }

    public void Dispose()
    {
    }

    /// <summary>Returns the result of an attempt; null when another attempt may succeed.</summary>
    public static SendResult? FinalResultOf(AnswerWriter answer, bool mayHaveHappened)
    {
        if (answer.Error is not { } error) return new SendResult(answer.Result, answer.Revision, null) { Age = answer.Age };
        return Rejection.From(error) is { IsTransient: false } reason ? SendResult.Of(reason, mayHaveHappened) : null;
    }

    // A signature is valid for only two minutes.
    private Func<LocalRequest> RenewalOf(Outgoing query) => () => Make(query, stamp: null, out _);

    private LocalRequest Make(in Outgoing sent, RequestStamp? stamp, out long bytes)
    {
        var identity = sent.Identity;
        if (identity.Signs(stamp) || stamp is { Id.IsOfKey: true }) return MakeFromJson(sent, stamp, out bytes);
        var message = Message.Sending(writer: null, sent.Options, sent.AuditReason);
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

    private async Task<ClientOutcome<T>> ReadAsync<T>(LocalRequest request, Call<T> query, TimeSpan limit, CancellationToken cancel)
    {
        var (answer, began) = (AnswerWriter.Typed(), options.TimeProvider.GetTimestamp());
        await call(request, answer, cancel).ConfigureAwait(false);
        var result = FinalResultOf(answer, mayHaveHappened: false)
            ?? await TryAgainAsync(request, answer, limit - options.TimeProvider.GetElapsedTime(began), cancel).ConfigureAwait(false);
        return result.ToOutcome(query, sent: null);
    }

    private async Task<SendResult> TryAgainAsync(LocalRequest request, AnswerWriter first, TimeSpan left, CancellationToken cancel)
    {
        var mayHaveHappened = first.Code == Code.OutcomeUnknown && request.Valid?.RequestId is not null;
        return left > TimeSpan.Zero
            ? await RepeatAsync(request, renew: null, new(Task.CompletedTask, first), mayHaveHappened, left, cancel).ConfigureAwait(false)
            : SendResult.Of(Rejection.From(first.Error!), mayHaveHappened);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendResult> RepeatAsync(
        LocalRequest request, Func<LocalRequest>? renew, BegunAttempt? begun, bool mayHaveHappened, TimeSpan limit, CancellationToken cancel)
    {
        using var deadline = RequestDeadline.Start(limit, _deadlines, cancel);
        var (reason, backOff, since) = ((Rejection?)null, new BackOff(options), 0L);
        for (var attempts = 1; !deadline.IsOver; attempts++, begun = null)
        {
            if (attempts > 1) Interlocked.Increment(ref _retryCount);
            var answer = begun?.Answer ?? AnswerWriter.Typed();
            try
            {
                if (begun is null) await call(request, answer, deadline.Token).ConfigureAwait(false);
                else await begun.Task.WaitAsync(deadline.Token).ConfigureAwait(false);
                if (FinalResultOf(answer, mayHaveHappened) is { } result) return result;
                reason = Rejection.From(answer.Error!);
            }
            catch (OperationCanceledException)
            {
                reason = Rejection.From(Code.OutcomeUnknown);
            }
            catch (ObjectDisposedException) when (attempts > 1)
            {
                // An exception would hide that the request may have taken effect.
                break;
            }

            mayHaveHappened |= reason.Code == Code.OutcomeUnknown && request.Valid?.RequestId is not null;
            if (attempts == 1) since = options.TimeProvider.GetTimestamp();
            var lacksVote = !mayHaveHappened && options.TimeProvider.GetElapsedTime(since) >= FailedReplicas.VoteWait && answer.LacksVote?.Invoke() is true;
            if ((outage?.Invoke() ?? (lacksVote ? "the replica has no vote yet" : null)) is { } lasting)
                return SendResult.Of(Rejection.From(Code.Unavailable) with { Detail = lasting }, mayHaveHappened);
            if (answer.IsLast) break;
            await backOff.PauseAsync(deadline.Token);
            request = renew?.Invoke() ?? request;
        }

        cancel.ThrowIfCancellationRequested();
        return SendResult.Of(reason ?? Rejection.From(Code.Unavailable), mayHaveHappened);
    }

    private sealed record BegunAttempt(Task Task, AnswerWriter Answer);

    private sealed class Prepared(LocalRequest request, long bytes) : PreparedRequest
    {
        public LocalRequest Request => request;

        public override TimeSpan TransferTime => TimeToTransfer(bytes);
    }
}
