using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>invite_to_network</c>: invites a node to a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Inviter">The node in whose name the invite is sent.</param>
/// <param name="Target">The invited node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InviteToNetwork(NetworkId Network, NodeId Inviter, NodeId Target) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.InviteToNetwork;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() =>
        ShapeFault.Node(Inviter, "inviter_id") ?? ShapeFault.Node(Target, "target_node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        w.Write(Inviter);
        w.Write(Target);
    }

    internal static InviteToNetwork Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (Inviter == Target) return Code.SelfInvite;
        var byToken = c.Actor.IsAdmin || (c.Actor.Kind == ActorKind.NetworkAdmin && c.Actor.Network == Network);
        if (!byToken && !c.Actor.Is(Inviter)) return Code.NotAuthorized;
        if (!c.State.IsRegistered(Inviter)) return Code.NodeNotFound;
        if (!c.State.TryGetNetwork(Network, out var network)) return Code.NetworkNotFound;
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (!network.JoinRule.HasInvites()) return Code.NotInviteNetwork;
        if (!byToken && CheckInviter(c) is var inviter and not Code.Ok) return inviter;
        if (c.State.Tables.IsSuspended(Network, Inviter)) return Code.Suspended;

        // The invites of a guest must end with it, so its token invites only in its name.
        var isOfGuest = byToken && Guest.EndOfActor(c, Network) != ExpiryTables.Never;
        if (isOfGuest && Inviter != Guest.SponsorOfActor(c)) return Guest.Refuse(c, Network);
        if (!c.State.IsRegistered(Target)) return Code.NodeNotFound;
        if (c.State.IsMember(Network, Target)) return Code.AlreadyMember;
        var isHeld = c.State.TryGetHeldInvite(Target, Network, out var held);
        var isLive = isHeld && c.State.IsLive(held);

        // The invite of a suspended inviter pauses, so the new one replaces it.
        if (isLive && !c.State.Tables.IsSuspended(Network, held.Inviter))
        {
            c.Results = new() { Existed = true };
            return Code.Ok;
        }

        if (!isLive && c.State.CountLiveInbox(Target) >= c.Limits.InboxMax) return Code.InboxFull;
        if (IsAtLimit(c)) return Code.TooManyInvites;

        if (isHeld)
        {
            c.State.RemoveInvite(Target, Network, held);
            c.Emit(isLive ? new InviteRevoked(Network, Target, InviteRevokeCause.Revoked) : new InviteExpired(Network, Target));
        }

        var isByInviter = isOfGuest || (!byToken && c.StateVersion >= StateVersions.ImposedEnds);
        c.State.AddInvite(Target, Network, new(Inviter, c.Now, c.Revision) { IsByInviter = isByInviter });
        c.Emit(new InviteCreated(Network, Inviter, Target));
        return Code.Ok;
    }

    // A token can name any inviter, so the invites of one network must not count in another one.
    private bool IsAtLimit(MutationContext c)
    {
        if (c.StateVersion <= 10) return Version10Invites.IsAtLimit(c.State, Inviter);
        var (sent, all) = (Ranges.SentBy(Inviter, Network), Ranges.Members(Network));
        return c.State.Tables.InvitesSent.CountBetween(sent.From, sent.To) >= c.Limits.InvitesByInviterMax
            || !RecordShares.HasRoomInNetwork(c, c.State.Tables.InvitesByNetwork.CountBetween(all.From, all.To), RecordBytes.Invite);
    }

    private Code CheckInviter(MutationContext c)
    {
        if (!c.State.TryGetMember(Network, Inviter, out var member)) return Code.ActorNotAMember;
        if (member.Role < Role.Admin) return Code.RoleRequired;
        c.ActorRole = member.Role.ToText();
        return Code.Ok;
    }
}
