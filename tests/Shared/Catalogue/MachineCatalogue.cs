using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the approval, names and addresses of machines.</summary>
internal static class MachineCatalogue
{
    private const string NameRule = "1 to 63 bytes of `a-z 0-9 -`, without `-` at either end, and not only digits";

    private static EventRow[] RangeEvents { get; } =
    [
        new("value.declared", "The value name was not declared as unique."),
        new("value.removed", "For each value that is deleted because it duplicates another."),
        new("address_range.set", "The range or the value name changes, or is stored for the first time."),
        new("value.set", "For each member that gets a new number, unless the value name is `quiet`."),
    ];

    private static EventRow Finished { get; } = new("enrolment.finished", "For each member that no longer waits for its enrolment steps.");

    public static CommandEntry[] Entries { get; } =
    [
        new("approve_member")
        {
            Purpose = "First compare the key's fingerprint in the [member list](list_nodes.md) with the one that the machine prints. To decline a machine, "
                + "[kick](kick_member.md) it.",
            Callers = Allowed.Managers,
            Methods = ["ApproveMemberAsync"],
            Tool = ["member approve"],
            Rejections =
            [
                .. ManagerGate,
                TargetNotMember,
                new(Suspended, "The target's membership or node is suspended. Waiting for approval does not count as a suspension here."),
                new(CannotKickAdmin, "The waiting member has the `admin` role, and the caller or its token has the `admin` role."),
            ],
            WhenFull = FullState.Reserve,
            Effects = $"""
                - A member that [waits for approval](../admission.md#approval) becomes active, and any earlier removal of its key pair is cleared.
                {Activated}
                - If the caller is a [guest](../admission.md#guests), the member gets the guest's expiry, unless it has an earlier one.
                - For an active member, the command succeeds and changes nothing. It does not require the enterprise flag.
                """,
            Events =
            [
                new("member.suspension_set", "The member was waiting."),
                .. Activation,
                new("member.expiry_set", "The member inherits the expiry of a guest."),
            ],
            MayYieldNoEvent = true,
        },
        new("rename_member")
        {
            Purpose = "A member otherwise gets its [name](../machines.md) from its machine's host name.",
            Callers = Allowed.Managers,
            Methods = ["RenameMemberAsync"],
            Tool = ["member rename"],
            Fields = new() { ["name"] = $"The new name: {NameRule}." },
            Rejections =
            [
                .. ManagerGate,
                new(MemberNameInvalid, $"The name is not {NameRule}."),
                TargetNotMember,
                new(ApprovalPending, "The target waits for approval, so it cannot reserve a name."),
                new(MemberNameTaken, "Another member of the network has this name."),
            ],
            Effects = """
                - The member gets the name in this network, and its former name becomes free.
                - The name lasts as long as the membership. Neither a new host name nor a re-enrolment replaces it.
                """,
            Events = [new("member.renamed", "The name changes.")],
            MayYieldNoEvent = true,
        },
        new("set_address_range")
        {
            Purpose = "To learn how many members would move, send it as a [dry run](dry_run.md) first.",
            Callers = Allowed.Admins,
            Methods = ["SetAddressRangeAsync"],
            Tool = ["address-range set"],
            Fields = new()
            {
                ["range"] = "An IPv4 or IPv6 range in CIDR notation with at least four addresses, or `none` to serve no addresses.",
                ["value_name"] = "The member value that holds each machine's offset in the range. The default is the stored name, or else `address.number`.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(ValueNameInUse, "The request changes `value_name` while members have numbers under the stored range."),
                new(RangeFull, "A member's number is beyond the new range, and no number of that range is free in all its networks."),
            ],
            WhenFull = $"{FullState.Growth} Changing a stored range under the same value name may also use the reserve above the limit.",
            Effects = """
                - Every host serves this range from now on, whatever its own options say. The first and the last address of the range stay unused.
                - A member's address is the range's first address plus its number. So a range with another first address moves every member, and one with
                  the same first address moves only those whose number no longer fits. They get [a free one](../machines.md).
                - The value name is declared as unique if it is not yet. A new declaration allows only member values, which peers can read. If two members of
                  a network have the same content, the one with the lower node id keeps it.
                - If the registry had no range and no numbers, each active member other than an owner gets an address. With more than 10 000 memberships, or
                  if numbers exist, a member without one gets it when its machine next renews.
                - With `none`, the numbers stay as ordinary values, so setting the former range again restores the addresses.
                """,
            Events = RangeEvents,
            MayYieldNoEvent = true,
            Answer = new() { ["moved"] = "The number of members whose address has changed or is gone. A first address does not count." },
        },
        new("get_address_range")
        {
            Purpose = "A conflict is a peer that one machine does not get, because it already has the peer's address for another node.",
            Callers = Allowed.Admins,
            Methods = ["GetAddressRangeAsync"],
            Tool = ["address-range get"],
            Rejections = [BadField, NotAdmin],
            Effects = "- If two nodes share an address, the query reads every membership.",
            Answer = new()
            {
                ["stored"] = "False until a host or an admin has stored a range. Until then, each host serves the range of its own options.",
                ["range"] = "The range in CIDR notation. Absent if none is stored, or if it is `none`.",
                ["conflicts[].node_id"] = "The machine that does not get the peer.",
                ["conflicts[].network_id"] = "The network that they share.",
                ["conflicts[].target_node_id"] = "The peer. Remove or change its address to fix the conflict.",
                ["conflicts[].ip_address"] = "The peer's address.",
            },
        },
    ];

    /// <summary>The mutations that only the machine routes propose. They are not commands of the protocol, so they have no pages.</summary>
    public static CommandEntry[] OfHosts { get; } =
    [
        new("claim_host_name")
        {
            Purpose = "Stores a machine's host name, from which its memberships without a name get theirs.",
            Callers = Allowed.NodeOrAdmins,
            Methods = [],
            Tool = [],
            Rejections = [BadField, NotNodeOrAdmin, UnknownNode],
            Events = [Activation[0]],
            MayYieldNoEvent = true,
        },
        new("finish_enrolment")
        {
            Purpose = "Precedes a host's enrolment steps in their transaction, and succeeds once for each membership.",
            Callers = Allowed.Admins,
            Methods = [],
            Tool = [],
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotAdmin,
                UnknownNetwork,
                TargetNotMember,
                new(Suspended, "The target is suspended, or waits for approval."),
                new(AlreadyMember, "The target does not wait for the steps of this join key."),
            ],
            WhenFull = null,
            Events = [Finished, .. Activation],
        },
        new("serve_machines")
        {
            Purpose = "Stores the first range, and whether the hosts have enrolment steps.",
            Callers = Allowed.Admins,
            Methods = [],
            Tool = [],
            Rejections = [BadField, NotAdmin],
            WhenFull = null,
            Events = [.. RangeEvents, Finished, Activation[0]],
            MayYieldNoEvent = true,
        },
    ];
}
