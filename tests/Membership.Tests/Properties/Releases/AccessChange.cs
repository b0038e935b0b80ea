namespace Membership.Tests.Properties.Releases;

/// <summary>Decides whether a difference between releases can give anybody more access. Anything that is not known to be stricter counts as wider.</summary>
internal static class AccessChange
{
    /// <summary>The manual promises that no upgrade from this state version or a later one widens access.</summary>
    public const uint PromisedSince = 12;

    public static bool Widens(Difference d) => d.Fact.Aspect switch
    {
        Aspect.Outcome => d.New is Code.Ok || !OnlyGrants(d.Mutation),
        Aspect.MemberExpiry or Aspect.NodeExpiry => d.NewExpiry > d.OldExpiry,
        Aspect.Role => (d.New as Role? ?? Role.None) > (d.Old as Role? ?? Role.None),
        Aspect.UsesLeft => (d.New as uint? ?? 0) > (d.Old as uint? ?? 0),
        Aspect.Suspension => d.New is null,

        // A revoked join token has a hash of zeros.
        Aspect.JoinToken => d.New is not TokenVerifier token || token.Mac != new TokenMac(new byte[TokenMac.Length]),
        Aspect.Node or Aspect.AdminToken or Aspect.JoinKey or Aspect.Invite or Aspect.JoinRequest or Aspect.Peer => d.New is not null,
        _ => true,
    };

    // Rejecting any other request, such as a kick, could leave access that the release would have revoked.
    private static bool OnlyGrants(Mutation? request) =>
        request is RegisterNode or EnrolNode or JoinWithKey or JoinNetwork or InviteToNetwork or RequestJoin or CreateJoinKey or PromoteMember
            or RespondInvite { Accept: true } or DecideJoinRequest { Approve: true };
}
