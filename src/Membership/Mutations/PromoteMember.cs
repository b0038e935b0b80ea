using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>promote_member</c>: turns a plain member into an admin.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PromoteMember(NetworkId Network, NodeId Target, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.PromoteMember;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w) => TargetFields.Write(ref w, Network, Target, Node);

    internal static PromoteMember Read(ref FieldReader r)
    {
        var (network, target, node) = TargetFields.Read(ref r);
        return new(network, target, node);
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;
        if (member.Role == Role.Owner) return Code.CannotChangeOwner;
        if (member.Role == Role.Admin) return Code.AlreadyAdmin;
        if (Guest.IsOutlastedBy(c, Network, Target)) return Guest.Refuse(c, Network);

        RoleChange.Promote(c, Network, Target, member);
        c.Results = new(Role: Role.Admin);
        return Code.Ok;
    }
}
