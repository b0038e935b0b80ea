using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the tags of members.</summary>
internal static class TagCatalogue
{
    private const string Setter = """
        - The caller becomes the setter of the member's whole list, even if nothing changes. A new join key then no longer
          [replaces the tags](../admission.md#enrolling-again).
        """;

    private static EventRow TagsChanged { get; } = new(
        "member_tags.changed", "The tags change. In a network with peer rules, the event has the former tags in `old_tags`.");

    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_tags")
        {
            Purpose = "An empty list removes all tags. The network needs no enterprise flag.",
            Callers = Allowed.Managers,
            Methods = ["SetMemberTagsAsync"],
            Tool = ["member tags --set"],
            Rejections = [.. ManagerGate, .. TagChecks, TargetNotMember],
            WhenFull = $"{FullState.Growth} A request with an empty list still passes.",
            Effects = $"""
                - The member gets the tags in the order of the request, without duplicates.
                {Setter}
                """,
            Events = [TagsChanged],
            MayYieldNoEvent = true,
        },
        new("add_member_tags")
        {
            Purpose = "The member keeps its other tags.",
            Callers = Allowed.Managers,
            Methods = ["AddMemberTagsAsync"],
            Tool = ["member tags --add"],
            Rejections = [.. ManagerGate, .. TagChecks, TargetNotMember, new(TooManyTags, "The member would have more than 10 tags.")],
            Effects = $"""
                - The tags that the member lacks are appended to its list.
                {Setter}
                """,
            Events = [TagsChanged],
            MayYieldNoEvent = true,
        },
        new("remove_member_tags")
        {
            Purpose = "The member keeps its other tags.",
            Callers = Allowed.Managers,
            Methods = ["RemoveMemberTagsAsync"],
            Tool = ["member tags --remove"],
            Rejections = [.. ManagerGate, .. TagChecks, TargetNotMember],
            WhenFull = null,
            Effects = $"""
                - The member loses the tags. A tag that it lacks is ignored.
                {Setter}
                """,
            Events = [TagsChanged],
            MayYieldNoEvent = true,
        },
        new("get_member_tags")
        {
            Purpose = "A node that is not a member has no tags.",
            Callers = Allowed.Viewers,
            Methods = ["GetMemberTagsAsync", "ListMemberTagsAsync"],
            Tool = ["member tags"],
            Fields = new() { ["target_node_id"] = "The member. Without this field, or with 0, the query lists all members." },
            Rejections =
            [
                BadField,
                new(NetworkNotFound, "The network does not exist, or the caller may not see it. Or the request names the backbone, and has no target."),
                ListTooLarge,
            ],
            Answer = new()
            {
                ["target_node_id"] = "The target of the request, if it has one.",
                ["tags"] = "With a target: its tags. The list is empty if the target is not a member, and for the backbone.",
                ["members"] = "Without a target: an object that maps each member's id to its tags, in the order of joining.",
            },
        },
    ];
}
