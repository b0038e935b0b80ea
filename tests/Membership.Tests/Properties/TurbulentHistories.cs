using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.FsCheck;
using static Membership.Testing.FsCheck.Generators;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Tests.Properties;

/// <summary>Histories in which a few nodes are often suspended or expire, the sweep falls behind, and the clock lags, jumps ahead and is corrected.</summary>
internal static class TurbulentHistories
{
    private static readonly Limits Tight = new() { ExpiredMax = 1, SweepMax = 1, DeletedMembersMax = 1, InboxMax = 2, RenewalWaitMaxMs = 120_000 };

    private static readonly uint[] Lifetimes = [0, 20, 20, 120, 3_600, 3_600, 10_000_000];

    private static readonly Generator Turbulence = Mix(
    [
        (5, PeerGenerators.SuspendMember), (4, PeerGenerators.SuspendNode), (7, ExpiryGenerators.SetMemberExpiry), (2, ExpiryGenerators.SetNodeExpiry),
        (2, ExpiryGenerators.SetEphemeral), (3, ClockGenerators.Wait), (5, JumpOrCorrect), (2, NodeGenerators.Register), (5, Any),
        (2, TransactionGenerator.Transaction), (2, Lag),
    ]);

    private static readonly Command[] Staffed =
    [
        .. Themes.Village,
        .. from node in Enumerable.Range(4, 3) select Request.SetMember("green", $"n{node}", node == 4 ? Role.Member : Role.Admin),
        Request.SetMember("red", "n5", Role.Admin), Request.SetMember("blue", "n3", Role.Member), Request.LimitMembers("red", 4),
    ];

    /// <summary>Owners come and go.</summary>
    public static Theme Owners { get; } = Of(
        Staffed,
        (50, Turbulence), (14, RemoveOwner), (14, MemberGenerators.SetMember), (5, MemberGenerators.Join), (5, MemberGenerators.Transfer),
        (2, MemberGenerators.Kick), (2, MemberGenerators.Promote), (2, MemberGenerators.Demote));

    /// <summary>Four networks compete for inboxes that hold two invites.</summary>
    public static Theme Inboxes { get; } = Of(
        [
            .. Themes.Nodes(5),
            new ForClubs(4, club => Request.Create(club, "n1", JoinRule.Invite, enterprise: true)),
            new ForClubs(4, club => Request.SetMember(club, "n2", Role.Admin)),
            Request.SetJoinRule("club4", JoinRule.Approval), Request.SetAdminToken("club1") with { Sender = "n1" },
        ],
        (36, Turbulence), (40, Invite), (14, ActOnInvite), (3, ClockGenerators.ToEndOfInvite), (2, MemberGenerators.Leave), (2, MemberGenerators.SetMember));

    /// <summary>Transactions name expired members that the sweep has not deleted yet, while networks open, close and are deleted.</summary>
    public static Theme Unswept { get; } = Of(
        Staffed,
        (40, Turbulence), (30, ActOnExpiredMember), (10, RemoveOwner), (12, MemberGenerators.SetMember), (4, DeleteWithMembers),
        (2, NetworkGenerators.Create), (4, NetworkGenerators.OpenOrClose));

    /// <summary>All network ids are taken, so each new network reuses the id of a deleted one, often before the sweep has removed its members.</summary>
    public static Theme ReusedIds { get; } = Of(
        Tight with { MaxNetworkId = 4 },
        [.. Staffed, Request.SetExprPolicy("red", "one")],
        (25, Turbulence), (30, ReplaceNetwork), (18, MemberGenerators.SetMember), (5, MemberGenerators.Join), (10, InviteGenerators.Invite),
        (4, InviteGenerators.Respond), (4, NetworkGenerators.SetExprPolicy), (4, NetworkGenerators.SetPolicy), (3, NetworkGenerators.Rename));

    public static Theme[] All => [Owners, Inboxes, Unswept, ReusedIds];

    private static Theme Of(Command[] opening, params (int Weight, Generator Generate)[] weights) => Of(Tight, opening, weights);

    private static Theme Of(Limits limits, Command[] opening, params (int Weight, Generator Generate)[] weights) =>
        new(opening, new(50, Mix(weights)) { Lifetimes = Lifetimes }, limits);

    // A new leader's clock can be behind cluster time.
    private static Gen<Command> Lag(Picker pick) => Gen.Elements<Command>(new Advance(-1), new Advance(-5_000), new Advance(-60_000));

    private static Gen<Command> ReplaceNetwork(Picker pick) =>
        pick.State.Tables.FreedIds.IsEmpty ? DeleteWithMembers(pick) : NetworkGenerators.Create(pick);

    public static Gen<Command> JumpOrCorrect(Picker pick)
    {
        if (pick.History.Clock < pick.State.ClusterTime) return ClockGenerators.Correct(pick);
        if (pick.State.Header.Hold.IsActive) return Gen.Constant<Command>(new Advance(History.Start - pick.History.Clock));
        return Gen.Elements<Command>(new Advance(7_200_000), new Advance(Tight.InviteTtlMs + 1));
    }

    private static Gen<Command> RemoveOwner(Picker pick) =>
        from network in pick.Network(network => network.Members > 1)
        from owner in pick.Member(network, Role.Owner)
        from request in pick.Find(network) is { Enterprise: false }
            ? Gen.Constant(Request.Leave(network, owner))
            : Gen.Elements(Request.Deregister(owner), Request.SetMemberExpiry(network, owner, TimeSpan.FromSeconds(1)))
        select (Command)(request with { Sender = Request.Admin });

    private static Gen<Command> DeleteWithMembers(Picker pick) =>
        pick.Network(network => network.Members > 3).Select(Command (network) => Request.Delete(network));

    private static Gen<Command> ActOnExpiredMember(Picker pick) => Prefer(
        100, StoredRecords.Of(pick.State).ExpiredMembers.SelectMany(member => TransactionsFor(pick, member)), () => ExpiryGenerators.SetMemberExpiry(pick));

    private static IEnumerable<Command> TransactionsFor(Picker pick, StoredMember member)
    {
        var (network, node, key) = (pick.Names.Of(member.Network), pick.Names.Of(member.Node), $"rotated{pick.History.Steps.Count}");
        List<(Request[] Steps, string Name)> namings = [([], node), ([Request.Register(node)], "@0")];

        // Older versions are known to break invariants when a transaction names a node by a key that it has just rotated.
        if (pick.State.Version >= StateVersions.RotatedKeysInTransactions) namings.Add(([Request.RotateKey(node, key), Request.Register(key)], "@1"));
        return from naming in namings
               from step in StepsFor(network, naming.Name)
               select Request.Transaction(Request.Admin, [], [.. naming.Steps, step]);
    }

    private static Request[] StepsFor(string network, string node) =>
    [
        Request.SetMemberExpiry(network, node, Expiry.Never), Request.SetMemberExpiry(network, node, TimeSpan.FromHours(1)), Request.Transfer(network, node),
        Request.SetMember(network, node, Role.Owner), Request.SetMember(network, node, Role.Member), Request.Join(network, node), Request.Kick(network, node),
        Request.SuspendMember(network, node), Request.Deregister(node),
    ];

    private static Gen<Command> Invite(Picker pick) =>
        from network in pick.Network()
        from inviter in Gen.Frequency((4, pick.Member(network, Role.Admin)), (1, pick.Node()))
        from target in Prefer(50, ["n5"], () => pick.Outsider(network))
        from sender in Prefer(85, [inviter, inviter, Request.Admin], () => Gen.Constant($"{Senders.NetworkAdmin} club1"))
        select (Command)(Request.Invite(network, inviter, target) with { Sender = sender });

    // Includes the paused and expired invites that no inbox shows.
    private static Gen<Command> ActOnInvite(Picker pick) =>
        Prefer(100, StoredRecords.Of(pick.State).Invites.SelectMany(invite => CommandsFor(pick.Names, invite)), () => Invite(pick));

    private static Command[] CommandsFor(Names names, StoredInvite invite)
    {
        var (network, target, inviter) = (names.Of(invite.Network), names.Of(invite.Target), names.Of(invite.Inviter));
        return
        [
            .. Enumerable.Repeat(Request.Respond(network, target, accept: true), 4),
            Request.Respond(network, target, accept: false), Request.Revoke(network, target), Request.SetMember(network, target, Role.Member),
            Request.Demote(network, inviter), Request.Kick(network, inviter), Request.SuspendMember(network, inviter), Request.Deregister(inviter),
        ];
    }
}
