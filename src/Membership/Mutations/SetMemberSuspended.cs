using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>set_member_suspended</c>: suspends or resumes a member. A suspended member keeps its role, its tags and its values, but has no peers and no rights.
/// </summary>
/// <remarks>Resuming a member that waits for approval approves it. Suspending it turns the wait into an ordinary suspension.</remarks>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Suspended">True to suspend the member, and false to resume it.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetMemberSuspended(NetworkId Network, NodeId Target, bool Suspended, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetMemberSuspended;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Target);
        w.Write(Suspended);
        w.Write(Node);
    }

    internal static SetMemberSuspended Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadBoolean(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    // The checks are those of a kick. But a member can be resumed after its network has lost the enterprise flag, and after it has become the owner.
    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (Suspended && !network.Enterprise) return Code.EnterpriseRequired;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;
        if (Suspended && member.Role == Role.Owner) return Code.CannotKickOwner;
        if (member.Role >= Role.Admin && RoleGate.ActsAsAdmin(c, Network)) return Code.CannotKickAdmin;

        Suspension.Set(c, Network, Target, Suspended);
        if (member.AwaitsApproval && c.StateVersion >= StateVersions.GuestApprovals) PassOnExpiry(c);
        return Code.Ok;
    }

    // Both decisions pass it on. Otherwise a guest could suspend the waiting member, and then resume it like any other.
    private void PassOnExpiry(MutationContext c)
    {
        if (Guest.EndOfActor(c, Network) >= Guest.EndOf(c, Network, Target)) return;
        Admission.Limit(c, Network, Target, Guest.SponsorOfActor(c), ExpiryTables.Never);
    }
}
