using Membership.TestSupport.Catalogue;

namespace Membership.Tests.Model;

/// <summary>The pairs of command and outcome that the state machine can return. The rejections and the events of commands come from the catalogue.</summary>
internal static class SpecPairs
{
    // The successes that a caller can tell apart, for the commands that have more than "ok" and "ok, no change".
    private static readonly Dictionary<string, string[]> Successes = new()
    {
        ["register_node"] = ["ok", "ok, existing"],
        ["deregister_node"] = ["ok", "ok, not existing"],
        ["join_network"] = ["ok, as owner", "ok, as admin", "ok, as member"],
        ["invite_to_network"] = ["ok", "ok, already_invited"],
        ["respond_invite"] = ["ok, refused", "ok, as owner", "ok, as admin", "ok, as member"],
        ["set_value"] = ["ok, existing", "ok, existing, no event", "ok, not existing", "ok, not existing, no event"],
        ["remove_value"] = ["ok, existing", "ok, existing, no event", "ok, not existing, no event"],
        ["renew_node"] = ["ok, no change"],
        ["enrol_node"] = ["ok", "ok, existing"],
    };

    /// <summary>The pairs that many generated logs must reach.</summary>
    public static IReadOnlyList<(string Row, string Outcome)> Required { get; } =
    [
        .. MutationTable.Rows.SelectMany(RequiredOf),
        .. Row("event", "", [.. EventsOfCommands.Union(SharedEffects.EventsOfAnyMutation)]),

        // Only the sweep yields this event.
        ("event", EventRow.KeyOf("node.deregistered", "expired")),

        // Up to state version 13, the first member of an empty network becomes its owner.
        ("event", EventRow.KeyOf("network.owner_changed", "first_joiner")),

        // Earlier state versions cannot decode a later field.
        ("register_node", "invalid_argument"),
        ("correct_cluster_time", "invalid_argument"),
        .. Row(
            "culprit", "", "invalid_argument (condition)", "backbone (condition)", "invalid_argument (step)", "backbone (step)", "not_authorized (condition)",
            "condition_failed (condition)", "first step rejected", "later step rejected"),
        .. Row("step", "", "link to a node", "link to a network", "credential replaced"),
        .. Row("condition", "", "Leader term holds", "Leader term fails", "node is hidden", "network is hidden", "member is hidden", "value is hidden"),
        .. from check in Words("Exists Absent Unchanged")
           from subject in Words("node network member value")
           from result in Words("holds fails")
           select ("condition", $"{check} {subject} {result}"),
        .. Row("any command", "too_many_memberships"),
        .. Row("reason", "kept invalid"),
        .. Row(
            "session",
            "invalid_argument request_id_reused request_settled request_from_future too_many_unsettled overloaded",
            "repeated success", "repeated rejection", "request_expired (behind)", "request_expired (floor time)",
            "stale_credential (Node)", "stale_credential (NetworkAdmin)", "stale_credential (proof)", "too_many_sessions (Admin)",
            "too_many_sessions (NetworkAdmin)", "too_many_sessions (Node)", "too_many_sessions (Key)",
            "pushed out, signed", "pushed out, unsigned", "gone by age", "current key", "current key, rotated", "repeated with a key",
            "request_id_reused (key)", "too_many_sessions (keys)", "overloaded (keys)", "key gone by age", "key crowded out", "key not renewed"),
        .. Row("entry", "unknown_command invalid_argument", "unreadable mutation"),
        .. Row("sweep", "some full"),
        .. Row("time", "", "went back"),
    ];

    /// <summary>The pairs that a log may have. Those beyond <see cref="Required"/> are rare in logs, so the scenarios must show them.</summary>
    public static IReadOnlySet<(string Row, string Outcome)> Possible { get; } = Required.Concat(MutationTable.Rows.SelectMany(PossibleOf)).ToHashSet();

    private static IEnumerable<string> EventsOfCommands =>
        MutationTable.Rows.SelectMany(mutation => CommandCatalogue.Of(mutation.Name).Events).Select(row => row.Key);

    private static IEnumerable<(string, string)> RequiredOf(MutationRow mutation)
    {
        var entry = CommandCatalogue.Of(mutation.Name);
        var successes = Successes.GetValueOrDefault(mutation.Name) ?? (entry.MayYieldNoEvent ? ["ok", "ok, no change"] : ["ok"]);
        var rejections = entry.RejectionsToReach.Where(row => row.Code != Code.TooManyMemberships && !row.RefusesGuest).Select(row => row.Key);
        return Row(mutation.Name, mutation.SinceVersion > 1 ? "unknown_command" : "", [.. successes.Union(rejections)]);
    }

    private static IEnumerable<(string, string)> PossibleOf(MutationRow mutation)
    {
        var entry = CommandCatalogue.Of(mutation.Name);
        var events = entry.Events.Select(row => row.Key).Concat(SharedEffects.EventsOfAnyMutation);
        return Row(mutation.Name, entry.IsOpenToSuspended ? "" : "suspended", [.. entry.RejectionsToReach.Select(row => row.Key), .. events]);
    }

    private static IEnumerable<(string, string)> Row(string row, string outcomes, params string[] more) =>
        Words(outcomes).Concat(more).Select(outcome => (row, outcome));

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
