using Membership.Registry.Requests;

namespace Membership.Registry.Admission;

/// <summary>Spreads the retries of rejected clients over the time that it takes to serve them.</summary>
/// <remarks>With a fixed delay, rejecting a large fleet would use all CPU time. Thread-safe.</remarks>
internal sealed class RetrySchedule(TimeSpan delayMax, TimeProvider time)
{
    public static readonly TimeSpan EnrolmentDelayMax = TimeSpan.FromMinutes(1);

    // Clients return faster than they are served now, because the replica speeds up once it is warm and has fewer requests to reject.
    private const double Overbooking = 2;

    // The debt is the number of seconds for which retries are already booked.
    private readonly Budget _booked = new(perSecond: 1, burst: 0, time, delayMax.TotalSeconds);

    /// <summary>Returns a random delay for one more client.</summary>
    /// <param name="group">The clients that compete with each other.</param>
    /// <param name="interval">The time from serving one of them to serving the next.</param>
    public TimeSpan Add(Payer group, TimeSpan interval) => _booked.Charge(group, interval.TotalSeconds / Overbooking) * (1 - (Random.Shared.NextDouble() / 2));
}
