using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The entries after <see cref="KeptExpiries"/> that give two networks to the registry, and record a renewal.</summary>
    public static byte[][] RegistryOwner =>
    [
        Upgrade(14),
        Entry(
            12_000,
            Admin(55, new CreateNetwork { Name = "fleet" }),
            Admin(56, new TransferOwnership(Ops, NodeId.Nobody) { ToRegistry = true }),
            Admin(57, new EnrolNode(Key(45), Ops, 10, Verifier(4).Mac))),
    ];

    /// <summary>The entry after <see cref="RegistryOwner"/> that leaves a machine waiting for approval, and a removal without keys.</summary>
    public static byte[] Approval => Entry(
        13_000,
        Admin(58, Permissive.JoinKey(Ops, 20, Verifier(5)) with { Enrols = true, RequiresApproval = true }),
        Admin(59, new EnrolNode(Key(46), Ops, 20, Verifier(5).Mac)),
        Admin(60, new RegisterNode(Key(47))),
        Admin(61, new SetMember(Ops, new(14), Role.Member)),
        Admin(62, new KickMember(Ops, new(14))));
}
