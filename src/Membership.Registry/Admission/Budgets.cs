using System.Collections.Immutable;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Admission;

/// <summary>The budgets of remote callers, as the options of the endpoint define them. All entry points of a replica use one instance.</summary>
/// <remarks>Every replica charges the work of the entries that it applies, so a caller gains nothing from using several replicas. Thread-safe.</remarks>
internal sealed class Budgets : IDisposable
{
    private const int EnrolmentsPerChange = 4;
    private const int RefusalsPerSecond = 100;
    private const int RefusalsBurst = 1_000;

    private readonly MembershipReplica? _replica;

    public Budgets(WireOptions options, TimeProvider time, MembershipReplica? replica = null, LimitReached? report = null)
    {
        var (perSecond, burst) = options.GetWorkLimits();
        Changes = new(options.NodeMutationsPerSecond, options.NodeMutationsBurst, time);
        Renewals = new(options.NodeMutationsPerSecond, options.NodeMutationsBurst, time);
        Enrolments = new(options.NodeMutationsPerSecond, (double)EnrolmentsPerChange * options.NodeMutationsBurst, time);
        Work = new(perSecond, burst, time);

        // The burst of trail records scales with the work burst, so that it does not cancel out a host's higher setting.
        var records = (replica?.Limits ?? Limits.Production).AuditRecordsMax / (Share.Parts + 1.0);
        Trail = new(Math.Max(perSecond, options.NodeMutationsPerSecond), records * Math.Max(1, (double)burst / WireOptions.UsualWorkBurst), time);
        Refusals = new(RefusalsPerSecond, RefusalsBurst, time);
        Streams = new(options.ConnectionsMax);
        Tokens = new(options, time, report);
        _replica = replica;
        replica?.Applied += OnApplied;
    }

    public Budget Changes { get; }

    /// <summary>Renewals have their own budget, so that a busy node does not expire.</summary>
    public Budget Renewals { get; }

    /// <summary>The enrolments of an address. The burst is larger than a node's, because a whole fleet can start behind one address.</summary>
    public Budget Enrolments { get; }

    public Budget Work { get; }

    /// <summary>The records that a caller adds to the audit trail and to the value trail. They displace those of other callers.</summary>
    public Budget Trail { get; }

    public Budget Refusals { get; }

    public Shares<Payer> Streams { get; }

    public TokenChecks Tokens { get; }

    /// <summary>Charges the work of an entry or of a dry run.</summary>
    public void Charge(ImmutableArray<CallerWork> done, bool isDryRun = false)
    {
        var now = _replica?.ClockMs;
        foreach (var work in done)
        {
            var payer = Payer.Of(work.Actor);
            var age = TimeSpan.FromMilliseconds(now - work.Time ?? 0);
            if (work.Units > 0) Work.ChargeLate(payer, work.Units, age);
            if (!isDryRun) Trail.ChargeLate(payer, work.TrailRecords, age);
        }
    }

    public void Dispose() => _replica?.Applied -= OnApplied;

    private void OnApplied(AppliedEntry applied) => Charge(applied.Work);
}
