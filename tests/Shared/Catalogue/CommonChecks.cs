using static Membership.Code;

namespace Membership.TestSupport.Catalogue;

/// <summary>The checks that the replica makes for every command, after those of the fields and before the command's own.</summary>
internal static class CommonChecks
{
    private static CommonCheck[] OfSessions { get; } =
    [
        new([RequestIdReused], "The request id or the idempotency key was used for other content."),
        new([RequestSettled], "The client has settled this request id, or its outcome has expired."),
        new([RequestExpired, RequestFromFuture], "`issued_at` is more than 120 s behind cluster time, or more than 60 s ahead of it."),
        new([StaleCredential], "The caller's key or token was replaced."),
        new([TooManyUnsettled, TooManySessions], "The caller has too many stored outcomes, sessions or idempotency keys."),
    ];

    private static CommonCheck[] OfCredentials { get; } =
    [
        new([WrongCluster], "The field `cluster` names another cluster."),
        new([TlsRequired], "A credential or a token comes from another machine without TLS."),
        new([SignatureRequired], "The command needs a credential, and the request has none. A command for registry admins gets `admin_required` instead."),
        new([SignatureInvalid, UnknownSigner, LegacyDisabled, AdminTokenInvalid, AdminDisabled], "The [credential](../credentials.md) is not valid."),
    ];

    /// <summary>Returns the checks of a mutation.</summary>
    public static IEnumerable<CommonCheck> OfMutation(CommandEntry entry)
    {
        foreach (var check in OfCredentials) yield return check;
        yield return new([ReadOnly], "The caller has a read-only token. Such a token may only send a dry run without a join token or a join key.");
        yield return new([AdminRequired], "The request has `on_behalf_of`, and comes neither from a registry admin nor from the host's own code.");
        yield return new([RateLimited], "The caller has used up a [budget](../limits.md#rate-limits). Wait for `retry_after_ms`.");
        foreach (var check in OfStateMachine(entry)) yield return check;
        yield return new([NotLeader, Unavailable], "The replica cannot serve the request now. Try again.");
        yield return new([OutcomeUnknown], "The change may have taken effect. [Repeat the request](../retries.md) with the same id to learn its outcome.");
    }

    /// <summary>Returns those checks of a mutation that the state machine makes.</summary>
    public static IEnumerable<CommonCheck> OfStateMachine(CommandEntry entry)
    {
        foreach (var check in OfSessions) yield return check;
        if (entry.WhenFull is { } condition) yield return new([StateFull], condition);
        yield return new([Overloaded], "The replica has no room for the request or for its outcome now. Try again.");
        if (entry.IsOpenToSuspended) yield break;
        yield return new(
            [Suspended],
            "The caller is a [suspended node](set_node_suspended.md). Or the request names a network in which the caller, or the setter of its admin token, "
            + "is [suspended](set_member_suspended.md).");
    }

    /// <summary>Returns the checks of a query or of a command for operators.</summary>
    public static IEnumerable<CommonCheck> OfQuery() =>
    [
        .. OfCredentials,
        new([RequestExpired, RequestFromFuture], "The signature is more than 120 s old, or more than 60 s ahead."),
        new([StaleCredential], "The caller's key or token was replaced."),
        new([NotLeader, Unavailable, Overloaded], "The replica cannot serve the request now. Try again."),
    ];
}

/// <summary>Codes that any command of a kind can get, with their condition.</summary>
internal sealed record CommonCheck(Code[] Codes, string When);

/// <summary>The conditions for <c>state_full</c>. <c>StateRoom</c> decides which one a mutation has.</summary>
internal static class FullState
{
    public const string Growth =
        "The state has reached its [limit](../limits.md#state-size-limit). For callers other than registry admins, seven eighths of the limit count.";

    public const string Reserve = "The state has reached its [limit](../limits.md#state-size-limit), and has used up the reserve above it, too.";
}
