using System.Net;
using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Stores the range of the machines' addresses.</summary>
/// <remarks>Source: reference/commands/set_address_range.md.</remarks>
internal static class RangeChange
{
    // In a larger registry, each machine gets its first address when it next calls a host.
    private const int MembersNumberedAtOnceMax = 10_000;

    /// <summary>Stores a range, and changes no existing number.</summary>
    public static void Store(MutationContext c, IPNetwork? range, string valueName)
    {
        var former = c.State.Tables.Machines.Settings;
        var settings = new MachineSettings(valueName, range, IsChosen: true, former?.HasSteps ?? false);
        if (settings == former) return;
        if (settings.Plan is not null) Declare(c, settings.Plan);
        c.State.PutMachineSettings(settings);
        c.Emit(new AddressRangeSet(range, valueName));
        if (settings.Plan is not { } plan || former?.Plan is not null) return;

        if (c.State.Tables.Machines.Taken.IsEmpty) NumberPresentMembers(c);
        else ContinueAfterHighest(c, plan);
    }

    // A value that was set before its name was declared must not stop the allocation. Of two equal ones in a network, the lower node keeps it.
    private static void Declare(MutationContext c, AddressPlan plan)
    {
        ref readonly var values = ref c.State.Tables.Values;
        var declared = values.DeclarationOf(plan.ValueName);
        if (declared is { Unique: true }) return;

        List<(ValueKey Key, ValueRow Row)> existing = [];
        if (values.Names.ContainsKey(new(plan.ValueName)))
        {
            foreach (var (key, row) in values.Rows)
            {
                if (key.Name == plan.ValueName) existing.Add((key, row));
            }
        }

        foreach (var (key, row) in existing) c.State.RemoveValue(key, row);
        var declaration = declared is null ? plan.DefaultDeclaration : declared with { Unique = true };
        c.State.PutDeclaration(declaration);
        c.Emit(new ValueDeclared(declaration) { Former = declared });
        foreach (var (key, row) in existing)
        {
            if (values.Unique.ContainsKey(UniqueKey.Of(key, row.Bytes))) c.Emit(new ValueRemoved(key.Scope, key.Name));
            else c.State.PutValue(key, row);
        }
    }

    // A host stores the first range just after its start, and the application may have added members by then.
    private static void NumberPresentMembers(MutationContext c)
    {
        if (c.State.Tables.Members.Count > MembersNumberedAtOnceMax) return;
        List<(ulong JoinRevision, NetworkId Network, NodeId Node)> members = [];
        foreach (var ((node, network), member) in c.State.Tables.Members)
        {
            var isActive = c.State.TryGetNetwork(network, out _) && !c.State.Tables.IsIsolated(network, node);
            if (isActive && member.Role != Role.Owner) members.Add((member.JoinRevision, network, node));
        }

        members.Sort();
        foreach (var (_, network, node) in members) Activation.GiveAddress(c, network, node);
    }

    // Gaps below it may have been released a moment ago.
    private static void ContinueAfterHighest(MutationContext c, AddressPlan plan)
    {
        var highest = 0u;
        foreach (var (number, _) in c.State.Tables.Machines.Taken.Between(1, plan.Last + 1)) highest = number;
        c.State.PutPool(Addresses.PoolOf(plan), new(highest, []));
    }
}
