using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The entries after <see cref="Enrolment"/> that let a key remember a kicked node and a deregistered key pair.</summary>
    public static byte[][] RememberedMachines =>
    [
        Upgrade(11),
        Entry(
            9000,
            Admin(43, new EnrolNode(Key(41), Ops, 10, Verifier(4).Mac)),
            Admin(44, new EnrolNode(Key(42), Ops, 10, Verifier(4).Mac)),
            Admin(45, new KickMember(Ops, new(8))),
            Admin(46, new DeregisterNode(new(9))),
            Node(2, 9, new SetNetworkAdminToken(Lab, Verifier(6)))),
    ];

    /// <summary>The entries that migrate this memory, and add setters and a removal with both expiries.</summary>
    public static byte[][] Removals =>
    [
        Upgrade(12),
        Entry(
            10_000,
            Admin(47, new EnrolNode(Key(43), Ops, 10, Verifier(4).Mac)),
            Node(1, 9, new SetMemberExpiry(Ops, new(10), TimeSpan.FromHours(1))),
            Admin(48, new SetNodeExpiry(new(10), TimeSpan.FromHours(2))),
            Admin(49, new DeregisterNode(new(10)) { AllowReturn = true }),
            Admin(50, new LiftRemoval(Ops, Key(41))),
            Admin(51, new EnrolNode(Key(44), Ops, 10, Verifier(4).Mac)),
            Node(1, 10, new SetMemberTags(Ops, new(11), ["web"]))),
    ];

    /// <summary>The entry after <see cref="Removals"/> that adds peer rules, both kinds of suspension, a suspended key pair and a released number.</summary>
    public static byte[] PeersAndNumbers => Entry(
        11_000,
        Admin(52, new SetPeerRules(Ops, new(new TagPair("web", "db")))),
        Admin(53, new DeclareValue(new("address") { Unique = true })),
        Admin(54, new AllocateValue(Scope.Of(Ops, new(11)), "address", 5, 9)),
        Admin(55, new AllocateValue(Scope.Of(Ops, new(1)), "address", 5, 9)),
        Admin(56, new SetMemberSuspended(Ops, new(11), true)),
        Admin(57, new KickMember(Ops, new(11))),
        Admin(58, new SetMemberSuspended(Ops, new(2), true)),
        Admin(59, new SetNodeSuspended(new(3), true)));
}
