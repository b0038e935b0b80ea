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
/// Every mutation occurs in each subject, and the subjects differ in the mutations that they prefer. A history can have an older state version, as a cluster
/// of an earlier release has. It then has only the commands of that version.
/// </remarks>
public static class Histories
{
    // Many of these ends come within one history.
    private static readonly uint[] ShortLifetimes = [0, 0, 1, 4, 20, 20, 40, 120];

    private static readonly Command[] Village =
    [
        .. Nodes(6),
        Request.Create("red", "n1", JoinRule.Open, enterprise: true),
        Request.Create("green", "n2", JoinRule.Open, enterprise: false),
        Request.Create("blue", "n1", JoinRule.Invite, enterprise: true),
        Request.Join("red", "n3"), Request.Join("red", "n4"), Request.Join("green", "n3"),
        Request.Invite("blue", "n1", "n4"), Request.Invite("blue", "n1", "n5"), Request.Invite("blue", "n1", "n6"),
        Request.PreAssign("red", "ann", Role.Admin), Request.CreateKey("green", 1),
        Request.Create("gold", "n2", JoinRule.Approval, enterprise: true), Request.AskToJoin("gold", "n5"), Request.AskToJoin("gold", "n6"),
        Request.Declare("host", unique: true), Request.SetValue(new(Node: "n3"), "host", "1"),
    ];

    // The older invites of n3 fill one sweep. So the invites of n2 are still in the state when the first request after their end arrives.
    private static readonly Command[] Clubs =
    [
        .. Nodes(3),
        new ForClubs(InviteGenerators.Clubs, club => Request.Create(club, "n1", JoinRule.Invite, enterprise: true)),
        .. Enumerable.Range(InviteGenerators.Clubs - 3, 4).Select(number => Request.SetJoinRule($"club{number}", JoinRule.Approval)),
        new ForClubs(Limits.Production.SweepMax, club => Request.Invite(club, "n1", "n3")), new Advance(1), new Tick(),
    ];

    /// <summary>Members come and go, and change their roles. The clock stands still.</summary>
    public static Arbitrary<History> OfRoles { get; } = Of([.. Village, Request.SetNodeExpiry("n3", TimeSpan.FromDays(1))], new(30, Mix(
    [
        (20, Any), (2, NodeGenerators.Register), (4, NodeGenerators.Deregister), (4, NodeGenerators.SetExternalId), (13, MemberGenerators.Join),
        (9, MemberGenerators.Leave), (4, MemberGenerators.Kick), (6, MemberGenerators.Promote), (1, MemberGenerators.Demote), (4, MemberGenerators.Transfer),
        (9, MemberGenerators.SetMember), (3, ExpiryGenerators.SetMemberExpiry), (2, JoinGenerators.UseKey), (2, JoinGenerators.Decide),
        (14, TransactionGenerator.Transaction),
    ])));

    /// <summary>Networks fill up and change their names, and tagged members leave and return. The clock stands still.</summary>
    public static Arbitrary<History> OfMembers { get; } = Of(Village, new(30, Mix(
    [
        (16, Any), (4, NetworkGenerators.Create), (1, NetworkGenerators.Delete), (7, NetworkGenerators.Rename), (9, NetworkGenerators.SetPolicy),
        (11, MemberGenerators.Join), (2, MemberGenerators.Leave), (2, MemberGenerators.Kick), (5, MemberGenerators.SetTags), (4, MemberGenerators.AddTags),
        (8, MemberGenerators.MoveTagged), (7, InviteGenerators.Invite), (7, InviteGenerators.Respond), (14, TransactionGenerator.Transaction),
    ])));

    /// <summary>The inbox of <c>n2</c> fills up, and the clock moves to the end of invites.</summary>
    public static Arbitrary<History> OfInboxes { get; } =
        Of(Clubs, new(20, Mix([(14, InviteGenerators.FillInbox), (3, Any), (2, TransactionGenerator.Transaction)])));

    /// <summary>Every request that a client can send. The clock stands still.</summary>
    public static Arbitrary<History> OfRequests { get; } = Of(Village, new(30, Any));

    /// <summary>Every request, a moving clock, nodes and memberships that expire, and snapshots.</summary>
    public static Arbitrary<History> OfEverything { get; } = Of(
        Village,
        new(30, Mix([(84, Any), (6, ClockGenerators.Wait), (3, ClockGenerators.ToEndOfInvite), (8, _ => Gen.Constant<Command>(new SendSnapshot()))]))
        {
            Lifetimes = ShortLifetimes,
            HasDates = true,
        });

    /// <summary>Half of the commands are transactions, whose conditions also compare revisions. Nodes and memberships do not expire.</summary>
    public static Arbitrary<History> OfTransactions { get; } = Of(
        Village,
        new(20, Mix(
        [
            (80, Any), (8, NodeGenerators.Register), (12, NetworkGenerators.Create), (3, NodeGenerators.SetTaskExec), (2, NodeGenerators.RotateKey),
            (6, NetworkGenerators.OpenOrClose), (12, ValueGenerators.Set), (2, ClockGenerators.ToEndOfInvite), (105, TransactionGenerator.Transaction),
        ]))
        {
            Lifetimes = [0],
            ComparesRevisions = true,
        },
        isAlwaysNewest: true);

    /// <summary>Values collide, and their scopes come and go.</summary>
    public static Arbitrary<History> OfValues { get; } = Of(
        Village,
        new(35, Mix(
        [
            (6, Any), (24, ValueGenerators.Set), (4, ValueGenerators.Remove), (2, ValueGenerators.Declare), (9, ValueGenerators.SetOfMember),
            (9, ValueGenerators.EndScope), (3, NodeGenerators.Register), (3, NetworkGenerators.Create), (8, MemberGenerators.Join), (3, ClockGenerators.Wait),
            (1, ClockGenerators.ToEndOfInvite), (12, TransactionGenerator.Transaction),
        ])),
        isAlwaysNewest: true);

    /// <summary>Every request, while networks open and close.</summary>
    public static Arbitrary<History> OfEvents { get; } =
        Of(Village, new(35, Mix([(13, Any), (3, ValueGenerators.Set), (4, NetworkGenerators.OpenOrClose)])), isAlwaysNewest: true);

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
        Shrinking(subject.After(History.Of(Limits.Production, [new Upgrade(MembershipState.NewestVersion), .. Village, .. further])));

    internal static Generator AboutLifetimes() => Mix(
    [
        (4, ExpiryGenerators.Lift), (8, MemberGenerators.SetMember), (9, ExpiryGenerators.SetMemberExpiry),
        (3, ExpiryGenerators.SetNodeExpiry), (3, ExpiryGenerators.SetEphemeral), (3, ExpiryGenerators.Renew), (10, JoinGenerators.CreateKey),
        (3, JoinGenerators.RevokeKey), (14, JoinGenerators.UseKey), (14, JoinGenerators.Ask), (7, JoinGenerators.Decide), (3, JoinGenerators.Withdraw),
        (10, JoinGenerators.Enrol), (2, JoinGenerators.LiftRemoval),
    ]);

    private static Subject WithMistakes(int length, Generator commands) =>
        new(length, commands) { HasMistakes = true, Lifetimes = ShortLifetimes, HasDates = true, ComparesRevisions = true };

    private static IEnumerable<Command> Nodes(int count) => Enumerable.Range(1, count).Select(number => Request.Register($"n{number}"));

    // Histories never change, so all cases can share their openings. There is an opening for each state version, and half of the cases have the newest.
    private static Arbitrary<History> Of(Command[] opening, Subject subject, bool isAlwaysNewest = false)
    {
        Lazy<History>[] openings = [.. Enumerable.Range(1, (int)MembershipState.NewestVersion).Select(version => new Lazy<History>(() => Open((uint)version)))];
        return Shrinking(
            from isNewest in Gen.Elements(true, isAlwaysNewest)
            from first in isNewest ? Gen.Constant(openings[^1]) : Gen.Elements(openings[..^1])
            from history in subject.After(first.Value)
            select history);

        History Open(uint version) => opening.Aggregate(
            History.Of(version > 1 ? [new Upgrade(version)] : []), (history, command) => history.Supports(command) ? history.Then(command) : history);
    }

    private static Arbitrary<History> Shrinking(Gen<History> histories) => Arb.From(histories, Shrink.Smaller);
}
