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
}
