using static Membership.Code;

namespace Membership.TestSupport.Catalogue;

/// <summary>The checks that the replica makes for every command, after those of the fields and before the command's own.</summary>
internal static class CommonChecks
{
    private static CommonCheck NoCapacity { get; } = new([Overloaded], "The replica has no capacity for the request or its outcome right now. Retry it.");

    private static CommonCheck[] OfSessions { get; } =
    [
        new([RequestIdReused], "The request id or idempotency key was already used for a request with different content."),
        new([RequestSettled], "The client has settled this request id, or its outcome has expired."),
        new([RequestExpired, RequestFromFuture], "`issued_at` is more than 120 s behind cluster time, or more than 60 s ahead of it."),
        new([StaleCredential], "The caller's key or token was replaced."),
        new([TooManyUnsettled, TooManySessions], "The caller has too many stored outcomes, sessions or idempotency keys."),
    ];

    private static CommonCheck[] OfCredentials { get; } =
    [
        new([WrongCluster], "The `cluster` field specifies a different cluster."),
        new([TlsRequired], "A credential or token was sent from another machine without TLS."),
        new([SignatureRequired], "A required credential is missing. Commands for registry admins return `admin_required` instead."),
        new([SignatureInvalid, UnknownSigner, LegacyDisabled, AdminTokenInvalid, AdminDisabled], "The [credential](../credentials.md) is not valid."),
    ];

    /// <summary>Returns the checks of all mutations, with a pointer to the command's page for those that vary.</summary>
    public static IEnumerable<CommonCheck> OfMutation()
    {
        foreach (var check in OfCredentials) yield return check;
        yield return new([ReadOnly], "The caller has a read-only token, which permits only dry runs without a join token or join key.");
        yield return new([AdminRequired], "The request has `on_behalf_of`, and comes neither from a registry admin nor from the host's own code.");
        yield return new([RateLimited], "The caller has hit a [rate limit](../limits.md#rate-limits). Retry after `retry_after_ms`.");
        foreach (var check in OfSessions) yield return check;
        yield return new([StateFull], "The state is [full](#full-state). Applies only if the command's page lists this code, under the condition given there.");
        yield return NoCapacity;
        yield return new(
            [Suspended],
            "The caller is a [suspended node](set_node_suspended.md), or the request refers to a network in which the caller or its admin token's setter is "
            + "[suspended](set_member_suspended.md). Applies only if the command's page lists this code.");
        yield return new([NotLeader, Unavailable], "The replica cannot serve the request right now. Retry it.");
        yield return new([OutcomeUnknown], "The write may have been applied. [Retry](../retries.md) with the same id to learn its outcome.");
    }

    /// <summary>Returns those checks of a mutation that the state machine makes, in no particular order.</summary>
    public static IEnumerable<CommonCheck> OfStateMachine(CommandEntry entry) => [.. OfSessions, NoCapacity, .. SpecificTo(entry)];

    /// <summary>Returns the checks that vary between mutations.</summary>
    public static IEnumerable<CommonCheck> SpecificTo(CommandEntry entry)
    {
        if (entry.WhenFull is { } condition) yield return new([StateFull], condition);
        if (!entry.IsOpenToSuspended) yield return new([Suspended], "The caller is [suspended](common-checks.md#mutations).");
    }

    /// <summary>Returns the checks of a query or of a command for operators.</summary>
    public static IEnumerable<CommonCheck> OfQuery() =>
    [
        .. OfCredentials,
        new([RequestExpired, RequestFromFuture], "The signature is more than 120 s old, or more than 60 s ahead."),
        new([StaleCredential], "The caller's key or token was replaced."),
        new([NotLeader, Unavailable, Overloaded], "The replica cannot serve the request right now. Retry it."),
    ];
}

/// <summary>Codes that any command of a kind can get, with their condition.</summary>
internal sealed record CommonCheck(Code[] Codes, string When);

/// <summary>The conditions for <c>state_full</c>. <c>Mutation.NeedIn</c> decides which one a mutation has.</summary>
internal static class FullState
{
    public const string Growth = "The state is [full](common-checks.md#full-state).";

    public const string Reserve = "The state has used up its [reserve](common-checks.md#full-state).";
}
