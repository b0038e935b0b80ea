using System.Collections.Concurrent;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Lets a request pass, lets it wait, or refuses it. Every entrance calls the gate between the authentication and the proposal.</summary>
/// <remarks>Source: command specification, section 7. A caller within the process has no <see cref="Budgets"/>. Thread-safe.</remarks>
internal sealed class Gate(MembershipReplica replica, RegistryOptions options, TimeProvider time)
{
    private const int GuessesInARow = 10;

    // A short wait slows a busy program down, so that it needs no code for `rate_limited`.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TurnWaitMax = TimeSpan.FromSeconds(5);

    private readonly Budget _registrations = new(options.RegistrationsPerMinute / 60.0, options.RegistrationsPerMinute, time);
    private readonly Budget _guesses = new(perSecond: 1, GuessesInARow, time);
    private readonly ConcurrentDictionary<(Payer, RequestId), bool> _running = [];
    private readonly Dictionary<Payer, Task> _turns = [];

    /// <summary>Takes a place for a stream. Dispose the result when the stream ends.</summary>
    public static Permit EnterStream(Actor? caller, RequestSource source)
    {
        var (payer, permit) = (Payer.Of(caller, source.Address), new Permit());
        if (!payer.IsAdmin && source.Budgets?.Streams is { } streams)
        {
            if (streams.TryTake(payer)) permit.Ended += () => streams.Release(payer);
            else permit.Refusal = new(Code.RateLimited) { RetryAfter = WaitMax, Detail = "the caller has its share of the streams" };
        }

        if (permit.Refusal is null) source.OnStream?.Invoke();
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
        var (payer, permit) = (Payer.Of(caller, source.Address), new Permit());
        try
        {
            var wait = TimeSpan.Zero;
            if (cost.Registers && source.Address is not null) wait = _registrations.Take(payer);
            if (cost.Changes > 0 && (cost.Renews ? source.Budgets?.Renewals : source.Budgets?.Changes) is { } changes)
            {
                if (cost.Changes > changes.Burst) permit.Refusal = TooManySteps(changes);
                else wait = changes.Take(FindSender(caller, signed, source, cost, permit), cost.Changes);
            }

            if (permit.Refusal is not null) return permit;
            if (wait == default && cost.Works && source.Budgets is { } budgets)
            {
                var hasTurn = !cost.TakesTurn || await TakeTurnAsync(payer, permit, token).ConfigureAwait(false);
                wait = hasTurn ? await PayAsync(payer, budgets, permit, token).ConfigureAwait(false) : WaitMax;
            }

            if (wait == default && cost.Guesses) wait = Guess(caller, permit);
            if (wait == default && cost.Enrols && source.Budgets is { } all) wait = Enrol(payer, all.Enrolments, permit);
            if (wait != default) permit.Refusal = new(Code.RateLimited) { RetryAfter = wait };
            return permit;
        }
        catch
        {
            permit.Dispose();
            throw;
        }
    }

    /// <summary>Charges a refusal, and delays its answer while the sender is in debt. A sender that repeats it would otherwise keep a core busy.</summary>
    public Task DelayAsync(Actor? caller, RequestSource source, int units, CancellationToken token) =>
        DelayAsync(Payer.Of(caller, source.Address), source.Budgets, units, time, token);

    /// <inheritdoc cref="DelayAsync(Actor?, RequestSource, int, CancellationToken)"/>
    public static Task DelayAsync(Payer payer, Budgets? budgets, int units, TimeProvider time, CancellationToken token) =>
        !payer.IsAdmin && budgets?.Refusals.Charge(payer, units) is { Ticks: > 0 } debt
            ? time.PauseAsync(debt < WaitMax ? debt : WaitMax, token)
            : Task.CompletedTask;

    private static ErrorAnswer TooManySteps(Budget changes) =>
        ErrorAnswer.From(RequestFault.Argument(FieldNames.Steps) with { Problem = $"has more than the {changes.Burst} changes that a node may send at once" });

    // Anyone can repeat a recorded request. So a node pays only when it has certainly just sent the request, and otherwise the source pays.
    private Payer FindSender(Actor caller, (RequestId Id, bool IsFresh)? signed, RequestSource source, Cost cost, Permit permit)
    {
        var (payer, address) = (Payer.Of(caller, source.Address), Payer.Of(source.Address));
        if (caller.Kind != ActorKind.Node || signed is not var (id, isFresh)) return payer with { Source = address.Source };
        if (!isFresh || !_running.TryAdd((payer, id), true)) return address;
        permit.Ended += () => _running.TryRemove((payer, id), out _);
        return replica.Read((caller, id, cost), static (state, of) => IsRepetition(new(state), of.caller, of.id, of.cost)) ? address : payer;
    }

    private static bool IsRepetition(SessionRecords sessions, Actor caller, RequestId id, Cost cost) =>
        sessions.IsDecided(caller, id) || (cost.Renews && sessions.HasLaterRenewal(caller, id));

    // A registered node that enrols again pays for each attempt, because it would otherwise evade its own budgets.
    private TimeSpan Guess(Actor caller, Permit permit)
    {
        if (caller.Kind == ActorKind.Key)
            return replica.Credentials.FindNode(caller.PublicKey) is { } node ? _guesses.Take(Payer.Of(Actor.ForNode(node))) : default;
        var wait = _guesses.Take(Payer.Of(caller));
        if (wait == default) permit.Ended += () => _guesses.Charge(Payer.Of(caller), permit.WasRight ? -1 : 0);
        return wait;
    }

    // Wrong keys must not keep out the other machines of their address. They pay as refusals.
    private static TimeSpan Enrol(Payer address, Budget enrolments, Permit permit)
    {
        var wait = enrolments.Take(address);
        if (wait == default) permit.Ended += () => enrolments.Charge(address, permit.Code == Code.JoinTokenInvalid ? -1 : 0);
        return wait;
    }

    // A running request counts as one record, so that many concurrent ones cannot pass before the first is charged.
    private async ValueTask<TimeSpan> PayAsync(Payer payer, Budgets budgets, Permit permit, CancellationToken token)
    {
        var debt = TimeSpan.FromTicks(Math.Max(budgets.Work.Take(payer, 0).Ticks, budgets.Trail.Take(payer, 0).Ticks));
        if (debt > WaitMax) return debt;
        budgets.Trail.Charge(payer, 1);
        permit.Ended += () => budgets.Trail.Charge(payer, -1);
        if (debt > TimeSpan.Zero) await time.PauseAsync(debt, token).ConfigureAwait(false);
        return default;
    }

    private async Task<bool> TakeTurnAsync(Payer payer, Permit permit, CancellationToken token)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        lock (_turns) (earlier, _turns[payer]) = (_turns.GetValueOrDefault(payer, Task.CompletedTask), turn.Task);
        permit.Ended += () => _ = PassAsync();
        await earlier.WaitAsync(TurnWaitMax, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return earlier.IsCompleted;

        // The next transaction waits until this replica has applied and charged this one.
        async Task PassAsync()
        {
            var applied = replica.ReachAsync(permit.Revision, canGoElsewhere: true, CancellationToken.None).AsTask();
            await Task.WhenAll(earlier, applied).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_turns) _ = _turns[payer] == turn.Task && _turns.Remove(payer);
            turn.SetResult();
        }
    }
}

/// <summary>The decision of the <see cref="Gate"/> about one request. Its disposal returns what the request has held.</summary>
internal sealed class Permit : IDisposable
{
    public event Action? Ended;

    /// <summary>The permit of a request without a cost.</summary>
    public static Permit Free { get; } = new();

    /// <summary>The answer to a refused request; null when the request may run.</summary>
    public ErrorAnswer? Refusal { get; set; }

    /// <summary>The revision of the outcome; 0 when nothing was proposed.</summary>
    public ulong Revision { get; private set; }

    /// <summary>The code of the outcome; null when the request has ended without one.</summary>
    public Code? Code { get; private set; }

    /// <summary>True when the request has not shown a new wrong join token.</summary>
    public bool WasRight { get; private set; }

    /// <summary>Ends the permit of a request that has an outcome.</summary>
    public void End(in Outcome outcome)
    {
        if (Ended is null) return;
        (Revision, Code, WasRight) = (outcome.Revision, outcome.Code, outcome.Code != Membership.Code.JoinTokenInvalid || outcome.Repeated);
        Dispose();
    }

    public void Dispose()
    {
        if (Ended is not { } ended) return;
        Ended = null;
        ended();
    }
}
