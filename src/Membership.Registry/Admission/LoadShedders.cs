namespace Membership.Registry.Admission;

/// <summary>A queue for each kind of request that a starting fleet sends, so that no kind waits behind another.</summary>
/// <remarks>
/// The requests that follow a machine's enrolment have more permits, so that they keep up with the enrolments. Their retry delays are far below the
/// shortest lease. The queues measure the CPU, so they run in real time even when the replica's clock is virtual.
/// </remarks>
internal sealed class LoadShedders
{
    // A renewal holds its permit for several round trips and flushes, so a limit per CPU would shed a distant fleet while the CPUs are idle.
    private const int RenewalPermits = 1024;

    // A request with a body usually causes more work after it has returned its permit, so fewer of them may start together.
    private const int BodyPermitsMin = 384;

    // Enrolments run as the host's admin, and must leave most of its 1 000 open writes to kicks and suspensions.
    private static readonly int Cpus = Math.Min(Environment.ProcessorCount, 8);
    private static readonly TimeSpan WithinLease = TimeSpan.FromSeconds(8);

    public LoadShedders(Action<string> report)
    {
        var time = TimeProvider.System;
        SignedWithoutBody = new(RenewalPermits, WithinLease, time, () => report("signed requests without a body"));
        SignedWithBody = new(Math.Max(BodyPermitsMin, 128 * Cpus), WithinLease, time, () => report("signed requests with a body"));
        Streams = new(64 * Cpus, WithinLease, time, () => report("new peer streams"));
        Enrolments = new(32 * Cpus, RetrySchedule.EnrolmentDelayMax, time, () => report("enrolments")) { YieldsToConnections = true };
    }

    public LoadShedder Enrolments { get; }

    public LoadShedder Streams { get; }

    public LoadShedder SignedWithBody { get; }

    /// <summary>The queue of renewals, which the library cannot tell from a host's other routes.</summary>
    public LoadShedder SignedWithoutBody { get; }
}
