using static Membership.Code;

namespace Membership.TestSupport.Catalogue;

/// <summary>The checks that several commands make.</summary>
internal static class SharedRejections
{
    public const string TagRule = "1 to 32 bytes of `a-z 0-9 -`, without `-` at either end";

    /// <summary>The first check of every command.</summary>
    public static RejectionRow BadField { get; } = new(InvalidArgument, "A field is [missing or invalid](common-checks.md#fields).");

    /// <summary>The first check of a mutation whose fields only the parser can find invalid.</summary>
    public static RejectionRow BadFieldInParser { get; } = BadField with { ShownBy = "CommandFieldTests" };

    public static RejectionRow NamesBackbone { get; } = new(Backbone, "The request specifies network 0, the backbone.");

    public static RejectionRow NotAdmin { get; } = new(AdminRequired, "The caller is not a registry admin.");

    public static RejectionRow NotNodeOrAdmin { get; } = new(NotAuthorized, "The caller is neither the node in `node_id` nor a registry admin.");

    public static RejectionRow UnknownNode { get; } = new(NodeNotFound, "The node is not registered.");

    public static RejectionRow UnknownNetwork { get; } = new(NetworkNotFound, "The network does not exist.");

    public static RejectionRow HiddenNetwork { get; } = new(NetworkNotFound, "The network does not exist, or the caller may not see it.");

    public static RejectionRow HiddenNetworkOrBackbone { get; } = new(
        NetworkNotFound, "The network does not exist or is the backbone, or the caller may not see it.");

    public static RejectionRow NotEnterprise { get; } = new(EnterpriseRequired, "The network lacks the enterprise flag.");

    public static RejectionRow TargetNotMember { get; } = new(NotAMember, "The target is not a member of the network.");

    public static RejectionRow IsMember { get; } = new(AlreadyMember, "The node is already a member of the network.");

    public static RejectionRow BadExpiry { get; } = new(ExpiryInvalid, "The expiry is in the past, or more than 3 653 days ahead.");

    public static RejectionRow BadPublicKey { get; } = new(
        KeyInvalid, "`public_key` is not 32 bytes in base64, is not a canonical curve point, or is a small-order point.");

    public static RejectionRow NodesAtLimit { get; } = new(TooManyNodes, "The command would add a node, and the registry has 10 000 000 nodes.");

    public static RejectionRow ListTooLarge { get; } = new(AnswerTooLarge, "The response would exceed 4 MiB. Use `limit` to paginate.")
    {
        ShownBy = "AnswerFormTests",
    };

    public static RejectionRow StreamsAtLimit { get; } = new(
        RateLimited, "The caller has used up its stream [share](../limits.md#per-caller-shares) on this replica.")
    {
        ShownBy = "LimitTableTests",
    };

    /// <summary>The last check of the role gate.</summary>
    public static RejectionRow ActsForOther { get; } = new(NotAuthorized, "The caller has the [wrong identity](../mutations.md#role-checks).");

    /// <summary>The first checks of a mutation that needs the role <c>owner</c>.</summary>
    public static RejectionRow[] OwnerGate { get; } = RoleGate(
        "The caller is a member other than the owner, or the network's admin token. With `--compat pilot`, this token counts as the owner.");

    /// <summary>The first checks of a mutation that needs the role <c>owner</c> or <c>admin</c>.</summary>
    public static RejectionRow[] ManagerGate { get; } = RoleGate("The caller is a plain member.");

    /// <summary>The checks of a query that needs the role <c>owner</c> or <c>admin</c>.</summary>
    public static RejectionRow[] ManagerQuery { get; } =
    [
        HiddenNetworkOrBackbone,
        new(NotAuthorized, "The host's own code calls as another network's admin token or as an unregistered key."),
        new(NotAMember, "The caller is a node that is not a member of the network."),
        new(Suspended, "The caller is a suspended member of a network that every caller may see."),
        new(RoleRequired, "The caller is a plain member."),
    ];

    public static RejectionRow[] NameChecks { get; } =
    [
        new(NameInvalid, "The name is not 1 to 63 bytes of `a-z 0-9 -`, or starts or ends with `-`."),
        new(NameReserved, "The name is `backbone`."),
    ];

    public static RejectionRow[] TagChecks { get; } =
    [
        new(TooManyTags, "The request has more than 10 tags, counting duplicates."),
        new(TagInvalid, $"A tag is not {TagRule}."),
    ];

    /// <summary>Returns the checks of a new member's room.</summary>
    /// <param name="condition">A sentence that restricts or explains both checks.</param>
    public static RejectionRow[] Room(string condition = "") =>
    [
        new(NetworkFull, $"The network has reached `max_members`. {condition}".TrimEnd()),
        new(TooManyMemberships, $"The node is ephemeral, and has 100 memberships. {condition}".TrimEnd()),
    ];

    /// <summary>Returns a check that keeps a guest from giving access beyond its own expiry.</summary>
    /// <param name="condition">The end of a sentence that begins with the caller.</param>
    public static RejectionRow AsGuest(string condition) => new(
        RoleRequired,
        $"The caller is a [guest](../admission.md#guests) or an admin token set by a guest, and {condition}. The error gives the guest's expiry in "
        + "`expires_at`.")
    {
        RefusesGuest = true,
    };

    private static RejectionRow[] RoleGate(string lacksRole) =>
    [
        BadField,
        NamesBackbone,
        UnknownNetwork,
        new(ActorNotAMember, "The calling node is [not a member](../mutations.md#role-checks)."),
        new(RoleRequired, lacksRole),
        ActsForOther,
    ];
}
