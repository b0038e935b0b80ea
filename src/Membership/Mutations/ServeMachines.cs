using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>Stores what the hosts of the machine routes have agreed on. It never replaces a chosen range. It is not a command of the protocol.</summary>
internal sealed record ServeMachines(MachineSettings Settings) : Mutation
{
    public override MutationKind Kind => MutationKind.ServeMachines;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => new SetAddressRange(Settings.Range, Settings.ValueName).CheckShape();

    internal override void WriteFields(ref FieldWriter w) => MachineRecordFormat.Write(ref w, Settings);

    internal static ServeMachines Read(ref FieldReader r) => new(MachineRecordFormat.ReadSettings(ref r));

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;

        var former = c.State.Tables.Machines.Settings ?? new(Settings.ValueName, Range: null, IsChosen: false, HasSteps: false);
        c.State.PutMachineSettings(former with { HasSteps = Settings.HasSteps });
        if (Settings.IsChosen && !former.IsChosen) RangeChange.Store(c, Settings.Range, Settings.ValueName);
        if (Settings.HasSteps) return Code.Ok;

        foreach (var ((node, network), _) in c.State.Tables.Machines.Due.CopyRange((default, new(new(uint.MaxValue), default))))
        {
            if (c.State.TryGetNetwork(network, out _)) Activation.Finish(c, network, node);
        }

        return Code.Ok;
    }
}
