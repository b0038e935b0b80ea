using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>kick_member</c>: removes a member from a network. An admin of the network cannot kick an admin, not even itself. The owner cannot be kicked.
/// </summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KickMember(NetworkId Network, NodeId Target, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.KickMember;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w) => TargetFields.Write(ref w, Network, Target, Node);

    internal static KickMember Read(ref FieldReader r)
    {
        var (network, target, node) = TargetFields.Read(ref r);
        return new(network, target, node);
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;

        // A kick also declines a machine that waits for approval, which can happen in any network.
        if (!network.Enterprise && !c.State.Tables.AwaitsApproval(Network, Target)) return Code.EnterpriseRequired;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;
        if (member.Role == Role.Owner) return Code.CannotKickOwner;
        if (member.Role == Role.Admin && RoleGate.ActsAsAdmin(c, Network)) return Code.CannotKickAdmin;

        c.Emit(new MemberKicked(Target, Network, member.Role) { OldTags = TagChange.OldTagsOf(c, Network, member) });
        Departure.Leave(c, Network, Target, member, InviteRevokeCause.InviterKicked);
        return Code.Ok;
    }
}
