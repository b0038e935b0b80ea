using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The entries after <see cref="Removals"/> that migrate both expiries of a removal, and keep a third through a lifted kick.</summary>
    public static byte[][] KeptExpiries =>
    [
        Upgrade(13),
        Entry(
            11_000,
            Admin(52, new SetMemberExpiry(Ops, new(11), TimeSpan.FromHours(3))),
            Admin(53, new KickMember(Ops, new(11))),
            Admin(54, new LiftRemoval(Ops, Key(44)))),
    ];
}
