using System.Collections.Concurrent;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Replication;

namespace Membership.Registry.Admission;

/// <summary>Admission control: admits, delays or rejects a request. Every mutation passes through it between its authentication and its proposal.</summary>
/// <remarks>Source: the reference page on limits. Thread-safe.</remarks>
internal sealed class Gate(MembershipReplica replica, RegistryOptions options, TimeProvider time, LimitLog log)
{
    private const int GuessesInARow = 10;

    // Gives enrol_node a delay of at most 10 s, so that a client retries several times within its default timeout.
    private const int CommandDelayDivisor = 6;

    // A short wait slows a busy program down, so that it needs no code for `rate_limited`.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    private readonly Budget _registrations = new(options.RegistrationsPerMinute / 60.0, options.RegistrationsPerMinute, time);
    private readonly Budget _guesses = new(perSecond: 1, GuessesInARow, time);
    private readonly ConcurrentDictionary<(Payer, RequestId), bool> _running = [];
    private readonly RetrySchedule _enrolmentRetries = new(RetrySchedule.EnrolmentDelayMax, time);
    private readonly TransactionQueue _transactions = new(replica, time);

    /// <summary>The budgets of all sources with an address.</summary>
    public SharedBudgets Budgets { get; } = new(replica, time, log.Report);

    /// <summary>The queues in which requests wait before their signatures are checked.</summary>
    public LoadShedders Load { get; } = new(log.ReportOverload);

    /// <summary>Queues a command that a remote machine has signed. Admins and the host's own calls pass at once.</summary>
    public ValueTask<Permit> QueueAsync(LoadShedder queue, Request request, RequestSource source, CancellationToken token)
    {
        if (request.Claims is null || BudgetsOf(source) is null) return new(Permit.Free);
        return queue.EnterAsync(source.Lease?.FreeConnections ?? int.MaxValue, source.Lease?.Limits, token, source.Closed);
    }

    /// <summary>Returns the budgets from which a source pays; null for the host's own calls, and for a source that the host limits itself.</summary>
    public Budgets? BudgetsOf(RequestSource source)
    {
        if (source.BudgetsOfPort is { } own) return own;
        if (source.Address is null || source.IsLimitedByHost) return null;
        return Budgets.Value;
    }

    /// <summary>Takes a slot for a stream. Dispose the result when the stream ends.</summary>
    public Permit EnterStream(Actor? caller, RequestSource source)
    {
        var payer = Payer.Of(caller, source.Address);
        var permit = new Permit();
        if (!payer.IsAdmin && BudgetsOf(source) is { Streams: var streams })
        {
            if (!streams.TryTake(payer))
            {
                permit.Refusal = Refuse(nameof(WireOptions.ConnectionsMax), source, WaitMax) with { Detail = "the caller has its share of the streams" };
                return permit;
            }

            permit.Ended += () => streams.Release(payer);
        }

        source.OnStream?.Invoke();
        return permit;
    }

    /// <summary>Charges a change. Dispose the result when the change has its outcome.</summary>
    /// <param name="caller">The authenticated caller.</param>
    /// <param name="signed">The id of a node's signed request, and whether its signature is fresh; null if the signature does not cover an id.</param>
    /// <param name="source">The origin of the request.</param>
    /// <param name="cost">The cost.</param>
    /// <param name="token">Cancels the wait.</param>
    public async ValueTask<Permit> EnterAsync(Actor caller, (RequestId Id, bool IsFresh)? signed, RequestSource source, Cost cost, CancellationToken token)
    {
        if (cost == default) return Permit.Free;
        var permit = new Permit();
        var budgets = BudgetsOf(source);
        try
        {
            // The first budget that has too little rejects the request, and the later ones are not charged.
            if (cost.Registers && source.Address is not null) permit.Refusal = PayRegistration(source);
            if (cost.Changes > 0 && budgets is not null) permit.Refusal ??= PayChanges(caller, signed, source, cost, budgets, permit);
            if (cost.Works && budgets is not null) permit.Refusal ??= await PayWorkAsync(caller, source, cost, budgets, permit, token).ConfigureAwait(false);
            if (cost.Guesses) permit.Refusal ??= PayGuess(caller, source, permit);
            if (cost.Enrols && budgets is not null) permit.Refusal ??= PayEnrolment(source, budgets.Enrolments, permit, isCommand: signed is not null);
            return permit;
        }
        catch
        {
            permit.Dispose();
            throw;
        }
    }

    /// <summary>Charges for a rejection, and delays the response while the sender is in debt. A retry loop would otherwise keep a core busy.</summary>
    public Task DelayAsync(Actor? caller, RequestSource source, int units, CancellationToken token)
    {
        if (BudgetsOf(source) is not { } budgets) return Task.CompletedTask;
        return DelayAsync(Payer.Of(caller, source.Address), budgets, units, time, token);
    }

    /// <inheritdoc cref="DelayAsync(Actor?, RequestSource, int, CancellationToken)"/>
    public static Task DelayAsync(Payer payer, Budgets budgets, int units, TimeProvider time, CancellationToken token)
    {
        if (payer.IsAdmin) return Task.CompletedTask;
        var debt = budgets.Refusals.Charge(payer, units);
        if (debt == TimeSpan.Zero) return Task.CompletedTask;
        return time.PauseAsync(debt < WaitMax ? debt : WaitMax, token);
    }

    private ErrorAnswer? PayRegistration(RequestSource source)
    {
        var wait = _registrations.Take(Payer.Of(source.Address));
        return wait == TimeSpan.Zero ? null : Refuse(nameof(options.RegistrationsPerMinute), source, wait);
    }

    private ErrorAnswer? PayChanges(Actor caller, (RequestId Id, bool IsFresh)? signed, RequestSource source, Cost cost, Budgets budgets, Permit permit)
    {
        var budget = cost.Renews ? budgets.Renewals : budgets.Changes;
        if (cost.Changes > budget.Burst)
        {
            log.Report(nameof(WireOptions.NodeMutationsBurst), source.Address);
            var problem = $"has more than the {budget.Burst} changes that a node may send at once";
            return ErrorAnswer.From(RequestFault.Argument(FieldNames.Steps) with { Problem = problem });
        }

        var wait = budget.Take(FindSender(caller, signed, source, cost, permit), cost.Changes);
        return wait == TimeSpan.Zero ? null : Refuse(nameof(WireOptions.NodeMutationsPerSecond), source, wait);
    }

    // Anyone can replay a captured request. So a node pays only when it has certainly just sent the request, and otherwise the source pays.
    private Payer FindSender(Actor caller, (RequestId Id, bool IsFresh)? signed, RequestSource source, Cost cost, Permit permit)
    {
        var payer = Payer.Of(caller, source.Address);
        var address = Payer.Of(source.Address);
        if (caller.Kind != ActorKind.Node || signed is not var (id, isFresh)) return payer with { Source = address.Source };
        if (!isFresh) return address;
        if (!_running.TryAdd((payer, id), true)) return address;
        permit.Ended += () => _running.TryRemove((payer, id), out _);
        var isRepetition = replica.Read((caller, id, cost), static (state, of) => IsRepetition(new(state), of.caller, of.id, of.cost));
        return isRepetition ? address : payer;
    }

    private static bool IsRepetition(SessionRecords sessions, Actor caller, RequestId id, Cost cost) =>
        sessions.IsDecided(caller, id) || (cost.Renews && sessions.HasLaterRenewal(caller, id));

    private async ValueTask<ErrorAnswer?> PayWorkAsync(Actor caller, RequestSource source, Cost cost, Budgets budgets, Permit permit, CancellationToken token)
    {
        var payer = Payer.Of(caller);
        if (cost.IsTransaction)
        {
            var isNext = await _transactions.WaitAsync(payer, permit, token).ConfigureAwait(false);
            if (!isNext) return Refuse("of one transaction at a time", source, WaitMax);
        }

        var debt = TimeSpan.FromTicks(Math.Max(budgets.Work.Take(payer, 0).Ticks, budgets.Trail.Take(payer, 0).Ticks));
        if (debt > WaitMax) return Refuse(nameof(WireOptions.CallerWorkPerSecond), source, debt);

        // A running request counts as one record, so that many concurrent ones cannot pass before the first is charged.
        budgets.Trail.Charge(payer, 1);
        permit.Ended += () => budgets.Trail.Charge(payer, -1);
        if (debt > TimeSpan.Zero) await time.PauseAsync(debt, token).ConfigureAwait(false);
        return null;
    }

    private ErrorAnswer? PayGuess(Actor caller, RequestSource source, Permit permit)
    {
        if (FindGuesser(caller) is not { } guesser) return null;
        var wait = _guesses.Take(guesser);
        if (wait != TimeSpan.Zero) return Refuse("of guesses", source, wait);

        // A registered node that enrols again gets no refund, because it would otherwise evade its own budgets.
        if (caller.Kind == ActorKind.Key) return null;
        permit.Ended += () =>
        {
            if (permit.WasRight) _guesses.Charge(guesser, -1);
        };
        return null;
    }

    // Returns null for a key without a node.
    private Payer? FindGuesser(Actor caller)
    {
        if (caller.Kind != ActorKind.Key) return Payer.Of(caller);
        if (replica.Credentials.FindNode(caller.PublicKey) is { } node) return Payer.Of(Actor.ForNode(node));
        return null;
    }

    private ErrorAnswer? PayEnrolment(RequestSource source, Budget enrolments, Permit permit, bool isCommand)
    {
        var address = Payer.Of(source.Address);
        var wait = enrolments.Take(address);
        if (wait != TimeSpan.Zero)
        {
            // A whole fleet may be waiting for this budget.
            var turn = _enrolmentRetries.Add(address, enrolments.Interval);
            if (isCommand) turn /= CommandDelayDivisor;
            return Refuse(nameof(WireOptions.NodeMutationsPerSecond), source, turn > wait ? turn : wait);
        }

        // Refund a wrong join key, so that it cannot lock out other machines at the same address. It is charged to the budget for rejections instead.
        permit.Ended += () =>
        {
            if (permit.Code == Code.JoinTokenInvalid) enrolments.Charge(address, -1);
        };
        return null;
    }

    private ErrorAnswer Refuse(string limit, RequestSource source, TimeSpan wait)
    {
        log.Report(limit, source.Address);
        return new(Code.RateLimited) { RetryAfter = wait };
    }
}
