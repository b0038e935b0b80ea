using FsCheck.Fluent;
using static Membership.Testing.FsCheck.Generators;

namespace Membership.Testing.FsCheck;

/// <summary>The opening commands and the weights behind each of the public <see cref="Histories"/>.</summary>
internal static class Themes
{
    // Many of these expire within one history.
    public static readonly uint[] ShortLifetimes = [0, 0, 1, 4, 20, 20, 40, 120];

    public static readonly Command[] Village =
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

    private static readonly Command[] Town =
        [.. Village, Request.CreateKey("red", 2).With(Field.Of<CreateJoinKey>("enrols node_lifetime=0s", key => key with { Enrols = true }))];

    // These commands build on each other, so their usual weights would rarely resume a member or reuse a number.
    private static readonly Generator Fleet =
        Mix([(4, JoinGenerators.Enrol), (7, PeerGenerators.SuspendMember), (2, PeerGenerators.SuspendNode), (3, ValueGenerators.Allocate)]);

    // The older invites of n3 fill one sweep. So the invites of n2 are still in the state when the first request after their end arrives.
    private static readonly Command[] Clubs =
    [
        .. Nodes(3),
        new ForClubs(InviteGenerators.Clubs, club => Request.Create(club, "n1", JoinRule.Invite, enterprise: true)),
        .. Enumerable.Range(InviteGenerators.Clubs - 3, 4).Select(number => Request.SetJoinRule($"club{number}", JoinRule.Approval)),
        new ForClubs(Limits.Production.SweepMax, club => Request.Invite(club, "n1", "n3")), new Advance(1), new Tick(),
    ];

    public static Theme Roles { get; } = new([.. Town, Request.SetNodeExpiry("n3", TimeSpan.FromDays(1))], new(34, Mix(
    [
        (20, Any), (2, NodeGenerators.Register), (4, NodeGenerators.Deregister), (4, NodeGenerators.SetExternalId), (13, MemberGenerators.Join),
        (9, MemberGenerators.Leave), (4, MemberGenerators.Kick), (6, MemberGenerators.Promote), (1, MemberGenerators.Demote), (4, MemberGenerators.Transfer),
        (9, MemberGenerators.SetMember), (3, ExpiryGenerators.SetMemberExpiry), (2, JoinGenerators.UseKey), (2, JoinGenerators.Decide),
        (2, NetworkGenerators.Create), (14, TransactionGenerator.Transaction), (14, Fleet),
    ])));

    public static Theme Members { get; } = new(Town, new(34, Mix(
    [
        (16, Any), (4, NetworkGenerators.Create), (1, NetworkGenerators.Delete), (7, NetworkGenerators.Rename), (9, NetworkGenerators.SetPolicy),
        (11, MemberGenerators.Join), (2, MemberGenerators.Leave), (2, MemberGenerators.Kick), (5, MemberGenerators.SetTags), (4, MemberGenerators.AddTags),
        (8, MemberGenerators.MoveTagged), (7, InviteGenerators.Invite), (7, InviteGenerators.Respond), (14, TransactionGenerator.Transaction), (14, Fleet),
    ])));

    public static Theme Inboxes { get; } =
        new(Clubs, new(22, Mix([(14, InviteGenerators.FillInbox), (3, Any), (2, TransactionGenerator.Transaction), (2, InviteGenerators.PauseOrResume)])));

    public static Theme Requests { get; } = new(Town, new(35, Mix([(6, Any), (1, Fleet)])));

    public static Theme Everything { get; } = new(
        Town,
        new(35, Mix(
        [
            (84, Any), (16, Fleet), (6, ClockGenerators.Wait), (3, ClockGenerators.ToEndOfInvite), (8, _ => Gen.Constant<Command>(new SendSnapshot())),
        ]))
        {
            Lifetimes = ShortLifetimes,
            HasDates = true,
        });

    public static Theme Transactions { get; } = new(
        Town,
        new(22, Mix(
        [
            (80, Any), (8, NodeGenerators.Register), (12, NetworkGenerators.Create), (3, NodeGenerators.SetTaskExec), (2, NodeGenerators.RotateKey),
            (6, NetworkGenerators.OpenOrClose), (12, ValueGenerators.Set), (2, ClockGenerators.ToEndOfInvite), (120, TransactionGenerator.Transaction),
            (16, Fleet),
        ]))
        {
            Lifetimes = [0],
            ComparesRevisions = true,
        });

    public static Theme Values { get; } = new(Town, new(39, Mix(
    [
        (6, Any), (24, ValueGenerators.Set), (4, ValueGenerators.Remove), (2, ValueGenerators.Declare), (9, ValueGenerators.SetOfMember),
        (9, ValueGenerators.EndScope), (3, NodeGenerators.Register), (3, NetworkGenerators.Create), (8, MemberGenerators.Join), (3, ClockGenerators.Wait),
        (1, ClockGenerators.ToEndOfInvite), (12, TransactionGenerator.Transaction), (10, Fleet),
    ])));

    public static Theme Events { get; } = new(Town, new(39, Mix([(13, Any), (3, ValueGenerators.Set), (4, NetworkGenerators.OpenOrClose), (3, Fleet)])));

    public static IEnumerable<Command> Nodes(int count) => Enumerable.Range(1, count).Select(number => Request.Register($"n{number}"));
}
