using Membership.Registry.Requests;

namespace Membership.Registry.Admission;

/// <summary>A token bucket for each payer. It can go into debt, because some costs are known only afterwards. The limiters of .NET take no clock.</summary>
/// <param name="perSecond">The rate at which a bucket fills.</param>
/// <param name="burst">The content of a full bucket.</param>
/// <param name="time">The clock.</param>
/// <param name="debtMax">The greatest debt, unless a single cost is greater; null for one burst.</param>
/// <remarks>Thread-safe. Full buckets are removed whenever the number of buckets has doubled.</remarks>
internal sealed class Budget(double perSecond, double burst, TimeProvider time, double? debtMax = null)
{
    private const int BucketsKept = 1_024;

    // A log entry younger than this is charged in full. Otherwise the refill during its commit would cancel out every small cost.
    private static readonly TimeSpan Prompt = TimeSpan.FromSeconds(10);

    private readonly Lock _sync = new();
    private readonly Dictionary<Payer, (double Used, long At)> _buckets = [];
    private int _cleanAt = BucketsKept;

    public double Burst => burst;

    /// <summary>The time in which a bucket gains one unit.</summary>
    public TimeSpan Interval => TimeSpan.FromSeconds(1 / perSecond);

    /// <summary>The number of buckets in memory.</summary>
    public int Count => _buckets.Count;

    /// <summary>Takes a cost and returns zero. If the bucket has too little, takes nothing and returns the time until it has enough.</summary>
    public TimeSpan Take(Payer payer, double cost = 1)
    {
        lock (_sync)
        {
            var used = UsedBy(payer) + cost;
            return used <= burst ? Store(payer, used) : TimeToPay(used);
        }
    }

    /// <summary>Charges a past cost, minus the refill since then. A replica that catches up must not charge an hour's costs at once.</summary>
    public void ChargeLate(Payer payer, double cost, TimeSpan age) => Charge(payer, age < Prompt ? cost : Math.Max(0, cost - (age.TotalSeconds * perSecond)));

    /// <summary>Takes a cost in any case, and returns the time until the debt is paid. A negative cost is a refund.</summary>
    public TimeSpan Charge(Payer payer, double cost)
    {
        lock (_sync)
        {
            var used = UsedBy(payer);
            return Store(payer, Math.Clamp(used + cost, 0, Math.Max(used, burst + Math.Max(debtMax ?? burst, cost))));
        }
    }

    private TimeSpan TimeToPay(double used) => TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, used - burst) * 1000 / perSecond));

    private double UsedBy(Payer payer) =>
        _buckets.TryGetValue(payer, out var bucket) ? Math.Max(0, bucket.Used - (time.GetElapsedTime(bucket.At).TotalSeconds * perSecond)) : 0;

    private TimeSpan Store(Payer payer, double used)
    {
        if (_buckets.Count >= _cleanAt)
        {
            foreach (var full in _buckets.Keys.Where(key => UsedBy(key) == 0)) _buckets.Remove(full);
            _cleanAt = Math.Max(BucketsKept, 2 * _buckets.Count);
        }

        _buckets[payer] = (used, time.GetTimestamp());
        return TimeToPay(used);
    }
}
