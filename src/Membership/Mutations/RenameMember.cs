using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>rename_member</c>: sets the name of a member. Its machine's host name never replaces it.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Name">A DNS label in lower case that is not all digits.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenameMember(NetworkId Network, NodeId Target, string Name, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RenameMember;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => ShapeFault.Text(Name, "name") ?? TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Target);
        w.Write(Name);
        w.Write(Node);
    }

    internal static RenameMember Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadText(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (!MemberNames.IsValid(Name)) return Code.MemberNameInvalid;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;
        if (member.AwaitsApproval) return Code.ApprovalPending;
        if (c.State.Tables.Machines.ByName.TryGetValue(new(Name, Network), out var holder)) return holder == Target ? Code.Ok : Code.MemberNameTaken;

        c.State.PutName(new(Target, Network), Name);
        c.Emit(new MemberRenamed(Network, Target, Name));
        return Code.Ok;
    }
}
