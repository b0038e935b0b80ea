using Membership.Legacy;
using Membership.State;

namespace Membership.Mutations;

/// <summary>A guest is a member whose membership has an imposed expiry. It gives no access that outlasts this expiry.</summary>
/// <remarks>Source: reference/admission.md, guests. A token or a join key acts for its <em>sponsor</em>, the member that has set it.</remarks>
internal static class Guest
{
    /// <summary>Returns the expiry of a guest; <see cref="ExpiryTables.Never"/> for any other node.</summary>
    public static long EndOf(MutationContext c, NetworkId network, NodeId node)
    {
        if (c.StateVersion >= StateVersions.Guests) return c.State.Tables.Ends.ImposedEndOf(network, node);
        if (c.StateVersion == 11) return Version11Expiry.Of(c, network, node);
        return ExpiryTables.Never;
    }

    /// <summary>Returns the member for which the actor acts; node 0 for none.</summary>
    public static NodeId SponsorOfActor(MutationContext c) =>
        c.Actor.Kind == ActorKind.NetworkAdmin && c.StateVersion >= StateVersions.Guests && c.State.TryGetNetwork(c.Actor.Network, out var network)
            ? network.AdminToken?.Setter ?? default
            : c.Actor.Node;

    /// <summary>Returns the expiry of the guest for which the actor acts; <see cref="ExpiryTables.Never"/> when it acts for no guest.</summary>
    public static long EndOfActor(MutationContext c, NetworkId network)
    {
        if (c.StateVersion is 9 or 10) return Version10Expiry.OfActor(c, network);
        return EndOf(c, network, SponsorOfActor(c));
    }

    /// <summary>Returns true when the actor is a guest, and a member could keep a role for longer than that guest.</summary>
    public static bool IsOutlastedBy(MutationContext c, NetworkId network, NodeId member) =>
        Math.Min(c.State.Tables.Ends.ImposedEndOf(network, member), c.State.EndOfNode(member).Fixed) > EndOf(c, network, SponsorOfActor(c));

    /// <summary>Returns the code that refuses a guest. The outcome has the guest's expiry, so that the answer can state the reason.</summary>
    public static Code Refuse(MutationContext c, NetworkId network)
    {
        if (c.StateVersion >= StateVersions.Guests) c.Refusal = new() { ExpiresAt = c.State.DateOf(EndOfActor(c, network)) };
        return Code.RoleRequired;
    }
}
