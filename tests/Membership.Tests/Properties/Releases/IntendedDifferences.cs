namespace Membership.Tests.Properties.Releases;

/// <summary>A rule that has changed on purpose.</summary>
/// <param name="First">The first state version whose results differ from today's.</param>
/// <param name="Last">The last such version.</param>
/// <param name="Name">The name in the manual.</param>
/// <param name="Explains">Checks the cause, the fact and its new value, so that the entry hides no other difference.</param>
internal sealed record IntendedDifference(uint First, uint Last, string Name, Func<Difference, bool> Explains)
{
    public string Versions => First == Last ? $"{First}" : $"{First} to {Last}";
}

/// <summary>The only ways in which ordinary use may differ from an earlier release. <c>earlier-versions.md</c> has the same list.</summary>
internal static class IntendedDifferences
{
    public static IReadOnlyList<IntendedDifference> All { get; } =
    [
        new(7, 11, "Succession skips guests", SuccessionDifferences.SkipsGuest),
        new(7, 8, "Succession prefers members that never expire", SuccessionDifferences.PrefersLasting),
        new(9, 11, "Succession prefers an admin whose node expires", SuccessionDifferences.PrefersAdmin),
        new(7, 8, "A node cannot lift an imposed lease", NodeExpiryDifferences.LeaseStays),
        new(7, 8, "A guest cannot extend access", GuestDifferences.CannotExtend),
        new(7, 10, "A guest's admin token cannot extend access", GuestDifferences.TokenCannotExtend),
        new(7, 10, "A guest cannot open its network", GuestDifferences.CannotOpen),
        new(7, 10, "A guest cannot give lasting roles", GuestDifferences.CannotPromote),
        new(7, 10, "A new member inherits a guest's expiry", GuestDifferences.IsInherited),
        new(7, 10, "Tokens expire with their setter", GuestDifferences.TokensEnd),
        new(7, 12, "Removing a guest revokes its tokens", GuestDifferences.RemovalRevokesTokens),
        new(11, 11, "Setting an expiry revokes no token", NodeExpiryDifferences.KeepsTokens),
        new(11, 11, "A node's expiry forbids nothing", NodeExpiryDifferences.ForbidsNothing),
        new(11, 11, "A node's expiry is not inherited", NodeExpiryDifferences.IsNotInherited),
        new(11, 11, "Every owner can transfer its network", NodeExpiryDifferences.AllowsTransfer),

        new(10, 10, "A key replaces tags that no caller has set", KeyDifferences.ReplacesTags),
        new(10, 10, "A key replaces an expiry that a key has given", KeyDifferences.ReplacesExpiry),
        new(10, 10, "A key replaces a lease that no caller has set", KeyDifferences.ReplacesLease),
        new(10, 10, "A member spends a use of a new key", KeyDifferences.SpendsUse),
        new(11, 11, "A key keeps what a caller has set", KeyDifferences.KeepsSetting),
        new(11, 11, "A key applies each term that it can", KeyDifferences.AppliesSomeTerms),

        new(7, 10, "A key rejects a removed machine", RemovalDifferences.RefusesRemoved),
        new(7, 10, "A key rejects an expired machine", RemovalDifferences.RefusesExpired),
        new(7, 10, "A returning machine keeps its expiry", RemovalDifferences.KeepsExpiry),
        new(10, 11, "A lift lets a machine return", RemovalDifferences.IsLifted),
        new(10, 11, "A readmitted machine can enrol", RemovalDifferences.IsReadmitted),
        new(11, 11, "A removal covers all keys of a machine", RemovalDifferences.CoversEarlierKey),
        new(11, 11, "A cleanup or a lapsed lease makes no removal", RemovalDifferences.ForgetsLapse),
        new(11, 11, "A node's expiry stays with the node", RemovalDifferences.KeepsExpiryOfNode),
        new(7, 12, "An admin's expiry holds with every key", KeptExpiryDifferences.Holds),
    ];

    /// <summary>Returns the entry that explains a difference; null when none does.</summary>
    public static IntendedDifference? Find(Difference difference)
    {
        var version = difference.Released.After.Version;
        return All.FirstOrDefault(entry => entry.First <= version && version <= entry.Last && entry.Explains(difference));
    }
}
