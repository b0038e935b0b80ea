using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>set_join_rule</c>: changes how nodes join. A token in the request replaces the join token. The network loses the invites and join requests
/// that the new rule does not permit.
/// </summary>
/// <param name="Network">The network.</param>
/// <param name="JoinRule">
/// The rule; 0 for an unknown text. The parser accepts an unknown text, so that the state machine makes all checks in the specified order.
/// </param>
/// <param name="Token">The verifier of the token; used with the rule <see cref="JoinRule.Token"/>. A replica rejects it for any other rule.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetJoinRule(NetworkId Network, JoinRule JoinRule, TokenVerifier? Token = null, NodeId? Node = null)
    : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetJoinRule;

    internal override MutationSubject Subject => new(Network);

    internal override uint FieldsSinceVersion => JoinRule == JoinRule.Approval ? StateVersions.Lifetimes : 0;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write((byte)JoinRule);
        FieldFormats.Write(ref w, Token);
        w.Write(Node);
    }

    internal static SetJoinRule Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), (JoinRule)r.ReadByte(), FieldFormats.ReadOptionalVerifier(ref r), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        var hasToken = Token is not null || network.JoinRule == JoinRule.Token;
        if (JoinRules.Check(c, JoinRule, hasToken, network.Enterprise) is var rule and not Code.Ok) return rule;
        var opens = JoinRule == JoinRule.Open ? network.JoinRule != JoinRule.Open : JoinRule == JoinRule.Token && Token is not null;
        if (opens && Guest.EndOf(c, Network, Guest.SponsorOfActor(c)) != ExpiryTables.Never) return Guest.Refuse(c, Network);

        var joinToken = JoinRule != JoinRule.Token ? null
            : Token is { } given ? MemberTokens.New(c, network, given)
            : network.JoinToken;
        var tokenChanged = joinToken?.Version != network.JoinToken?.Version;
        if (network.JoinRule == JoinRule && !tokenChanged) return Code.Ok;

        c.State.ChangeNetwork(network with { JoinRule = JoinRule, JoinToken = joinToken, OpenedRevision = JoinRule == JoinRule.Open ? c.Revision : 0 });
        c.Emit(new NetworkJoinRuleChanged(Network, network.JoinRule, JoinRule, tokenChanged));
        if (JoinRule != JoinRule.Approval) JoinRequestRemoval.InNetwork(c, Network, JoinRequestCause.JoinRuleChanged);
        if (!JoinRule.HasInvites()) InviteRemoval.InNetwork(c, Network, InviteRevokeCause.JoinRuleChanged);
        return Code.Ok;
    }
}
