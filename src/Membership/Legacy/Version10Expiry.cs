using Membership.Mutations;

namespace Membership.Legacy;

/// <summary>In state versions 9 and 10, an imposed membership expiry restricts only <c>set_member_expiry</c> and <c>set_network_admin_token</c>.</summary>
internal static class Version10Expiry
{
    public static long OfActor(MutationContext c, NetworkId network) => c.State.Tables.Ends.ImposedEndOf(network, c.Actor.Node);
}
