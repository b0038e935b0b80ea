using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>Continues the story with the records and fields of state version 7.</summary>
    public static byte[][] LogOfVersion7 =>
    [
        .. LogOfVersion5,
        Upgrade(7),
        Entry(
            5000,
            Admin(17, GoldenProposals.FullKey with { AuditReason = "new räck" }),
            Node(2, 8, Permissive.JoinKey(Lab, 7, Verifier(5))),
            Admin(18, new JoinWithKey(new(4), Ops, GoldenProposals.FullKey.KeyId, Verifier(4).Mac)),
            Admin(19, new SetJoinRule(Lab, JoinRule.Approval)),
            Admin(20, new RequestJoin(new(5), Lab)),
            Admin(21, new SetNodeEphemeral(new(5), 300)),
            Admin(22, new SetNodeExpiry(new(4), TimeSpan.FromDays(2))),
            Admin(23, new SetMemberExpiry(Lab, new(3), TimeSpan.FromSeconds(1))),
            Admin(24, new RotateSigningKey(false))),
        Entry(7000, Admin(25, new RenewNode(new(5)))),
    ];
}
