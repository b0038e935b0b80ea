using System.Collections.Concurrent;
using Membership.Replication.Jobs;

namespace Membership.Testing.Requests;

/// <summary>The failures of the next changes, and the requests whose clients must not try again. Thread-safe.</summary>
/// <remarks>A client uses one token for all attempts of a request, and a new one when the caller repeats the request. So the token identifies it.</remarks>
internal sealed class PlannedFailures
{
    private static readonly string CursorPrefix = SubscriptionCursor.NameOf("");

    private readonly ConcurrentQueue<ChangeFailure> _planned = [];
    private readonly ConcurrentDictionary<CancellationToken, bool> _ended = [];

    public void Plan(ChangeFailure failure) => _planned.Enqueue(failure);

    /// <summary>Returns true once for a request that has had its last attempt.</summary>
    public bool TakeEnded(CancellationToken request) => _ended.TryRemove(request, out _);

    /// <summary>Proposes a change, unless a planned failure prevents that.</summary>
    public async Task<Outcome> InterceptAsync(Mutation change, Func<Task<Outcome>> propose, CancellationToken token)
    {
        if (IsOfSubscription(change) || !_planned.TryDequeue(out var failure)) return await propose().ConfigureAwait(false);
        if (token.CanBeCanceled) _ended[token] = true;
        if (failure == ChangeFailure.AnswerLost) _ = await propose().ConfigureAwait(false);
        return new(failure == ChangeFailure.Overloaded ? Code.Overloaded : Code.OutcomeUnknown, 0);
    }

    // A subscription stores its cursor at any time, and would take the failure that the test has planned for its own change.
    private static bool IsOfSubscription(Mutation change) =>
        change is RunTransaction { Steps: [var step] }
        && ((step.Mutation as SetValue)?.Name ?? (step.Mutation as DeclareValue)?.Declaration.Name) is { } name
        && name.StartsWith(CursorPrefix, StringComparison.Ordinal);
}
