using System.Collections.Immutable;
using System.Net;
using Membership.Client;
using Membership.Replication;
using Membership.State;

namespace Membership.Web.Machines;

/// <summary>Compares one host's <see cref="MachineRouteOptions"/> with the state and with the other hosts.</summary>
/// <remarks>Source: reference/machines.md.</remarks>
internal sealed class HostOptions
{
    private const string Command = "'membership address-range set'";

    private readonly IPNetwork? _range;
    private readonly string _valueName;

    /// <exception cref="ArgumentException">The range has no usable address, or the name is invalid.</exception>
    public HostOptions(MachineRouteOptions options)
    {
        (_range, _valueName, HasSteps) = (options.AddressRange, options.AddressValue, options.AddEnrolmentSteps is not null);
        if (_range is { } range && !AddressPlan.IsUsable(range))
            throw new ArgumentException($"The address range {range} is too small: its first and its last address stay unused.");
        if (!NameRules.IsValueName(_valueName)) throw new ArgumentException($"AddressValue '{_valueName}' is not a valid name of a value.");
        OwnPlan = AddressPlan.Of(options.RangeBeforeUpgrade, _valueName);
    }

    public bool HasSteps { get; }

    /// <summary>The addresses that this host serves until the state has a range; null for none.</summary>
    public AddressPlan? OwnPlan { get; }

    /// <summary>Returns the addresses that this host serves; null for none.</summary>
    public AddressPlan? PlanIn(MembershipState state) => state.Tables.Machines.Settings is { IsChosen: true } stored ? stored.Plan : OwnPlan;

    /// <summary>Returns true when what to store depends on the other hosts.</summary>
    public bool NeedsReports(MembershipState state) => state.Tables.Machines.Settings switch
    {
        { IsChosen: true } stored => stored.HasSteps && !HasSteps,
        _ => !state.Tables.Values.Pools.IsEmpty || HasNumbers(state, []) || !state.Tables.Machines.Pending.IsEmpty,
    };

    /// <summary>Returns the settings that the state should have. Their range is not chosen while that could renumber a machine.</summary>
    /// <param name="state">A confirmed state.</param>
    /// <param name="replicas">The reports of all replicas; empty unless <see cref="NeedsReports"/>.</param>
    public MachineSettings Choose(MembershipState state, ImmutableArray<ReplicaReport> replicas)
    {
        var stored = state.Tables.Machines.Settings;
        MachineReport[] hosts = [.. replicas.Select(static replica => replica.Machines).OfType<MachineReport>()];
        var isComplete = !replicas.IsEmpty && replicas.All(static replica => replica.Digest is not null || !(replica.IsVoter || replica.IsReader));

        // A host that does not respond may be the one with steps.
        var hasSteps = HasSteps || hosts.Any(static host => host.HasSteps) || (!isComplete && stored is { HasSteps: true });
        if (stored is { IsChosen: true }) return stored with { HasSteps = hasSteps };
        if (!HasNumbers(state, hosts)) return new(_valueName, _range, IsChosen: true, hasSteps);

        var own = Describe(state);
        var isAgreed = isComplete && hosts.All(host => (host.Range, host.ValueName) == (own.Range, own.ValueName));
        var isServed = OwnPlan is null || state.Tables.Values.Names.ContainsKey(new(_valueName));
        return isAgreed && isServed ? new(_valueName, OwnPlan?.Range, IsChosen: true, hasSteps) : new(stored?.ValueName ?? _valueName, null, false, hasSteps);
    }

    public MachineReport Describe(MembershipState state) => new(AddressRanges.ToText(OwnPlan?.Range), _valueName, HasSteps, FindAdvice(state));

    private static string TextOf(IPNetwork? range, string valueName) =>
        range is null || valueName == AddressPlan.DefaultValueName ? AddressRanges.ToText(range) : $"{range} in the value {valueName}";

    // Numbers under the default name show that an option has changed since they were served.
    private bool HasNumbers(MembershipState state, MachineReport[] hosts) =>
        hosts.Select(static host => host.ValueName).Append(_valueName).Append(AddressPlan.DefaultValueName)
            .Any(name => state.Tables.Values.Names.ContainsKey(new(name)));

    private string? FindAdvice(MembershipState state)
    {
        var configured = TextOf(_range, _valueName);
        if (state.Tables.Machines.Settings is { IsChosen: true } stored)
        {
            var served = TextOf(stored.Range, stored.ValueName);
            if (served == configured) return null;
            return $"its address range is set to {configured}, but it serves the stored {served}: change the option, or run {Command}";
        }

        var own = TextOf(OwnPlan?.Range, _valueName);
        if (!HasNumbers(state, []) && own == configured) return null;
        return state.Version < StateVersions.Machines
            ? $"it serves its own address range {own}: give all hosts the same one and finish the upgrade, or then choose one with {Command}"
            : $"it serves its own address range {own}, because the hosts have not agreed on one: choose it with {Command}";
    }
}
