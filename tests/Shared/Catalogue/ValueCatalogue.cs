using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the values of the application.</summary>
internal static class ValueCatalogue
{
    private const string NameRule = "1 to 128 bytes of `a-z 0-9 . _ - / :`";

    private const string Writers = "registry admins and, if the name's declared `writers` is `holder`, the scope's holders. A node holds its own values and "
        + "those of its memberships. A network's owner, its members with the `admin` role and its admin token hold the values of the network and its members";

    private const string Readers = "registry admins and the `readers` declared for the name";

    private static Dictionary<string, string> ScopeFields { get; } = new()
    {
        ["network_id"] = "The scope's network. If both this and `node_id` are omitted, the scope is the cluster.",
        ["node_id"] = "The scope's node. Combine with `network_id` for a member scope.",
        ["name"] = $"The name of the value: {NameRule}.",
    };

    private static RejectionRow BadName { get; } = new(ValueNameInvalid, $"The name is not {NameRule}.");

    private static RejectionRow[] UnknownScope { get; } =
    [
        new(NodeNotFound, "The scope is a node that is not registered."),
        new(NotAMember, "The scope is a member, and the node is not a member of the network."),
    ];

    private static RejectionRow[] WriterGate { get; } =
    [
        BadField,
        NamesBackbone,
        BadName,
        new(NotAuthorized, "The caller may not write this name in this scope."),
        new(NetworkNotFound, "The scope's network does not exist."),
        .. UnknownScope,
    ];

    private static RejectionRow[] StoreGate { get; } =
    [
        .. WriterGate,
        new(NotAMember, "A node stores a value in its own scope, and is not a member of any network."),
        new(Suspended, "A node stores a value in its own scope, and is suspended or waits for approval in each of its networks."),
    ];

    private static RejectionRow[] HiddenScope { get; } =
    [
        new(NodeNotFound, "The scope is a node that is not registered, or that the caller may not see."),
        UnknownScope[1],
    ];

    public static CommandEntry[] Entries { get; } =
    [
        new("declare_value")
        {
            Purpose = "Only registry admins can read or write values with an undeclared name. A host can resend its declarations every time it starts.",
            Callers = Allowed.Admins,
            Methods = ["DeclareValueAsync"],
            Tool = ["value declare"],
            Fields = new()
            {
                ["name"] = $"The name of the values: {NameRule}.",
                ["unique"] = "True to forbid two values with the same bytes. Member values are compared within their network, and all other values with each "
                    + "other.",
                ["readers"] = "Who may read the values: `admins` (default), `holder`, `peers` or `viewers`.",
                ["writers"] = "Who may set and remove the values: `admins` (default) or `holder`.",
                ["max_bytes"] = "The maximum content size, up to 64 KiB. The default, 0, means 64 KiB.",
                ["quiet"] = "True to suppress `value.set` and `value.removed` events.",
                ["scopes"] = "The kinds of scope in which the value can be set: `cluster`, `node`, `network` and `member`. An empty list allows all.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                BadName,
                new(ValueTooLarge, "`max_bytes` is above 64 KiB."),
                new(ValueNameInUse, "The request changes `unique` while a value with this name exists, or while the name holds the machines' addresses."),
                new(TooManyValues, "The declaration is new, and the registry has 10 000 declarations."),
            ],
            WhenFull = $"{FullState.Growth} Replacing or removing a declaration is exempt.",
            Effects = """
                - The request replaces all rules for the name. Existing values are kept even if they violate the new rules.
                - A request with only default rules removes the declaration.

                Each level of `readers` and `writers` includes the earlier ones:

                | Level | For a node's value | For a network's value | For a member's value |
                | --- | --- | --- | --- |
                | `admins` | registry admins | registry admins | registry admins |
                | `holder` | the node | the owner, the members with the `admin` role, and the admin token | all holders of the node and of the network |
                | `peers` | the node's [peers](list_peers.md) | the members that are not suspended | the member's peers in this network |
                | `viewers` | those who [see the node](../queries.md#nodes) | the [viewers](../queries.md#viewers) of the network | the viewers of the network |

                A cluster value has no holder or peers. With `viewers`, all callers may read it.
                """,
            Events = [new("value.declared", "The rules change.")],
            MayYieldNoEvent = true,
            Answer = new() { ["name"] = "The name of the values." },
        },
        new("set_value")
        {
            Purpose = "A value belongs to a scope: the cluster, a node, a network or a member. Specify exactly one of `text`, `json` and `bytes`.",
            Callers = Writers,
            Methods = ["SetValueAsync"],
            Tool = ["value set"],
            Fields = new(ScopeFields) { ["json"] = "The content as any JSON value with at most 28 nesting levels. It is stored byte for byte." },
            Rejections =
            [
                .. StoreGate,
                new(NotAuthorized, "The `scopes` of the declaration do not allow this kind of scope."),
                new(ValueTooLarge, "The content exceeds the declared `max_bytes`, 64 KiB, or 256 bytes for a unique name."),
                new(
                    ValueInvalid,
                    "The text is not UTF-8, the JSON is not valid, or the content is JSON under a unique name. Also returned for a member's address that is "
                    + "not a usable one of the range."),
                new(
                    ValueTaken,
                    "The name is unique, and another value has these bytes. Also returned for a member's address if another node has it in a network that "
                    + "shares a member with this one."),
                new(TooManyValues, "The value is new, and its node, network or member has 64 values."),
                new(
                    ValuesFull,
                    "The total size of all values would exceed 256 MiB. A node or network admin token also gets this code above seven eighths of that size, "
                    + "or if the values that it was the last to set would exceed its [share](../limits.md#per-caller-shares) of `CallerBytesMax`. A "
                    + "replacement of equal or smaller size is always exempt."),
            ],
            WhenFull = $"{FullState.Growth} A replacement of equal or smaller size is exempt.",
            Effects = """
                - The value is created or replaced. It is deleted along with its node, network or member, without a separate event.
                - If the value already has the same content type and bytes, the command succeeds before the `value_taken` check and changes nothing.
                - The value gets the command's revision. In a transaction, that is its step's revision, although its event carries the transaction's last.
                - The name, the content and 128 bytes of overhead are charged to the writer's share. If a replacement of equal or smaller size does not fit the
                  caller's share, it stays charged to the previous writer.
                - A member value with the name of the [address range](set_address_range.md) is that member's address. Its content is an IP address of the
                  range or the offset in it, and is stored as the offset.
                """,
            Events = [new("value.set", "The value changes, and its name is not `quiet`.")],
            MayYieldNoEvent = true,
            Answer = new() { ["name"] = "The name of the value.", ["existing"] = "True if the scope had a value with this name before." },
        },
        new("allocate_value")
        {
            Purpose = "Use it to give each machine an address. The number is stored as a decimal string, so you can assign or move one with "
                + "[`set_value`](set_value.md), and look up its holder with [`find_value`](find_value.md).",
            Callers = Writers,
            Methods = ["AllocateValueAsync"],
            Tool = ["value allocate"],
            Fields = new()
            {
                ["network_id"] = "The member's network. If omitted, the holder is the node.",
                ["node_id"] = "The node that gets the number.",
                ["name"] = "A name that is declared as unique.",
                ["first"] = "The lowest number of the range, from 0 to 4 294 967 295.",
                ["last"] = "The highest number of the range. It must not be less than `first`.",
            },
            Rejections =
            [
                .. StoreGate,
                new(ValueNotUnique, "The name is not declared as unique."),
                new(ValueInvalid, "The holder has a value with this name that is not a number."),
                new(RangeFull, "The holder has no number, and every number in the range is taken."),
                new(NotAuthorized, "The number is new, and the `scopes` of the declaration do not allow this kind of scope."),
                new(ValueTooLarge, "The number is new, and has more digits than the declared `max_bytes`."),
                new(TooManyValues, "The number is new, and its node or member has 64 values."),
                new(ValuesFull, "The number is new, and would exceed the capacity limits described for [`set_value`](set_value.md)."),
            ],
            WhenFull = $"{FullState.Growth} Requests for a holder that already has a value with this name are exempt.",
            Effects = """
                - A holder that already has a number keeps it, even if it is outside the range. To allocate a different one, remove the value first.
                - Otherwise, the holder gets a free number, stored as a string. Member numbers are unique within their network, and node numbers across all
                  nodes.
                - The search starts after the number last allocated for this name and network, and wraps around at the end of the range. If that number came
                  from another range, the search can start anywhere. The 16 most recently released numbers are reused only when no other is free.
                - The number is released when its holder is deleted. A suspended holder keeps it, and so does an expired holder until it is deleted.
                - In a [transaction](run_transaction.md), this step can refer to the node of an earlier enrolment, so that both take a single commit.
                - A member value with the name of the [address range](set_address_range.md) follows the [rules for addresses](../machines.md) instead. The
                  number lies within both ranges, is unique in the registry if possible, and replaces a content that is not a usable address.
                """,
            Events = [new("value.set", "The number is new, and its name is not `quiet`.")],
            MayYieldNoEvent = true,
            Answer = new()
            {
                ["number"] = "The number of the holder.",
                ["existing"] = "True if the holder already had this number.",
            },
        },
        new("remove_value")
        {
            Purpose = "The command also succeeds if the scope has no such value.",
            Callers = Writers,
            Methods = ["RemoveValueAsync"],
            Tool = ["value remove"],
            Fields = ScopeFields,
            Rejections = WriterGate,
            WhenFull = null,
            Effects = "- The value is removed, even if the `scopes` of its declaration no longer allow this kind of scope.",
            Events = [new("value.removed", "The value existed, and its name is not `quiet`.")],
            MayYieldNoEvent = true,
            Answer = new() { ["name"] = "The name of the value.", ["existing"] = "True if the scope had a value with this name." },
        },
        new("get_value")
        {
            Purpose = "See [`declare_value`](declare_value.md) for the access levels.",
            Callers = Readers,
            Methods = ["GetValueAsync"],
            Tool = ["value get"],
            Fields = ScopeFields,
            Rejections =
            [
                BadField,
                NamesBackbone,
                HiddenNetwork,
                .. HiddenScope,
                new(NotAuthorized, "The caller may not read this name in this scope."),
                new(ValueNotFound, "The scope has no value with this name."),
            ],
            Answer = ValueFields("value."),
        },
        new("find_value")
        {
            Purpose = "For example, use it to find a node by hostname. Specify exactly one of `text` and `bytes`.",
            Callers = Readers,
            Methods = ["FindValueAsync"],
            Tool = ["value find"],
            Fields = new()
            {
                ["name"] = "A name that is declared as unique.",
                ["network_id"] = "Searches this network's member values. If omitted, the query searches node, network and cluster values.",
            },
            Rejections =
            [
                BadField,
                HiddenNetworkOrBackbone,
                new(ValueNotUnique, "The name is not declared as unique."),
                new(ValueNotFound, "No value has this name and these bytes, or the caller may not read it."),
            ],
            Answer = ValueFields("value."),
        },
        new("list_values")
        {
            Purpose = "On the wire, the list is always paginated, and a page can be short or empty even though it has `next`. Without a limit, "
                + "`ListValuesAsync` fetches all pages.",
            Callers = "every caller that may see the scope. The list has only the values that the caller may read",
            Methods = ["ListValuesAsync"],
            Tool = ["value list"],
            Fields = new(ScopeFields)
            {
                ["limit"] = "The maximum number of items per page. The default is 1 000.",
                ["name"] = "Returns only values with this name.",
                ["nested"] = "For a network: true to include its members' values. For the cluster: true to include all values.",
            },
            Rejections =
            [
                BadField,
                NamesBackbone,
                new(AdminRequired, "The request has `nested` for the cluster, and the caller is not a registry admin."),
                HiddenNetwork,
                .. HiddenScope,
            ],
            Answer = new(ValueFields("values[].")) { ["values"] = "The values, ordered by network, node and name." },
        },
        new("list_value_declarations")
        {
            Purpose = "The list is not paginated.",
            Callers = Allowed.Admins,
            Methods = ["ListValueDeclarationsAsync"],
            Tool = ["value declarations"],
            Rejections = [BadField, NotAdmin],
            Answer = new()
            {
                ["declarations"] = "The [declarations](declare_value.md), ordered by name.",
                ["declarations[].name"] = "The name of the values.",
                ["declarations[].readers"] = "`admins`, `holder` or `viewers`. `peers` is reported as `holder`, with the field `peers_read` set.",
                ["declarations[].peers_read"] = "True if the declared `readers` is `peers`.",
                ["declarations[].writers"] = "`admins` or `holder`.",
                ["declarations[].max_bytes"] = "The maximum content size, or 0 for the default of 64 KiB.",
            },
        },
    ];

    /// <summary>Returns the meanings of the fields of a value in an answer.</summary>
    public static Dictionary<string, string> ValueFields(string path) => new()
    {
        [path + "network_id"] = "The scope's network, if any.",
        [path + "node_id"] = "The scope's node, if any.",
        [path + "name"] = "The name of the value.",
        [path + "text"] = "The content as a string. A value has exactly one of `text`, `bytes` and `json`.",
        [path + "revision"] = "The revision at which the value was set.",
    };
}
