using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The entries that add a key for enrolment, and a node that it has admitted.</summary>
    public static byte[][] Enrolment =>
    [
        Upgrade(10),
        Entry(
            8000,
            Admin(41, Permissive.JoinKey(Ops, 10, Verifier(4)) with { Enrols = true, NodeLifetimeS = 300 }),
            Admin(42, new EnrolNode(Key(40), Ops, 10, Verifier(4).Mac))),
    ];
}
