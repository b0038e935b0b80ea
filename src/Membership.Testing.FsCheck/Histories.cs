using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using static Membership.Testing.FsCheck.Generators;

namespace Membership.Testing.FsCheck;

/// <summary>
/// The histories of each subject. A history begins with a few nodes, networks and invites. FsCheck generates each further command from the state after
/// the earlier commands. Most commands fit that state, and the others are rejected. After a failure, FsCheck shrinks the history to a few commands.
/// </summary>
/// <remarks>
/// All histories run on the newest state version. Any mutation can occur in any subject; the subjects differ in which ones they prefer.
/// </remarks>
public static class Histories
{
    /// <summary>Members come and go, and change their roles. The clock does not advance.</summary>
    public static Arbitrary<History> OfRoles { get; } = Themes.Roles.OnNewestVersion;

    /// <summary>Networks fill up and change their names, and tagged members leave and return. The clock does not advance.</summary>
    public static Arbitrary<History> OfMembers { get; } = Themes.Members.OnNewestVersion;

    /// <summary>The inbox of <c>n2</c> fills up, and the clock moves to the end of invites.</summary>
    public static Arbitrary<History> OfInboxes { get; } = Themes.Inboxes.OnNewestVersion;

    /// <summary>Every request that a client can send. The clock does not advance.</summary>
    public static Arbitrary<History> OfRequests { get; } = Themes.Requests.OnNewestVersion;

    /// <summary>Every request, a moving clock, nodes and memberships that expire, and snapshots.</summary>
    public static Arbitrary<History> OfEverything { get; } = Themes.Everything.OnNewestVersion;

    /// <summary>Half of the commands are transactions, whose conditions also compare revisions. Nodes and memberships do not expire.</summary>
    public static Arbitrary<History> OfTransactions { get; } = Themes.Transactions.OnNewestVersion;

    /// <summary>Values collide, and their scopes come and go.</summary>
    public static Arbitrary<History> OfValues { get; } = Themes.Values.OnNewestVersion;

    /// <summary>Every request, while networks open and close.</summary>
    public static Arbitrary<History> OfEvents { get; } = Themes.Events.OnNewestVersion;

    /// <summary>
    /// Histories from an empty state with any limits, and with every mistake that a log can have. Each history multiplies the weights by other factors, so
    /// that some histories have long runs of rare commands. Half of the histories reach the newest state version early.
    /// </summary>
    internal static Arbitrary<History> OfMistakes(Gen<Limits> limits, int length, params Request[] undecodable) => Shrinking(
        from chosen in limits
        from factors in Gen.Elements(1, 2, 2, 2, 6).ArrayOf(Weighted.Length)
        from lifetimes in Gen.Elements(0, 40, 160)
        from upgrades in Gen.Elements(1, 20)
        let weights = Weighted.Zip(factors, (row, factor) => (row.Weight * factor, row.Generate))
        let subject = WithMistakes(length, Mix([.. weights, (lifetimes, AboutLifetimes())])) with { Upgrades = upgrades, Undecodable = undecodable }
        from history in subject.After(History.Founded(chosen))
        select history);

    /// <summary>Histories with mistakes that have the newest state version, and mostly commands about ends, join keys and join requests.</summary>
    internal static Arbitrary<History> OfLifetimes(Limits limits, int length) => Shrinking(
        WithMistakes(length, Mix([(2, Any), (3, AboutLifetimes())])).After(History.Founded(limits).Then(new Upgrade(MembershipState.NewestVersion))));

    /// <summary>Histories with the usual opening, the newest state version, and all limits of production. So a long wait starts a hold.</summary>
    internal static Arbitrary<History> Of(Subject subject, params Command[] further) =>
        Shrinking(subject.After(History.Of(Limits.Production, [new Upgrade(MembershipState.NewestVersion), .. Themes.Village, .. further])));

    internal static Generator AboutLifetimes() => Mix(
    [
        (4, ExpiryGenerators.Lift), (8, MemberGenerators.SetMember), (9, ExpiryGenerators.SetMemberExpiry),
        (3, ExpiryGenerators.SetNodeExpiry), (3, ExpiryGenerators.SetEphemeral), (3, ExpiryGenerators.Renew), (10, JoinGenerators.CreateKey),
        (3, JoinGenerators.RevokeKey), (14, JoinGenerators.UseKey), (14, JoinGenerators.Ask), (7, JoinGenerators.Decide), (3, JoinGenerators.Withdraw),
        (10, JoinGenerators.Enrol), (2, JoinGenerators.LiftRemoval),
    ]);

    private static Subject WithMistakes(int length, Generator commands) =>
        new(length, commands) { HasMistakes = true, HasHosts = true, Lifetimes = Themes.ShortLifetimes, HasDates = true, ComparesRevisions = true };

    private static Arbitrary<History> Shrinking(Gen<History> histories) => Arb.From(histories, Shrink.Smaller);
}
