using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Keeps states for a while, so that a client can read all pages of a list from the same revision.</summary>
/// <remarks>
/// A kept state makes later changes slower, because they must copy the parts that they modify. Clients that start at about the same time therefore share one
/// kept state. When all places are in use, the caller with the most states loses one: first strangers, and never admins. Thread-safe.
/// </remarks>
internal sealed class PinnedStates(MembershipReplica replica, TimeProvider time)
{
    private const int Max = 8;
    private static readonly TimeSpan SharedFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    private readonly Lock _sync = new();
    private readonly List<Held> _held = [];
    private int _replacements;

    /// <summary>Returns a kept state, with its age on a reader; null when the revision is not kept, or when no more states can be kept.</summary>
    /// <param name="revision">The revision. For 0 the method returns a recently kept state, or keeps the present one.</param>
    /// <param name="least">The lowest revision that the method may return when <paramref name="revision"/> is 0.</param>
    /// <param name="lagMsMax">The greatest age of a reader's state that the method may share when <paramref name="revision"/> is 0; null for any.</param>
    /// <param name="caller">The caller. All strangers count as one.</param>
    /// <param name="mayRead">Returns whether the caller may read a kept state.</param>
    /// <param name="isFull">True when the result is null because no more states can be kept.</param>
    /// <exception cref="ReplicaUnavailableException">The state may be wrong, or the replica has stopped.</exception>
    public (MembershipState State, TimeSpan? Age)? Take(
        ulong revision, ulong least, uint? lagMsMax, Payer caller, Func<MembershipState, bool> mayRead, out bool isFull)
    {
        var replacements = replica.StateReplacements;
        lock (_sync)
        {
            // A replica may replace its whole state because the state was wrong. After a replacement, the kept states may therefore be wrong, too.
            if (replacements != _replacements) _held.Clear();
            _replacements = replacements;
            Forget();
            var found = revision == 0
                ? _held.FindLast(held => time.GetElapsedTime(held.Since) < SharedFor && held.State.Revision >= least && !(AgeOf(held)?.TotalMilliseconds > lagMsMax))
                : _held.Find(held => held.State.Revision == revision);
            if (found is not null && !mayRead(found.State)) found = null;
            isFull = revision == 0 && found is null && _held.Count == Max && !TryMakeRoom(caller);
            if (revision == 0 && !isFull) found ??= Add(replica.StateAge, replica.State, caller);
            if (found is not null && Yields(found.Holder, caller)) found.Holder = caller;
            if (found is not null) found.LastUsed = time.GetTimestamp();
            return found is null ? null : (found.State, AgeOf(found));
        }
    }

    private TimeSpan? AgeOf(Held held) => held.AgeAtFirst + time.GetElapsedTime(held.Since);

    private bool TryMakeRoom(Payer caller) => _held.MaxBy(held => LoadOf(held.Holder)) is { } most && Yields(most.Holder, caller) && _held.Remove(most);

    private bool Yields(Payer holder, Payer caller) => LoadOf(holder) > LoadOf(caller) + 1;

    private int LoadOf(Payer payer) => payer.IsAdmin ? -Max : _held.Count(held => held.Holder == payer) + (payer == default ? 2 * Max : 0);

    private Held Add(TimeSpan? age, MembershipState state, Payer caller)
    {
        var added = new Held(state, time.GetTimestamp()) { AgeAtFirst = age, Holder = caller };
        _held.Add(added);
        if (_held.Count == 1) _ = ForgetLaterAsync();
        return added;
    }

    // Drops expired states at intervals, as long as any state is kept.
    private async Task ForgetLaterAsync()
    {
        while (true)
        {
            await Task.Delay(IdleMax / 4, time).ConfigureAwait(false);
            lock (_sync)
            {
                Forget();
                if (_held.Count == 0) return;
            }
        }
    }

    private void Forget() => _held.RemoveAll(held => time.GetElapsedTime(held.LastUsed) >= IdleMax || time.GetElapsedTime(held.Since) >= AgeMax);

    private sealed class Held(MembershipState state, long since)
    {
        public MembershipState State { get; } = state;

        public TimeSpan? AgeAtFirst { get; init; }

        public Payer Holder { get; set; }

        public long Since { get; } = since;

        public long LastUsed { get; set; } = since;
    }
}
