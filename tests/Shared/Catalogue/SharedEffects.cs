namespace Membership.TestSupport.Catalogue;

/// <summary>The effects and the events that several mutations have.</summary>
internal static class SharedEffects
{
    public const string NewRole = """
        - The first member of an empty network becomes its owner. In an enterprise network, a later member gets the role that is
          [pre-assigned](set_rbac_preassignments.md) to its external id. Otherwise it gets the role `member`.
        """;

    public const string Admitted = """
        - The new member loses its invite and its join request to the network. The admission also ends a [removal](../admission.md#removals) of its key pair.
        - If that removal has the cause `suspended`, the new member is [suspended](set_member_suspended.md) again, and the response has `suspended`.
        """;

    public const string Departed = """
        - The member loses its tags, its expiry and its values. The invites that it has sent to the network, and the join keys that it has created, are removed.
        - A future expiry that another caller has set is [kept](../admission.md#kept-expiries), in case the machine returns with a join key.
        - A [suspended](set_member_suspended.md) member gets a [removal](../admission.md#removals) with the cause `suspended`.
        - In a network with [peer rules](set_peer_rules.md), the event of the departure has the member's tags in `old_tags`.
        """;

    public const string Succession = """
        - If the owner departs, another member takes over. Members that are not [guests](../admission.md#guests) come before guests, and within each group,
          admins come before plain members. Among those that are not guests, a member that never expires comes before others of its role. Then the member that
          joined first wins. A suspended member takes over only if all others are suspended, too. A network without members is kept.
        """;

    public const string GuestTokens = """
        - If the member is suspended or a guest, the tokens that it has set are revoked. The admin token is removed, the join token is replaced by one that
          admits nobody, and the join keys that the admin token has created are revoked. In all other cases, the tokens stay.
        """;

    /// <summary>The events that any mutation can yield, in place of another event or beside its own. The pages describe them in one sentence.</summary>
    public static string[] EventsOfAnyMutation { get; } =
        ["request.recorded", "invite.expired", EventRow.KeyOf("join_key.removed", "expired"), EventRow.KeyOf("join_request.removed", "expired")];

    public static EventRow FirstJoiner { get; } = new("network.owner_changed", "The network had no members.", "first_joiner");

    public static EventRow InviteEndsByJoining { get; } = new("invite.revoked", "The new member had an invite to the network.", "joined");

    public static EventRow RequestEndsByJoining { get; } = new("join_request.removed", "The new member had asked to join the network.", "joined");

    public static EventRow SuspendedAgain { get; } = new("member.suspension_set", "The new member had a removal with the cause `suspended`.");

    public static EventRow InheritedExpiry { get; } = new("member.expiry_set", "The new member inherits the expiry of a guest.");

    public static EventRow Successor { get; } = new("network.owner_changed", "The member was the owner, and another member takes over.", "succession");

    public static EventRow KeyEndsByDemotion { get; } = new("join_key.removed", "For each join key that a demoted member has created.", "creator_demoted");

    public static EventRow InviteEndsByDemotion { get; } = new("invite.revoked", "For each invite that a demoted member has sent.", "inviter_demoted");

    /// <summary>The events for the secrets that a departing member knows.</summary>
    public static EventRow[] SecretsOfDeparture { get; } =
    [
        new("join_key.removed", "The member's tokens end. For each join key that its admin token has created.", "revoked"),
        new("network.admin_token_changed", "The member's tokens end, and it has set the admin token."),
        new("network.join_rule_changed", "The member's tokens end, and it has set the join token."),
        new("join_key.removed", "For each join key that the member has created.", "creator_left"),
    ];
}
