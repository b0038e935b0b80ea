using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;
using Membership.Events;
using Membership.State;

namespace Membership.Replication.Telemetry;

/// <summary>
/// Counts the outcomes and events of applied entries. All counters of membership changes are derived from these events. Entries that were committed before the
/// start are applied again, but they are not counted again.
/// </summary>
/// <remarks>
/// Source: reference/events.md. Only the applying thread may use this class, except for <see cref="CountFrom"/>. Each replica counts the entries
/// that it applies itself. A snapshot contains no events, so the changes in a received snapshot are not counted.
/// </remarks>
internal sealed class AppliedInstruments
{
    private readonly GuardedHistogram<double> _duration;
    private readonly GuardedCounter<long> _mutations;
    private readonly GuardedCounter<long> _rejections;
    private readonly GuardedCounter<long> _repetitions;
    private readonly GuardedCounter<long> _events;
    private readonly PilotCounters _pilot;
    private readonly Dictionary<Code, long> _rejected = [];
    private readonly Dictionary<string, long> _happened = new(StringComparer.Ordinal);
    private long _from = long.MaxValue;

    public AppliedInstruments(Meter meter)
    {
        _duration = meter.CreateHistogram(
            "membership.apply.duration", "s", "Time to apply one entry, publish its state and complete its proposals.", null,
            ReplicaMeter.Seconds);
        _mutations = meter.CreateCounter<long>("membership.apply.mutations", "{mutation}", "Applied mutations, including rejected ones.");
        _rejections = meter.CreateCounter<long>("membership.apply.rejections", "{mutation}", "Rejected mutations, by `membership.code`.");
        _repetitions = meter.CreateCounter<long>(
            "membership.apply.repetitions", "{mutation}", "Duplicate requests that got their stored outcome.");
        _events = meter.CreateCounter<long>("membership.events", "{event}", "Events, by `membership.event.action`.");
        _pilot = new(meter);
    }

    /// <summary>The time to apply an entry, in seconds.</summary>
    public GuardedHistogram<double> Duration => _duration;

    /// <summary>Counts only entries after this index. Until this method is called, no entries are counted.</summary>
    public void CountFrom(long index) => Volatile.Write(ref _from, index);

    /// <summary>Counts an applied entry.</summary>
    public void OnApplied(long index, AppliedEntry applied)
    {
        if (index <= Volatile.Read(ref _from)) return;
        if (_mutations.Enabled && applied.Outcomes.Length > 0) _mutations.Add(applied.Outcomes.Length);
        if (_rejections.Enabled || _repetitions.Enabled) CountOutcomes(applied.Outcomes);
        if (applied.Events.IsEmpty) return;
        if (_events.Enabled) CountEvents(applied.Events);
        if (_pilot.Enabled) _pilot.Count(applied.Events);
    }

    private void CountOutcomes(ImmutableArray<Outcome> outcomes)
    {
        var repeated = 0L;
        foreach (ref readonly var outcome in outcomes.AsSpan())
        {
            if (outcome.Repeated) repeated++;
            else if (!outcome.IsOk) CollectionsMarshal.GetValueRefOrAddDefault(_rejected, outcome.Code, out _)++;
        }

        if (repeated > 0) _repetitions.Add(repeated);
        foreach (var (code, count) in _rejected) _rejections.Add(count, new KeyValuePair<string, object?>(MembershipTelemetry.CodeTag, code.ToName()));
        _rejected.Clear();
    }

    private void CountEvents(ImmutableArray<AppliedEvent> events)
    {
        foreach (var applied in events) CollectionsMarshal.GetValueRefOrAddDefault(_happened, applied.Event.Action, out _)++;
        foreach (var (action, count) in _happened) _events.Add(count, new KeyValuePair<string, object?>("membership.event.action", action));
        _happened.Clear();
    }
}

/// <summary>The counters that the Pilot registry also has. In Prometheus they have the same names as the counters of that registry.</summary>
/// <remarks>Source: reference/metrics.md. A Prometheus exporter turns the first name into <c>pilot_invites_sent_total</c>.</remarks>
internal sealed class PilotCounters(Meter meter)
{
    private readonly GuardedCounter<long> _sent = meter.CreateCounter<long>("pilot.invites.sent", "{invite}", "Invites sent.");
    private readonly GuardedCounter<long> _accepted = meter.CreateCounter<long>("pilot.invites.accepted", "{invite}", "Invites accepted.");
    private readonly GuardedCounter<long> _rejected = meter.CreateCounter<long>("pilot.invites.rejected", "{invite}", "Invites declined by the invited node.");
    private readonly GuardedCounter<long> _roles = meter.CreateCounter<long>(
        "pilot.rbac.operations", "{operation}", "Commands that changed a role, by `op`: `kick`, `promote`, `demote`, `transfer_ownership`.");

    private readonly GuardedCounter<long> _preAssigned = meter.CreateCounter<long>(
        "pilot.rbac.pre_assignments", "{operation}", "Roles granted through pre-assignment.");

    private readonly GuardedCounter<long> _policies = meter.CreateCounter<long>("pilot.policy.changes", "{change}", "Network policy changes.");

    /// <summary>True while a listener collects at least one of the counters.</summary>
    public bool Enabled => _sent.Enabled || _accepted.Enabled || _rejected.Enabled || _roles.Enabled || _preAssigned.Enabled || _policies.Enabled;

    /// <summary>Counts the events of an entry.</summary>
    public void Count(ImmutableArray<AppliedEvent> events)
    {
        var counts = new Counts();
        foreach (var applied in events) counts.Add(applied.Event);
        Report(_sent, counts.Sent);
        Report(_accepted, counts.Accepted);
        Report(_rejected, counts.Rejected);
        Report(_preAssigned, counts.PreAssigned);
        Report(_policies, counts.Policies);
        ReportRole("kick", counts.Kicked);
        ReportRole("promote", counts.Promoted);
        ReportRole("demote", counts.Demoted);
        ReportRole("transfer_ownership", counts.Transferred);
    }

    private static void Report(GuardedCounter<long> counter, long count)
    {
        if (count > 0) counter.Add(count);
    }

    private void ReportRole(string operation, long count)
    {
        if (count > 0) _roles.Add(count, new KeyValuePair<string, object?>("op", operation));
    }

    private struct Counts
    {
        public long Sent;
        public long Accepted;
        public long Rejected;
        public long Kicked;
        public long Promoted;
        public long Demoted;
        public long Transferred;
        public long PreAssigned;
        public long Policies;

        public void Add(Event happened)
        {
            switch (happened)
            {
                case InviteCreated: Sent++; break;
                case InviteResponded { Accepted: true }: Accepted++; break;
                case InviteResponded: Rejected++; break;
                case MemberKicked: Kicked++; break;
                case MemberPromoted { Cause: null }: Promoted++; break;
                case MemberDemoted { Cause: null }: Demoted++; break;
                case OwnershipTransferred: Transferred++; break;
                case NetworkPolicyChanged: Policies++; break;
                // A node joins as an admin only because of a pre-assigned role. No event shows that a plain member has a pre-assigned role.
                case MemberPromoted or MemberDemoted or NetworkJoined { Role: Role.Admin }: PreAssigned++; break;
            }
        }
    }
}
