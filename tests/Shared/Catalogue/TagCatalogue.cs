using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the tags of members.</summary>
internal static class TagCatalogue
{
    private const string Setter = """
        - The caller is recorded as the setter of the member's whole tag list even if nothing changes, so a new join key will not
          [replace the tags](../admission.md#enrolling-again).
        """;

    private static EventRow TagsChanged { get; } = new(
        "member_tags.changed", "The tags change. In a network with peer rules, `old_tags` lists the previous tags.");

    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_tags")
        {
            Purpose = "An empty list removes all tags. The enterprise flag is not required.",
            Callers = Allowed.Managers,
            Methods = ["SetMemberTagsAsync"],
            Tool = ["member tags --set"],
            Rejections = [.. ManagerGate, .. TagChecks, TargetNotMember],
            WhenFull = $"{FullState.Growth} Setting an empty list is exempt.",
            Effects = $"""
                - The member's tags are replaced with those in the request, keeping their order and dropping duplicates.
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
                - Tags that the member does not already have are appended to its list.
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
                - The tags are removed from the member. Any that it does not have are ignored.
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
            Fields = new() { ["target_node_id"] = "The member. If omitted or 0, the query lists all members." },
            Rejections =
            [
                BadField,
                new(NetworkNotFound, "The network does not exist, the caller may not see it, or the request specifies the backbone without a target."),
                ListTooLarge,
            ],
            Answer = new()
            {
                ["target_node_id"] = "The target of the request, if it has one.",
                ["tags"] = "With a target: its tags. The list is empty if the target is not a member, and for the backbone.",
                ["members"] = "Without a target: an object that maps each member's id to its tags, in join order.",
            },
        },
    ];
}
