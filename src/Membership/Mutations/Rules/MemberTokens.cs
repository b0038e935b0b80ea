using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Handles the tokens that a member has set, and the join keys that its admin token has created. The member knows these secrets.</summary>
/// <remarks>Source: reference/admission.md, token revocation.</remarks>
internal static class MemberTokens
{
    /// <summary>Returns a token that the actor sets now. A network's admin token acts for the node that has set it.</summary>
    public static VersionedVerifier New(MutationContext c, Network network, TokenVerifier token)
    {
        if (c.StateVersion < StateVersions.ImposedEnds) return new(c.Revision, token);
        var setter = c.Actor.Kind == ActorKind.NetworkAdmin ? network.AdminToken!.Value.Setter : c.Actor.Node;
        return new(c.Revision, token) { Setter = setter };
    }

    /// <summary>Revokes the tokens that a member has set, and the join keys that they have created.</summary>
    public static void Revoke(MutationContext c, NetworkId id, NodeId node)
    {
        if (!c.State.TryGetNetwork(id, out var network)) return;
        foreach (var (name, key) in c.State.Tables.Joins.Keys.CopyRange(JoinKeyName.RangeOf(id)))
        {
            if (key.TokenSetter == node) JoinKeyRemoval.Remove(c, name, key, JoinKeyCause.Revoked);
        }

        if (network.AdminToken?.Setter == node)
        {
            network = network with { AdminToken = null };
            c.State.ChangeNetwork(network);
            c.Emit(new NetworkAdminTokenChanged(id));
        }

        if (network.JoinToken is not { } token || token.Setter != node) return;

        // The rule needs a token (I7), so the network gets a hash that no text has.
        c.State.ChangeNetwork(network with { JoinToken = new(c.Revision, token.Verifier with { Mac = new(new byte[TokenMac.Length]) }) });
        c.Emit(new NetworkJoinRuleChanged(id, JoinRule.Token, JoinRule.Token, TokenChanged: true));
    }
}
