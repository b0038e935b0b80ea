namespace Membership.Tests.Properties.Releases;

/// <summary>A rule that has changed on purpose.</summary>
/// <param name="Since">The first state version with the new rule.</param>
/// <param name="Name">The name in the manual.</param>
/// <param name="Explains">Checks the cause, the fact and its new value, so that the entry hides no other difference.</param>
internal sealed record IntendedDifference(uint Since, string Name, Func<Difference, bool> Explains);

/// <summary>The only ways in which ordinary use may differ from an earlier release. <c>upgrade.md</c> has the same list.</summary>
internal static class IntendedDifferences
{
    public static IReadOnlyList<IntendedDifference> All { get; } =
    [
        new(9, "Succession skips members that expire", ExpiryDifferences.SuccessionSkips),
        new(9, "A node cannot lift an imposed lease", ExpiryDifferences.LeaseStays),
        new(9, "A membership's expiry limits its member", ExpiryDifferences.MembershipLimits),
        new(11, "A node's expiry limits its member", ExpiryDifferences.NodeLimits),
        new(11, "An expiring owner cannot open its network", ExpiryDifferences.CannotOpen),
        new(11, "An expiring owner cannot give lasting roles", ExpiryDifferences.CannotGiveRole),
        new(11, "A new member inherits an expiry", ExpiryDifferences.IsInherited),
        new(11, "Setting an expiry revokes tokens", ExpiryDifferences.RevokesTokens),
        new(11, "A new key replaces tags", KeyDifferences.ReplacesTags),
        new(11, "A new key replaces a member's expiry", KeyDifferences.ReplacesExpiry),
        new(11, "A new key replaces a lease", KeyDifferences.ReplacesLease),
        new(11, "A member spends a use of a new key", KeyDifferences.SpendsUse),
        new(11, "An unapplied key does not enrol a member", KeyDifferences.ForgetsUnapplied),
        new(11, "A key refuses a removed machine", KeyDifferences.RefusesRemoved),
        new(11, "A key refuses an expired machine", KeyDifferences.RefusesExpired),
        new(11, "A returning machine keeps its expiry", KeyDifferences.KeepsExpiry),
    ];
}
