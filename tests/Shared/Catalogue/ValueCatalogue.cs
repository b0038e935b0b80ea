using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the values of the application.</summary>
internal static class ValueCatalogue
{
    private const string NameRule = "1 to 128 bytes of `a-z 0-9 . _ - / :`";

    private const string Writers = "registry admins. If the name is declared with the writers `holder`, the holder of the scope is allowed, too. This is the "
        + "node for its own values and those of its memberships. For the values of a network and its members, it is also the network's owner, its members "
        + "with the role `admin`, and its admin token";

    private const string Readers = "registry admins, and for the `readers` that the declaration of the name gives";

    private static Dictionary<string, string> ScopeFields { get; } = new()
    {
        ["network_id"] = "The network of the scope. Without this field and `node_id`, the scope is the cluster.",
        ["node_id"] = "The node of the scope. Together with `network_id`, the scope is a member.",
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
        new(NotAuthorized, "The caller is not one of the writers of the name in this scope."),
        new(NetworkNotFound, "The network of the scope does not exist."),
        .. UnknownScope,
    ];

    public static CommandEntry[] Entries { get; } =
    [
        new("declare_value")
        {
            Purpose = "Without a declaration, only registry admins read and write the values of a name. A host can send its declarations at each start.",
            Callers = Allowed.Admins,
            Methods = ["DeclareValueAsync"],
            Tool = ["value declare"],
            Fields = new()
            {
                ["name"] = $"The name of the values: {NameRule}.",
                ["unique"] = "True when no two values may have the same bytes. The values of members are compared within their network, and all other "
                    + "values with each other.",
                ["readers"] = "The level of the callers that may read: `admins` (default), `holder`, `peers` or `viewers`.",
                ["writers"] = "The level of the callers that may set and remove: `admins` (default) or `holder`.",
                ["max_bytes"] = "The size limit of a content, up to 64 KiB. The default, 0, means 64 KiB.",
                ["quiet"] = "True when changes yield neither `value.set` nor `value.removed`.",
                ["scopes"] = "The kinds of scope in which the value can be set: `cluster`, `node`, `network` and `member`. An empty list allows all.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                BadName,
                new(ValueTooLarge, "`max_bytes` is above 64 KiB."),
                new(ValueNameInUse, "`unique` changes while a value has the name."),
                new(TooManyValues, "The declaration is new, and the registry has 10 000 declarations."),
            ],
            WhenFull = $"{FullState.Growth} A request that replaces or removes a declaration still passes.",
            Effects = """
                - The request replaces all rules of the name. Existing values stay, even if the new rules would refuse them.
                - A request with only default rules removes the declaration.

                Each level of `readers` and `writers` includes the earlier ones:

                | Level | For a node's value | For a network's value | For a member's value |
                | --- | --- | --- | --- |
                | `admins` | registry admins | registry admins | registry admins |
                | `holder` | the node | the owner, the members with the role `admin`, and the admin token | all holders of the node and of the network |
                | `peers` | the node's [peers](list_peers.md) | the members that are not suspended | the member's peers in this network |
                | `viewers` | all callers | the [viewers](../queries.md#viewers) of the network | the viewers of the network |

                A value of the cluster has neither a holder nor peers. With `viewers`, all callers may read it.
                """,
            Events = [new("value.declared", "The rules change.")],
            MayYieldNoEvent = true,
            Answer = new() { ["name"] = "The name of the values." },
        },
        new("set_value")
        {
            Purpose = "A value belongs to a scope: the cluster, a node, a network or a member. The request needs exactly one of `text`, `json` and `bytes`.",
            Callers = Writers,
            Methods = ["SetValueAsync"],
            Tool = ["value set"],
            Fields = new(ScopeFields) { ["json"] = "The content as any JSON value of at most 28 levels. It is stored byte for byte." },
            Rejections =
            [
                .. WriterGate,
                new(NotAuthorized, "The `scopes` of the declaration do not allow this kind of scope."),
                new(ValueTooLarge, "The content has more bytes than the declared `max_bytes`, than 64 KiB, or than 256 under a unique name."),
                new(ValueInvalid, "The text is not UTF-8, the JSON is not valid, or the content is JSON under a unique name."),
                new(ValueTaken, "The name is unique, and another value has these bytes."),
                new(TooManyValues, "The value is new, and its node, network or member has 64 values."),
                new(
                    ValuesFull,
                    "All values together would exceed 256 MiB. A node or a network's admin token also gets this code beyond seven eighths of that size, or "
                    + "if the values that it has set last would exceed its [share](../limits.md#per-caller-shares) of `CallerBytesMax`. A replacement that is not larger "
                    + "always passes."),
            ],
            WhenFull = $"{FullState.Growth} A replacement that is not larger still passes.",
            Effects = """
                - The value is created or replaced. It ends with its node, network or member, without an event of its own.
                - If the value has this kind of content and these bytes already, the command succeeds before the check for `value_taken`, and changes nothing.
                - The value gets the revision of the command. In a transaction, this is the revision of its step, although its event has the last one.
                - The value counts towards the share of its writer, with its name, its content and 128 further bytes. If the caller has no room for a
                  replacement that is not larger, the value still counts for the previous writer.
                """,
            Events = [new("value.set", "The value changes, and its name is not `quiet`.")],
            MayYieldNoEvent = true,
            Answer = new() { ["name"] = "The name of the value.", ["existing"] = "True when the scope had a value with this name before." },
        },
        new("allocate_value")
        {
            Purpose = "Use it to give each machine an address. The value is the number in decimal digits, so [`set_value`](set_value.md) chooses or moves a "
                + "number, and [`find_value`](find_value.md) finds its holder.",
            Callers = Writers,
            Methods = ["AllocateValueAsync"],
            Tool = ["value allocate"],
            Fields = new()
            {
                ["network_id"] = "The network of the member. Without this field, the holder is the node.",
                ["node_id"] = "The node that gets the number.",
                ["name"] = "A name that is declared as unique.",
                ["first"] = "The lowest number of the range, from 0 to 4 294 967 295.",
                ["last"] = "The highest number of the range. It must not be less than `first`.",
            },
            Rejections =
            [
                .. WriterGate,
                new(ValueNotUnique, "The name is not declared as unique."),
                new(ValueInvalid, "The holder has a value with this name that is not a number."),
                new(RangeFull, "The holder has no number, and each number of the range is taken."),
                new(NotAuthorized, "The number is new, and the `scopes` of the declaration do not allow this kind of scope."),
                new(ValueTooLarge, "The number is new, and has more digits than the declared `max_bytes`."),
                new(TooManyValues, "The number is new, and its node or member has 64 values."),
                new(ValuesFull, "The number is new, and there is no room for it, as for [`set_value`](set_value.md)."),
            ],
            WhenFull = $"{FullState.Growth} A request for a holder that has a value with this name still passes.",
            Effects = """
                - A holder that has a number keeps it, even outside the range. To give it another number, remove its value first.
                - Otherwise the holder gets a free number as a text. The numbers of members are unique within their network, and those of nodes among all nodes.
                - The search continues after the number that was allocated last for this name and network, and wraps at the end of the range. If that number
                  was from another range, the search can start anywhere. It takes one of the 16 numbers that were released last only when no other is free.
                - The number ends with its holder. A suspended holder keeps it. The number of an expired holder is free once that holder has been removed.
                - In a [transaction](run_transaction.md), the step can follow an enrolment and name its node, so that both take one commit.
                """,
            Events = [new("value.set", "The number is new, and its name is not `quiet`.")],
            MayYieldNoEvent = true,
            Answer = new()
            {
                ["number"] = "The number of the holder.",
                ["existing"] = "True when the holder had this number before.",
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
            Answer = new() { ["name"] = "The name of the value.", ["existing"] = "True when the scope had a value with this name." },
        },
        new("get_value")
        {
            Purpose = "[`declare_value`](declare_value.md) describes the levels of readers.",
            Callers = Readers,
            Methods = ["GetValueAsync"],
            Tool = ["value get"],
            Fields = ScopeFields,
            Rejections =
            [
                BadField,
                NamesBackbone,
                HiddenNetwork,
                .. UnknownScope,
                new(NotAuthorized, "The caller is not one of the readers of the name in this scope."),
                new(ValueNotFound, "The scope has no value with this name."),
            ],
            Answer = ValueFields("value."),
        },
        new("find_value")
        {
            Purpose = "For example, it finds the node with a given host name. The request needs exactly one of `text` and `bytes`.",
            Callers = Readers,
            Methods = ["FindValueAsync"],
            Tool = ["value find"],
            Fields = new()
            {
                ["name"] = "A name that is declared as unique.",
                ["network_id"] = "Searches the values of this network's members. Without it, the query searches those of nodes, networks and the cluster.",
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
            Purpose = "The list always comes in pages. A page can be short or empty although it has `next`.",
            Callers = "every caller that may see the scope. The list has only the values that the caller may read",
            Methods = ["ListValuesAsync"],
            Tool = ["value list"],
            Fields = new(ScopeFields)
            {
                ["limit"] = "The largest number of items on a page. The default is 1 000.",
                ["name"] = "Selects the values with this name.",
                ["nested"] = "For a network: true to add the values of its members. For the cluster: true to add all values.",
            },
            Rejections =
            [
                BadField,
                NamesBackbone,
                new(AdminRequired, "The request has `nested` for the cluster, and the caller is not a registry admin."),
                HiddenNetwork,
                .. UnknownScope,
            ],
            Answer = new(ValueFields("values[].")) { ["values"] = "The values, ordered by network, node and name." },
        },
        new("list_value_declarations")
        {
            Purpose = "The list has no pages.",
            Callers = Allowed.Admins,
            Methods = ["ListValueDeclarationsAsync"],
            Tool = ["value declarations"],
            Rejections = [BadField, NotAdmin],
            Answer = new()
            {
                ["declarations"] = "The [declarations](declare_value.md), ordered by name.",
                ["declarations[].name"] = "The name of the values.",
                ["declarations[].readers"] = "`admins`, `holder` or `viewers`. The level `peers` appears as `holder`, because earlier clients refuse it.",
                ["declarations[].peers_read"] = "True when the level of the readers is `peers`.",
                ["declarations[].writers"] = "`admins` or `holder`.",
                ["declarations[].max_bytes"] = "The size limit of a content. It is 0 for the default, 64 KiB.",
            },
        },
    ];

    /// <summary>Returns the meanings of the fields of a value in an answer.</summary>
    public static Dictionary<string, string> ValueFields(string path) => new()
    {
        [path + "network_id"] = "The network of the scope, if it has one.",
        [path + "node_id"] = "The node of the scope, if it has one.",
        [path + "name"] = "The name of the value.",
        [path + "text"] = "The content as a text. A value has exactly one of `text`, `bytes` and `json`.",
        [path + "revision"] = "The revision that has set the value.",
    };
}
