using Membership.State;

namespace Membership.Replication;

/// <summary>Lets the machine routes of this process tell other replicas how they are configured. They are mapped before the replica exists.</summary>
internal sealed class MachineHost
{
    /// <summary>Describes the routes for a state; null while there are none.</summary>
    public Func<MembershipState, MachineReport>? Describe { get; set; }
}

/// <summary>The options of one host's machine routes.</summary>
/// <param name="Range">The range that it serves until the state has one, or <c>none</c>.</param>
/// <param name="ValueName">The member value of that range.</param>
/// <param name="HasSteps">True when it has enrolment steps.</param>
/// <param name="Advice">How its options differ from the state, and what to do; null if they don't.</param>
internal sealed record MachineReport(string Range, string ValueName, bool HasSteps, string? Advice);
