using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_member</c>: makes a node a member with the given role, under any join rule. Only admins may send it.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The node.</param>
/// <param name="Role">The role. A former owner becomes an admin.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetMember(NetworkId Network, NodeId Target, Role Role) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetMember;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, node: null);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        w.Write(Target);
        w.Write((byte)Role);
    }

    internal static SetMember Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), r.ReadNodeId(), (Role)r.ReadByte());
    }

    internal override CapacityNeed NeedIn(Draft state) => state.IsMember(Network, Target) ? CapacityNeed.Reserve : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (Role is not (Role.Member or Role.Admin or Role.Owner)) return Code.InvalidRole;
        if (!c.State.TryGetNetwork(Network, out var network)) return Code.NetworkNotFound;
        if (!c.State.TryGetNode(Target, out var node)) return Code.NodeNotFound;
        var isMember = c.State.TryGetMember(Network, Target, out var member);
        if (member.Role == Role.Owner && Role != Role.Owner) return Code.CannotChangeOwner;
        if (Role == Role.Owner && member.Role != Role.Owner && c.State.Tables.IsOrWillBeSuspended(Network, Target, node.PublicKey)) return Code.Suspended;
        if (!isMember && Admission.CheckRoom(c, network, Target) is var room and not Code.Ok) return room;

        if (!isMember)
        {
            Admission.Admit(c, network, Target, node, Role.Member);
            KeptExpiries.Forget(c.State, NetworkId.Backbone, Target);
            member = c.State.GetMember(Network, Target);
        }

        c.Results = new() { Role = member.Role == Role.Owner ? Role.Owner : Role, Existed = isMember };
        if (member.Role == c.Results.Role) return Code.Ok;
        if (Role == Role.Owner) RoleChange.Transfer(c, Network, Target, member);
        else if (Role == Role.Admin) RoleChange.Promote(c, Network, Target, member);
        else RoleChange.Demote(c, Network, Target, member);
        return Code.Ok;
    }
}
