using System.ComponentModel;
using System.Net;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>set_address_range</c>: sets the range of the machines' IP addresses. Each member keeps its offset if that fits, and otherwise gets another.
/// </summary>
/// <param name="Range">The range; null for no addresses.</param>
/// <param name="ValueName">The member value that holds the offsets; null for the present one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetAddressRange(IPNetwork? Range, string? ValueName = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetAddressRange;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape()
    {
        if (Range is { } range && !AddressPlan.IsUsable(range)) return new(Code.InvalidArgument, "range");
        return ValueName is null || NameRules.IsValueName(ValueName) ? null : new(Code.InvalidArgument, "value_name");
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        MachineRecordFormat.Write(ref w, Range);
        w.Write(ValueName);
    }

    internal static SetAddressRange Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(MachineRecordFormat.ReadRange(ref r), r.ReadOptionalText());
    }

    // A first range, or another value name, adds a declaration and may number every member.
    internal override CapacityNeed NeedIn(Draft state) =>
        state.Tables.Machines.Plan is { } plan && plan.ValueName == (ValueName ?? plan.ValueName) ? CapacityNeed.Reserve : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        var former = c.State.Tables.Machines.Plan;
        var valueName = ValueName ?? c.State.Tables.Machines.Settings?.ValueName ?? AddressPlan.DefaultValueName;
        if (former is not null && former.ValueName != valueName && !c.State.Tables.Machines.Holders.IsEmpty) return Code.ValueNameInUse;

        var keepsBase = Range is { } range && range.BaseAddress.Equals(former?.Range.BaseAddress);
        int? addressed = keepsBase || former is null ? null : CountAddressed(c.State.Tables, former);

        var saved = c.State.Save();
        RangeChange.Store(c, Range, valueName);
        if (Renumber(c) is not { } renumbered)
        {
            c.State.RollBack(saved);
            return Code.RangeFull;
        }

        c.State.Release(saved);
        c.Results = new() { Moved = (uint)(addressed ?? renumbered) };
        return Code.Ok;
    }

    private static int CountAddressed(in Tables t, AddressPlan plan)
    {
        var (from, to) = NumberKey.RangeOf(1, plan.Last);
        var count = 0;
        foreach (var (holder, _) in t.Machines.Holders.Between(from, to))
        {
            if (Addresses.IsLive(t, holder)) count++;
        }

        return count;
    }

    // Gives new numbers to the members beyond the range, and returns how many are live. Null means that they don't all fit.
    private static int? Renumber(MutationContext c)
    {
        if (c.State.Tables.Machines.Plan is not { } plan) return 0;
        var count = 0;
        foreach (var ((_, node, network), _) in c.State.Tables.Machines.Holders.CopyRange(NumberKey.RangeOf(plan.Last + 1, uint.MaxValue)))
        {
            if (!c.State.TryGetNetwork(network, out _)) continue;
            if (Activation.GiveAddress(c, network, node) != Code.Ok) return null;
            if (c.State.Tables.HasMember(network, node)) count++;
        }

        return count;
    }
}
