using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_member_expiry</c>: sets, moves or removes the expiry of a membership. An admin of the network can do so only for plain members.</summary>
/// <remarks>A guest, whose membership has an expiry that another caller has set, cannot extend any expiry beyond it, including its own.</remarks>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Expiry">The expiry, within the next ten years.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetMemberExpiry(NetworkId Network, NodeId Target, Expiry Expiry, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetMemberExpiry;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(5);
        w.Write(Network);
        w.Write(Target);
        FieldFormats.Write(ref w, Expiry);
        w.Write(Node);
    }

    internal static SetMemberExpiry Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        return new(r.ReadNetworkId(), r.ReadNodeId(), FieldFormats.ReadExpiry(ref r), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (!Expiry.TryGetTimeLeft(c.Now, c.Limits, out var left)) return Code.ExpiryInvalid;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;
        if (member.Role >= Role.Admin && RoleGate.ActsAsAdmin(c, Network)) return Code.RoleRequired;

        var (end, ends) = (c.State.EndIn(left), c.State.Tables.Ends);
        var old = ends.OwnEndOf(Network, Target);
        if (end > old && end > Guest.EndOfActor(c, Network)) return Guest.Refuse(c, Network);

        c.Results = new() { ExpiresAt = c.State.DateOf(end) };
        var isByMember = ends.AreDates && c.Actor.Is(Target) && ends.ImposedEndOf(Network, Target) == ExpiryTables.Never;
        Set(c, Network, Target, new(end, isByMember), c.ActorAsSetter);
        KeptExpiries.Forget(c.State, Network, Target);
        return Code.Ok;
    }

    /// <summary>Sets, moves or removes the expiry of a member.</summary>
    internal static void Set(MutationContext c, NetworkId network, NodeId id, StoredMemberExpiry end, Setter setter)
    {
        var old = c.State.Tables.Ends.OwnEndOf(network, id);
        c.State.PutMemberEnd(network, id, end);
        var member = c.State.GetMember(network, id);
        if (end.Time != old)
        {
            c.State.ChangeMember(network, id, member with { ExpirySetter = setter });
            c.Emit(new MemberExpirySet(network, id, c.State.DateOf(end.Time)));
        }
        else if (member.ExpirySetter != setter)
        {
            c.State.PutMember(network, id, member with { ExpirySetter = setter });
        }

        if (c.StateVersion == 11) Version11Expiry.RevokeTokens(c, network, id);
    }
}
