using System.Collections.Immutable;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Throttling;

/// <summary>Charges each node and each network's admin token for the work that it causes.</summary>
/// <remarks>
/// The work of a mutation is known only afterwards, so an account can go into debt. Every replica charges the entries that it applies, so a caller gains
/// nothing from using several replicas. An account that is full again is removed. Thread-safe.
/// </remarks>
/// <param name="perSecond">The units that an account receives in a second.</param>
/// <param name="burst">The units of a full account.</param>
/// <param name="time">The clock.</param>
internal sealed class WorkAccounts(int perSecond, int burst, TimeProvider time) : IDisposable
{
    private const int AccountsKept = 1_024;

    // Refused transactions have their own allowance, in seconds. Each of their steps, conditions and KiB uses a part of it.
    private const double RefusedPart = 0.04;
    private const double RefusalAllowance = 25;

    // The allowance covers hundreds of small refusals. Without this time between them, a few connections would take a whole processor.
    private const double RefusalSpacing = 0.004;

    // Concurrent refusals wait one after another, but not as long as a client waits for an answer.
    private const double RefusalPauseMax = 1;
    private const double RefusalWaitMax = 4;

    // A client waits 4 s longer for each MB of its request. Half of this time extends both limits, because a larger request costs more to refuse.
    private const double RefusalExtensionPerByte = 2e-6;

    private readonly Lock _sync = new();
    private readonly Dictionary<(ActorKind, uint), WorkAccount> _accounts = [];
    private readonly long _begun = time.GetTimestamp();
    private int _cleanAt = AccountsKept;
    private MembershipReplica? _replica;

    private double Now => time.GetElapsedTime(_begun).TotalSeconds;

    /// <summary>Charges the entries that the replica applies from now on. Further calls have no effect.</summary>
    public void Follow(MembershipReplica replica)
    {
        if (_replica is null && Interlocked.CompareExchange(ref _replica, replica, null) is null) replica.Applied += OnApplied;
    }

    /// <summary>Charges work that the followed replica has done.</summary>
    public void Charge(ImmutableArray<CallerWork> done)
    {
        // A replica that catches up must not charge the work of an hour at once.
        foreach (var work in done) Charge(work.Actor, work.Units, TimeSpan.FromMilliseconds(Math.Max(0, _replica!.ClockMs - work.Time)));
    }

    /// <summary>Charges work that was caused the given time ago.</summary>
    public void Charge(Actor caller, int units, TimeSpan age)
    {
        lock (_sync)
        {
            // The application may act for a node without any limit. So a debt is at most one burst, or the work of one mutation.
            var (account, now) = (Open(caller), Now);
            var latest = Math.Max(account.FullAt, now + (((double)burst + Math.Max(burst, units)) / perSecond));
            account.FullAt = Math.Min(Math.Max(account.FullAt, now - age.TotalSeconds) + ((double)units / perSecond), latest);
        }
    }

    /// <summary>Returns the time until the caller has paid its debt; zero without a debt.</summary>
    public TimeSpan DebtOf(Actor caller)
    {
        lock (_sync)
        {
            return _accounts.TryGetValue((caller.Kind, caller.Id), out var account)
                ? TimeSpan.FromSeconds(Math.Max(0, account.FullAt - Now - ((double)burst / perSecond)))
                : TimeSpan.Zero;
        }
    }

    /// <summary>Counts a refused transaction, and returns the delay of its answer.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="parts">The number of steps and conditions.</param>
    /// <param name="bytes">The size of the request.</param>
    public TimeSpan CountRefusal(Actor caller, int parts, int bytes = 0)
    {
        var (cost, extension) = ((parts + (bytes >> 10)) * RefusedPart, bytes * RefusalExtensionPerByte);
        lock (_sync)
        {
            var (account, now) = (Open(caller), Now);
            var before = Math.Max(0, account.RefusedUntil - now) - RefusalAllowance;
            var wait = Math.Min(before + cost, Math.Min(Math.Max(0, before) + RefusalPauseMax, RefusalWaitMax) + extension);
            account.RefusedUntil = now + RefusalAllowance + wait;
            account.LastRefusalAt = Math.Clamp(account.LastRefusalAt + RefusalSpacing, now, now + RefusalPauseMax);
            return TimeSpan.FromSeconds(Math.Max(account.LastRefusalAt - now, wait));
        }
    }

    /// <summary>Waits until no other transaction of the caller runs. Call <see cref="EndTurn"/> with the result.</summary>
    public async Task<WorkAccount> TakeTurnAsync(Actor caller, CancellationToken token)
    {
        WorkAccount account;
        lock (_sync) (account = Open(caller)).Users++;
        try
        {
            await account.Turn.WaitAsync(token).ConfigureAwait(false);
            return account;
        }
        catch (OperationCanceledException)
        {
            lock (_sync) account.Users--;
            throw;
        }
    }

    /// <summary>Lets the caller's next transaction run.</summary>
    /// <param name="account">The result of <see cref="TakeTurnAsync"/>.</param>
    /// <param name="revision">The revision of the outcome; 0 when nothing was proposed.</param>
    public void EndTurn(WorkAccount account, ulong revision)
    {
        account.Revision = Math.Max(account.Revision, revision);
        account.Turn.Release();
        lock (_sync) account.Users--;
    }

    public void Dispose() => _replica?.Applied -= OnApplied;

    private void OnApplied(AppliedEntry applied) => Charge(applied.Work);

    private WorkAccount Open(Actor caller)
    {
        if (_accounts.TryGetValue((caller.Kind, caller.Id), out var account)) return account;
        if (_accounts.Count >= _cleanAt)
        {
            var now = Now;
            foreach (var (key, held) in _accounts)
            {
                if (held.Users == 0 && held.FullAt <= now && held.RefusedUntil <= now) _accounts.Remove(key);
            }

            _cleanAt = Math.Max(AccountsKept, 2 * _accounts.Count);
        }

        return _accounts[(caller.Kind, caller.Id)] = new();
    }
}

/// <summary>The account of one caller in <see cref="WorkAccounts"/>.</summary>
internal sealed class WorkAccount
{
    /// <summary>The time at which the account is full again, in seconds since the accounts were created.</summary>
    public double FullAt { get; set; } = double.NegativeInfinity;

    /// <summary>The time at which the allowance for refusals is whole again.</summary>
    public double RefusedUntil { get; set; }

    /// <summary>The earliest time for the answer to the latest refusal.</summary>
    public double LastRefusalAt { get; set; } = double.NegativeInfinity;

    /// <summary>The number of transactions that have the turn or wait for it.</summary>
    public int Users { get; set; }

    /// <summary>The revision of the caller's last transaction at this replica. Only the holder of the turn uses it.</summary>
    public ulong Revision { get; set; }

    public SemaphoreSlim Turn { get; } = new(1);
}
