using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>set_network_admin_token</c>: sets or removes the admin token of a network. The version of the token is the revision of this mutation, so a replaced token
/// never becomes valid again.
/// </summary>
/// <param name="Network">The network.</param>
/// <param name="Token">The verifier of the token; null removes it.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetNetworkAdminToken(NetworkId Network, TokenVerifier? Token, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetNetworkAdminToken;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        FieldFormats.Write(ref w, Token);
        w.Write(Node);
    }

    internal static SetNetworkAdminToken Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), FieldFormats.ReadOptionalVerifier(ref r), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => Token is null ? CapacityNeed.Removal : CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;

        if (Token is not null && Guest.EndOfActor(c, Network) != ExpiryTables.Never) return Guest.Refuse(c, Network);
        if (Token is null && network.AdminToken is null) return Code.Ok;
        c.State.ChangeNetwork(network with { AdminToken = Token is { } token ? MemberTokens.New(c, network, token) : null });
        c.Emit(new NetworkAdminTokenChanged(Network));
        return Code.Ok;
    }
}
