using System.ComponentModel;
using System.Globalization;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>allocate_value</c>: gives a node or a member a free number as a unique value, or returns the number that it has. The value is the number in
/// decimal digits.
/// </summary>
/// <remarks>A holder keeps a number outside the range, because an admin may have chosen it. To give it another number, remove its value first.</remarks>
/// <param name="Scope">The node or the member.</param>
/// <param name="Name">A name that is declared as unique.</param>
/// <param name="First">The lowest number of the range.</param>
/// <param name="Last">The highest number of the range.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AllocateValue(Scope Scope, string Name, uint First, uint Last) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.AllocateValue;

    internal override MutationSubject Subject => new(Scope.Network);

    internal override ShapeFault? CheckShape()
    {
        if (Scope.Node is null) return new(Code.InvalidArgument, "node_id");
        if (Last < First) return new(Code.InvalidArgument, "last");
        return ShapeFault.Text(Name, "name") ?? ShapeFault.Of(Scope);
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(5);
        FieldFormats.Write(ref w, Scope);
        w.Write(Name);
        w.Write(First);
        w.Write(Last);
    }

    internal static AllocateValue Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        return new(FieldFormats.ReadScope(ref r), r.ReadText(), r.ReadUInt32(), r.ReadUInt32());
    }

    internal override CapacityNeed NeedIn(Draft state) => state.Tables.Values.Rows.ContainsKey(new(Scope, Name)) ? CapacityNeed.Outcome : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ValueGate.CheckStore(c, Scope, Name, out var declaration) is var gate and not Code.Ok) return gate;
        if (declaration is not { Unique: true }) return Code.ValueNotUnique;
        if (c.State.Tables.Machines.Plan is { } plan && plan.ValueName == Name && Scope.Network is { } network) return AllocateAddress(c, plan, network);
        if (c.State.Tables.Values.Rows.TryGetValue(new(Scope, Name), out var row)) return AnswerHeld(c, row);

        var pool = new PoolKey(Scope.Network ?? NetworkId.Backbone, Name);
        var history = c.State.Tables.Values.Pools.GetValueOrDefault(pool);
        var start = Numbers.StartAfter(history, First, Last);
        var free = Numbers.FindFree(Numbers.CounterOf(c.State.Tables.Values, pool), First, Last, start, history?.Released ?? []);
        if (free is not { } number) return Code.RangeFull;
        if (new SetValue(Scope, Name, number.ToString(NumberFormatInfo.InvariantInfo)).ApplyFor(c, Kind) is var stored and not Code.Ok) return stored;

        c.State.PutPool(pool, history?.AfterAllocating(number) ?? new(number, []));
        c.Results = new() { Allocated = number };
        return Code.Ok;
    }

    private static Code AnswerHeld(MutationContext c, in ValueRow row)
    {
        if (ValueContent.ReadNumber(row.Bytes) is not { } number) return Code.ValueInvalid;
        c.Results = new() { Allocated = number, Existed = true };
        return Code.Ok;
    }

    private Code AllocateAddress(MutationContext c, AddressPlan plan, NetworkId network)
    {
        var node = Scope.Node!.Value;
        var existed = Addresses.NumberOf(c.State.Tables, plan, network, node) is not null;
        if (Activation.GiveAddress(c, network, node, First, Last) is var code and not Code.Ok) return code;
        c.Results = new() { Allocated = Addresses.NumberOf(c.State.Tables, plan, network, node)!.Value, Existed = existed };
        return Code.Ok;
    }
}
