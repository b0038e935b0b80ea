using System.Globalization;
using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Gives a member its name and its address when it becomes active, however it was admitted.</summary>
/// <remarks>Source: reference/machines.md.</remarks>
internal static class Activation
{
    /// <summary>Remembers the key that admits a member, if an approver or a host's enrolment steps will need it.</summary>
    public static void NoteKey(MutationContext c, JoinKeyName name, NodeId node)
    {
        if (c.StateVersion < StateVersions.Machines || !c.State.TryGetJoinKey(name, out var key)) return;
        if (key.RequiresApproval || c.State.Tables.Machines.Settings is { HasSteps: true })
            c.State.PutPending(new(node, name.Network), new(new(name.Id, key.Label)));
    }

    /// <summary>Call this whenever a membership may have become active.</summary>
    public static void Run(MutationContext c, NetworkId network, NodeId node)
    {
        ref readonly var machines = ref c.State.Tables.Machines;
        if (machines is { Settings: null, Claims.IsEmpty: true, Pending.IsEmpty: true } || !IsActive(c, network, node)) return;
        if (machines.Pending.TryGetValue(new(node, network), out var pending))
        {
            var isDue = machines.Settings?.HasSteps ?? pending.IsFromUpgrade;
            c.State.PutPending(new(node, network), isDue ? pending with { IsDue = true } : null);
            if (machines.AwaitsSteps(network, node)) return;
        }

        GiveName(c, network, node);
        GiveAddress(c, network, node);
    }

    /// <summary>Ends the wait for the enrolment steps.</summary>
    public static void Finish(MutationContext c, NetworkId network, NodeId node)
    {
        c.State.PutPending(new(node, network), pending: null);
        c.Emit(new EnrolmentFinished(network, node));
        Run(c, network, node);
    }

    /// <summary>Stores the host name of a machine. Only its first one names its present memberships.</summary>
    public static void Claim(MutationContext c, NodeId node, string hostName)
    {
        var former = c.State.Tables.Machines.Claims.GetValueOrDefault(node);
        if (former == hostName) return;
        c.State.PutClaim(node, hostName);
        if (former is not null) return;
        foreach (var network in Departure.NetworksOf(c, node))
        {
            if (IsActive(c, network, node) && !c.State.Tables.Machines.AwaitsSteps(network, node)) GiveName(c, network, node);
        }
    }

    /// <summary>Gives a member an address of the stored range, unless it has one.</summary>
    /// <returns><see cref="Code.Ok"/>, or the reason why it stays without one.</returns>
    public static Code GiveAddress(MutationContext c, NetworkId network, NodeId node, uint first = 1, uint last = uint.MaxValue)
    {
        ref readonly var t = ref c.State.Tables;
        if (t.Machines.Plan is not { } plan || Addresses.NumberOf(t, plan, network, node) is not null) return Code.Ok;
        if (Addresses.Choose(t, plan, network, node, first, last) is not { } number) return Code.RangeFull;

        var isKnown = t.Machines.Holders.CountBetween(new(number, node, default), new(number, new(node.Number + 1), default)) > 0;
        var value = new ValueWrite(Scope.Of(network, node), plan.ValueName, number.ToString(NumberFormatInfo.InvariantInfo));
        if (value.Store(c, t.Values.DeclarationOf(plan.ValueName), writer: 0, "allocate_value") is var code and not Code.Ok) return code;
        if (isKnown) return Code.Ok;

        var pool = Addresses.PoolOf(plan);
        c.State.PutPool(pool, t.Values.Pools.GetValueOrDefault(pool)?.AfterAllocating(number) ?? new(number, []));
        return Code.Ok;
    }

    private static bool IsActive(MutationContext c, NetworkId network, NodeId node) =>
        c.State.TryGetNetwork(network, out _) && !c.State.Tables.IsSuspended(network, node);

    // The suffix is the node id, so a thousand machines with one host name need no search, and none gets the suffix of a departed one.
    private static void GiveName(MutationContext c, NetworkId network, NodeId node)
    {
        ref readonly var machines = ref c.State.Tables.Machines;
        if (!machines.Claims.TryGetValue(node, out var hostName) || machines.Names.ContainsKey(new(node, network))) return;
        var wanted = MemberNames.Derive(hostName);
        var name = wanted;
        for (var attempt = 1; machines.ByName.ContainsKey(new(name, network)); attempt++)
            name = MemberNames.WithSuffix(wanted, attempt == 1 ? $"{node.Number}" : $"{node.Number}-{attempt}");

        c.State.PutName(new(node, network), name);
        c.Emit(new MemberRenamed(network, node, name));
    }
}
