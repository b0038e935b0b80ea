namespace Membership.TestSupport.Catalogue;

/// <summary>The effects and the events that several mutations have.</summary>
internal static class SharedEffects
{
    public const string NewRole = """
        - In an enterprise network, the new member gets the role that is [pre-assigned](set_rbac_preassignments.md) to its external id. Otherwise it gets the
          `member` role, even in an empty network.
        """;

    public const string ClearedByAdmission = """
        - The new member's invite and join request for the network are deleted, and any [removal](../admission.md#removals) of its key pair is cleared.
        """;

    public const string Activated = """
        - Once it is active and any [enrolment steps](../machines.md#enrolment-steps) have run, the member gets its [name and address](../machines.md).
        """;

    public const string Admitted = $"""
        {ClearedByAdmission}
        - If that removal has the cause `suspended`, the new member is [suspended](set_member_suspended.md) again, and the response has `suspended`.
        {Activated}
        """;

    public const string Departed = """
        - The member's name, tags, expiry and values are deleted. The invites and join keys that it issued for the network are revoked.
        - A future expiry set by another caller is [kept](../admission.md#kept-expiries), in case the machine returns with a join key.
        - A [suspended](set_member_suspended.md) member gets a [removal](../admission.md#removals) with the cause `suspended`.
        - In a network with [peer rules](set_peer_rules.md), the departure event lists the member's tags in `old_tags`.
        """;

    public const string Succession = """
        - If the owner departs, an admin or the registry [succeeds it](../admission.md#succession).
        """;

    public const string RevokedTokens = """
        - The tokens that the member set are [revoked](../admission.md#token-revocation), with the join keys that its admin token created.
        """;

    /// <summary>The events that any mutation can yield, in place of another event or beside its own. The page of common checks describes them.</summary>
    public static string[] EventsOfAnyMutation { get; } =
        ["request.recorded", "invite.expired", EventRow.KeyOf("join_key.removed", "expired"), EventRow.KeyOf("join_request.removed", "expired")];

    public static EventRow InviteEndsByJoining { get; } = new("invite.revoked", "The new member had an invite to the network.", "joined");

    public static EventRow RequestEndsByJoining { get; } = new("join_request.removed", "The new member had asked to join the network.", "joined");

    public static EventRow SuspendedAgain { get; } = new("member.suspension_set", "The new member had a removal with the cause `suspended`.");

    /// <summary>The events of a member that becomes active.</summary>
    public static EventRow[] Activation { get; } =
    [
        new("member.renamed", "An active member gets its name from its machine's host name."),
        new("value.set", "An active member gets its address, and the range's value name is not `quiet`."),
    ];

    public static EventRow InheritedExpiry { get; } = new("member.expiry_set", "The new member inherits the expiry of a guest.");

    public static EventRow Successor { get; } = new("network.owner_changed", "The member was the owner. `new_owner` is 0 for the registry.", "succession");

    public static EventRow KeyEndsByDemotion { get; } = new("join_key.removed", "For each join key created by a demoted member.", "creator_demoted");

    public static EventRow InviteEndsByDemotion { get; } = new("invite.revoked", "For each invite sent by a demoted member.", "inviter_demoted");

    /// <summary>The events for the tokens of a member that departs or is demoted.</summary>
    public static EventRow[] TokensEnd { get; } =
    [
        new("join_key.removed", "For each join key created with the member's admin token.", "revoked"),
        new("network.admin_token_changed", "The member set the admin token."),
        new("network.join_rule_changed", "The member set the join token."),
    ];

    /// <summary>The events for the secrets that a departing member knows.</summary>
    public static EventRow[] SecretsOfDeparture { get; } =
    [
        .. TokensEnd,
        new("join_key.removed", "For each join key created by the member.", "creator_left"),
    ];
}
