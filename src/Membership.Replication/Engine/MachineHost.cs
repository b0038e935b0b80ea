using System.Collections.Immutable;
using Membership.State;

namespace Membership.Replication;

/// <summary>Lets the machine routes of this process tell other replicas how they are configured. They are mapped before the replica exists.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MachineHost
{
    private ImmutableList<Func<MembershipState, MachineReport>> _routes = [];

    public bool HasRoutes => !_routes.IsEmpty;

    public void Add(Func<MembershipState, MachineReport> describe) => ImmutableInterlocked.Update(ref _routes, routes => routes.Add(describe));

    public void Remove(Func<MembershipState, MachineReport> describe) => ImmutableInterlocked.Update(ref _routes, routes => routes.Remove(describe));

    /// <summary>Returns null without routes. If they are mapped twice with different ranges, the result agrees with no other host.</summary>
    public MachineReport? Describe(MembershipState state)
    {
        MachineReport[] reports = [.. _routes.Select(describe => describe(state))];
        return reports is [] ? null : new(
            string.Join(" and ", reports.Select(static one => one.Range).Distinct()),
            string.Join(" and ", reports.Select(static one => one.ValueName).Distinct()),
            reports.Any(static one => one.HasSteps),
            reports.Select(static one => one.Advice).OfType<string>().FirstOrDefault());
    }
}

/// <summary>The options of one host's machine routes.</summary>
/// <param name="Range">The range that it serves until the state has one, or <c>none</c>.</param>
/// <param name="ValueName">The member value of that range.</param>
/// <param name="HasSteps">True when it has enrolment steps.</param>
/// <param name="Advice">How its options differ from the state, and what to do; null if they don't.</param>
internal sealed record MachineReport(string Range, string ValueName, bool HasSteps, string? Advice);
