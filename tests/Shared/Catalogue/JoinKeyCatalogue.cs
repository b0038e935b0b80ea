using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for join keys and removals.</summary>
internal static class JoinKeyCatalogue
{
    private const string KeyInvalidCases =
        "The key is wrong, expired, used up or revoked, its creator is suspended, or a [removal](../admission.md#removals) makes it refuse this machine.";

    private const string TermsOfKey = """
        - The member gets the tags of the key, and expires after the key's `member_lifetime_s`, if it has one.
        - If a [guest](../admission.md#guests) or its admin token has created the key, the member expires with that guest at the latest. A machine that returns
          with one of its keys before its former expiry keeps that date.
        - With any key, a returning machine [keeps](../admission.md#kept-expiries) a future expiry that a caller had set, unless the key gives less time.
        - The key counts a use. The last use removes it.
        - A wrong key counts as a wrong join token for the [limits](../limits.md#rate-limits) of guesses.
        """;

    private static RejectionRow KeyOfBackbone { get; } = new(Backbone, "The text of the key names network 0, the backbone.");

    private static EventRow LastUse { get; } = new("join_key.removed", "This was the last use of the key.", "used_up");

    public static CommandEntry[] Entries { get; } =
    [
        new("create_join_key")
        {
            Purpose = "The key admits nodes under any join rule, by [`join_with_key`](join_with_key.md) or [`enrol_node`](enrol_node.md).",
            Callers = $"{Allowed.Managers}. Only registry admins may create a key with `enrols`",
            Methods = ["CreateJoinKeyAsync"],
            Tool = ["join-key create"],
            Fields = new()
            {
                ["label"] = "A text about the key, up to 256 bytes without control characters.",
                ["uses"] = "The number of nodes that the key admits. The default, 0, means any number.",
                ["tags"] = $"The tags of the new members: up to 10, duplicates included. Each has {TagRule}.",
                ["member_lifetime_s"] = "The seconds after which each new membership expires, up to 3 653 days. The default, 0, means no expiry.",
                ["enrols"] = "True when the key also registers machines, by `enrol_node`.",
                ["node_lifetime_s"] = "Makes enrolled nodes ephemeral, with a lifetime of 30 s to 3 653 days. The default, 0, means permanent nodes. "
                    + "Another value needs `enrols`, else `invalid_argument`.",
            },
            Rejections =
            [
                .. ManagerGate,
                new(AdminRequired, "The request has `enrols`, and the caller is not a registry admin."),
                new(ExpiryInvalid, "The expiry has passed or is more than 3 653 days ahead, or a lifetime is out of its range."),
                .. TagChecks,
                new(
                    TooManyJoinKeys,
                    "The network has 1 000 live keys. Or its keys exceed its [share](../limits.md#per-caller-shares), and the caller is not a registry admin."),
            ],
            Effects = """
                - The network gets a key with a random id. The state holds only a verifier of the secret, so store the text of the key.
                - The key expires by cluster time, so an outage does not extend it.
                - A key that a member has created ends when this member leaves in any way, or is demoted. It pauses while the member is suspended.
                - If the random id is in use, the replica proposes the request again with another id. In a transaction, the step is rejected with
                  `key_in_use` instead.
                """,
            Events = [new("join_key.created", "Always.")],
            Answer = new()
            {
                ["key"] = "The text of the key: `mjk_NETWORK_ID_SECRET`. Only this answer and its [repetition](../retries.md#duplicate-requests) have it. "
                    + "The answer to a dry run does not.",
                ["expires_in_s"] = "As in the request.",
                ["expires_at"] = "The expiry of the key, in Unix seconds. For a request with `expires_in_s`, it is present only if the answer has `key` "
                    + "and the key still exists.",
                ["tags"] = "The tags of the new members, without duplicates.",
            },
        },
        new("revoke_join_key")
        {
            Purpose = "The members that it has admitted stay.",
            Callers = Allowed.Managers,
            Methods = ["RevokeJoinKeyAsync"],
            Tool = ["join-key revoke"],
            Rejections = [.. ManagerGate, new(JoinKeyNotFound, "The network has no such key, or the key has expired or is used up.")],
            WhenFull = null,
            Effects = "- The key is removed, and admits no further node. The machines that have enrolled with it can still [enrol again](enrol_node.md).",
            Events = [new("join_key.removed", "Always.", "revoked")],
        },
        new("join_with_key")
        {
            Purpose = "The key works under any join rule. A machine that is not registered uses [`enrol_node`](enrol_node.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["JoinWithKeyAsync"],
            Tool = ["join-key use"],
            Rejections =
            [
                BadField,
                KeyOfBackbone,
                NotNodeOrAdmin,
                UnknownNode,
                new(AlreadyMember, "The node is a member of the key's network already. The key is not checked."),
                new(JoinTokenInvalid, KeyInvalidCases),
                .. Room(),
            ],
            WhenFull = $"{FullState.Growth} A request of a member still passes.",
            Effects = $"""
                - The node becomes a member.
                {NewRole}
                {Admitted}
                {TermsOfKey}
                """,
            Events =
            [
                new("network.joined", "Always. The event names the key in `key_id`."),
                SuspendedAgain,
                RequestEndsByJoining,
                new("member_tags.changed", "The key has tags."),
                new("member.expiry_set", "The member gets an expiry."),
                LastUse,
                InviteEndsByJoining,
                FirstJoiner,
            ],
            Answer = new() { ["expires_at"] = "The expiry of the membership, in Unix seconds. Absent if it has none." },
        },
        new("enrol_node")
        {
            Purpose = "A machine can send this command at each start: a member keeps its id, and its lease is renewed.",
            Callers = "a caller that signs with `public_key`, and registry admins with the machine's `key_proof`. The option `Registration` does not apply",
            Methods = ["EnrolNodeAsync"],
            Tool = ["node enrol"],
            Fields = new()
            {
                ["public_key"] = "The machine's Ed25519 key: 32 bytes in base64.",
                ["key_proof"] = "`<time>:<signature>`, with the time in Unix seconds, and the machine's signature of "
                    + "`enrol_node_at:<time>:<cluster>:<public_key>:<key>` in base64. Only a registry admin needs it.",
            },
            Rejections =
            [
                BadFieldInParser,
                KeyOfBackbone,
                OfProof(RequestExpired, "The time in a registry admin's `key_proof` is more than 120 s old."),
                OfProof(RequestFromFuture, "The time in a registry admin's `key_proof` is more than 60 s ahead."),
                OfProof(LegacyDisabled, "A registry admin's `key_proof` has no time, and the option `LegacyEnrolments` is off."),
                new(NotAuthorized, "The caller is not a registry admin, and has not signed the request as the new key `public_key`, with `keyid` 0."),
                BadPublicKey,
                new(SignatureInvalid, "The caller is a registry admin, and `key_proof` is missing or wrong."),
                new(KeyInUse, "`public_key` is a former key of a node."),
                new(
                    JoinTokenInvalid,
                    $"{KeyInvalidCases} Or the key lacks `enrols`. A member that a key with `enrols` has admitted to this network passes with any key."),
                new(Suspended, "The node is suspended in all networks, and is not a member of this one."),
                .. Room("This check applies only to a new member."),
                NodesAtLimit,
            ],
            WhenFull = $"{FullState.Growth} A request of a member still passes.",
            Effects = $"""
                For a machine that is not a member of the key's network:

                - An unknown key pair is registered. The node gets the key's `node_lifetime_s` as an imposed lifetime. A node that was registered before gets
                  this lifetime as a member does (see below).
                - The node becomes a member, and its lease is renewed.
                {NewRole}
                {Admitted}
                {TermsOfKey}

                A member [enrols again](../admission.md#enrolling-again):

                - Its lease is renewed. A key that it has used before, or that is not valid, does not count a use, and moves no expiry.
                - A live key with `enrols` that is new to the node replaces the lifetime, the tags and the expiry, as far as no caller has set them. It changes
                  neither the lifetime nor the expiry of an owner or an admin, and not the lifetime of a node with another membership.
                - A lifetime that the node has chosen itself counts as different from the key's, even if both have the same length.
                - A [suspended](set_member_suspended.md) member only renews its lease. A new key takes effect when it enrols again after it is resumed.

                The replica checks the request before it writes to the log:

                - It first tries the enrolment as a dry run, so that a wrong join key adds nothing to the log. It proposes the enrolment if the dry run
                  succeeds, or fails with `network_full`, `too_many_memberships` or `too_many_nodes`. It also proposes a repetition whose outcome is stored.
                  Otherwise it answers with the error of the dry run.
                - The [budgets](../limits.md#rate-limits) limit the rate of enrolments and of wrong join keys.
                - A proof in the form of release 0.6 has no time, and never expires. It is only the signature of `enrol_node:<cluster>:<public_key>:<key>`.
                """,
            Events =
            [
                new("node.registered", "The key pair was unknown."),
                new("node.ephemeral_set", "The key changes the node's lifetime. For a registered node that joins, this event follows those of joining."),
                new("node.expiry_set", "The machine returns before the fixed expiry of its former node, and keeps that date."),
                new("network.joined", "The node was not a member. The event names the key in `key_id`."),
                SuspendedAgain,
                RequestEndsByJoining,
                new("member_tags.changed", "The key changes the member's tags."),
                new("member.expiry_set", "The key changes the member's expiry."),
                LastUse,
                InviteEndsByJoining,
                FirstJoiner,
            ],
            MayYieldNoEvent = true,
            Answer = new()
            {
                ["existing"] = "True when the node was a member of the network before.",
                ["expires_at"] = "The expiry of the membership or of its node, the earlier one, in Unix seconds.",
                ["key_not_applied"] = "True when the node keeps a lifetime, tags or an expiry that differ from the key's. Also true when a member sends a key "
                    + "that is neither its last one nor new and valid.",
            },
        },
        new("lift_removal")
        {
            Purpose = "The command also succeeds if the key pair has no [removal](../admission.md#removals).",
            Callers = Allowed.Admins,
            Methods = ["LiftRemovalAsync"],
            Tool = ["removal lift"],
            Fields = new() { ["public_key"] = "The Ed25519 key of the removed machine: 32 bytes in base64." },
            Rejections = [BadFieldInParser, NamesBackbone, NotAdmin, UnknownNetwork],
            WhenFull = null,
            Effects = """
                - The removal ends. The machine must then join or enrol again. Each admission of the key pair ends its removal, too.
                - After a removal with the cause `suspended` was lifted, the machine returns as an active member.
                - Lifting a removal with the cause `expired` drops the machine's [kept expiries](../admission.md#kept-expiries). After any other lift, a future
                  expiry that a caller had set still applies.
                """,
            Events = [new("removal.lifted", "The key pair had a removal.")],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "True when the key pair had a removal." },
        },
        new("list_join_keys")
        {
            Purpose = "The list has no pages.",
            Callers = Allowed.Managers,
            Methods = ["ListJoinKeysAsync"],
            Tool = ["join-key list"],
            Rejections = [BadField, .. ManagerQuery],
            Answer = new()
            {
                ["keys"] = "The live keys, the oldest first.",
                ["keys[].creator_node_id"] = "The member that has created the key. Absent if a token has created it.",
                ["keys[].tags"] = "The tags of the new members.",
            },
        },
        new("list_removals")
        {
            Purpose = "A machine that has used a join key gets a [removal](../admission.md#removals) when it is kicked or deregistered, expires or leaves. "
                + "So does every suspended member.",
            Callers = Allowed.Managers,
            Methods = ["ListRemovalsAsync"],
            Tool = ["removal list"],
            Fields = new() { ["public_key"] = "Selects the removal of one key pair." },
            Rejections = [BadField, .. ManagerQuery, ListTooLarge],
            Answer = new()
            {
                ["removals[].node_id"] = "The node that had the key pair, if it is known.",
                ["removals[].cause"] = "`kicked`, `deregistered`, `expired`, `left`, `suspended` or `removed`. Later releases add causes.",
            },
        },
    ];

    private static RejectionRow OfProof(Code code, string when) =>
        new(code, $"{when} The error has `field`: `key_proof`. A repetition whose outcome is stored passes.") { ShownBy = "EnrolmentTests" };
}
