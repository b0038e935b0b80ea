using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>lift_removal</c>: lets the join keys that have admitted a key pair admit it again. Only admins may send it.</summary>
/// <param name="Network">The network from which the pair was removed.</param>
/// <param name="PublicKey">The public key of the pair.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LiftRemoval(NetworkId Network, PublicKey PublicKey) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.LiftRemoval;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Network);
        w.Write(PublicKey);
    }

    internal static LiftRemoval Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNetworkId(), r.ReadPublicKey());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (!c.State.TryGetNetwork(Network, out _)) return Code.NetworkNotFound;

        var existed = Removals.TryLift(c.State, new(Network, PublicKey));
        if (existed) c.Emit(new RemovalLifted(Network, PublicKey));
        c.Results = new() { Existed = existed };
        return Code.Ok;
    }
}
