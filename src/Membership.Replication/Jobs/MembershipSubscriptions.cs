using Membership.Replication;
using Membership.Replication.Jobs;
using Membership.State;

namespace Membership;

/// <summary>Waits for a subscription, or restarts it. <c>AddMembershipSubscription</c> adds this service. It works on every replica.</summary>
public sealed class MembershipSubscriptions
{
    // The installation of a snapshot moves the cursor without an applied entry.
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(1);

    private readonly MembershipReplica _replica;
    private readonly string[] _names;

    internal MembershipSubscriptions(MembershipReplica replica, IEnumerable<string> names) => (_replica, _names) = (replica, [.. names]);

    /// <summary>Returns when the subscriber has handled every event up to a revision.</summary>
    /// <param name="name">The subscription.</param>
    /// <param name="revision">The revision of an outcome.</param>
    /// <param name="cancel">Cancels the wait, which has no timeout of its own.</param>
    /// <exception cref="ArgumentException">The host has no such subscription.</exception>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public async Task WaitAsync(string name, ulong revision, CancellationToken cancel = default)
    {
        Require(name);
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _replica.Applied += Wake;
        try
        {
            while (!HasPassed(name, revision))
            {
                await applied.Task.WaitAsync(LookAgainAfter, _replica.Time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancel.ThrowIfCancellationRequested();
                Interlocked.Exchange(ref applied, new(TaskCreationOptions.RunContinuationsAsynchronously));
            }
        }
        finally
        {
            _replica.Applied -= Wake;
        }

        void Wake(AppliedEntry _) => Volatile.Read(ref applied).TrySetResult();
    }

    /// <summary>Skips the waiting events. The subscriber gets one call of <see cref="ISubscriber.HandleGapAsync"/> with the current state instead.</summary>
    /// <param name="name">The subscription.</param>
    /// <param name="cancel">Cancels the wait. The restart may still happen.</param>
    /// <returns>The revision for <see cref="WaitAsync"/>, which returns after that call.</returns>
    /// <exception cref="ArgumentException">The host has no such subscription.</exception>
    /// <exception cref="InvalidOperationException">The cluster is new or has old data, and has not raised its state version yet.</exception>
    /// <exception cref="ReplicaUnavailableException">The cluster did not confirm the restart. Call the method again.</exception>
    public async Task<ulong> RestartAsync(string name, CancellationToken cancel = default)
    {
        Require(name);
        var (version, revision) = await _replica.ReadAsync(0, static (state, _) => (state.Version, state.Revision), cancel).ConfigureAwait(false);
        if (version < MembershipState.ReadModelsSinceVersion)
            throw new InvalidOperationException($"A restart needs state version {MembershipState.ReadModelsSinceVersion}: finish the upgrade of all voters.");
        var outcome = await _replica.ProposeAsync(SubscriptionCursor.Restart(name, revision), Actor.Admin(), cancel).ConfigureAwait(false);
        return outcome.IsOk ? outcome.Revision : throw new ReplicaUnavailableException($"The cluster did not store the restart: {outcome.Code.ToText()}.");
    }

    // The cursor moves only after events, so it can stay before a revision that had none.
    private bool HasPassed(string name, ulong revision) =>
        _replica.Read(name, SubscriptionCursor.Read).Next is { } next
        && (next > revision || (_replica.Engine.Events.Read(next, max: 1, static _ => true) is { OldestRevision: null } page
            && (page.Events is [var first, ..] ? first.Revision : page.NextRevision) > revision));

    private void Require(string name)
    {
        if (!_names.Contains(name))
            throw new ArgumentException($"The host has no subscription '{name}'. It has: {string.Join(", ", _names)}.", nameof(name));
    }
}
