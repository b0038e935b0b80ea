using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>Precedes a host's enrolment steps in their transaction, and succeeds once for each membership. It is not a command of the protocol.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="KeyId">The join key for which the host has made its steps.</param>
internal sealed record FinishEnrolment(NetworkId Network, NodeId Target, uint KeyId) : Mutation
{
    public override MutationKind Kind => MutationKind.FinishEnrolment;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, node: null);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        w.Write(Target);
        w.Write(KeyId);
    }

    internal static FinishEnrolment Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadUInt32());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (Access.Find(c.State.Tables, Scope.Of(Network, Target)) is var found and not Code.Ok) return found;
        if (c.State.Tables.IsSuspended(Network, Target)) return Code.Suspended;
        if (c.State.Tables.Machines.Pending.GetValueOrDefault(new(Target, Network))?.Key.KeyId != KeyId) return Code.AlreadyMember;

        Activation.Finish(c, Network, Target);
        return Code.Ok;
    }
}
