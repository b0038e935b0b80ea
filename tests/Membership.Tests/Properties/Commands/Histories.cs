using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Move = System.Func<Membership.Tests.Properties.CommandGenerator, FsCheck.Gen<Membership.Tests.Properties.Command>>;

namespace Membership.Tests.Properties;

/// <summary>
/// The histories of each subject. A history begins with a few nodes, networks and invites. FsCheck generates each further command from the state after
/// the earlier commands. The weights say how often a subject needs each command.
/// </summary>
internal static class Histories
{
    private static readonly Command[] Village =
    [
        .. Nodes(6),
        Request.Create("red", "n1", JoinRule.Open, enterprise: true),
        Request.Create("green", "n2", JoinRule.Open, enterprise: false),
        Request.Create("blue", "n1", JoinRule.Invite, enterprise: true),
        Request.Join("red", "n3"), Request.Join("red", "n4"), Request.Join("green", "n3"),
        Request.Invite("blue", "n1", "n4"), Request.Invite("blue", "n1", "n5"), Request.Invite("blue", "n1", "n6"),
    ];

    private static readonly (int, Move)[] EveryRequest =
    [
        (2, g => g.Register()), (2, g => g.Deregister()), (3, g => g.ChangeNode()), (3, g => g.Create()), (1, g => g.Delete()), (2, g => g.Rename()),
        (4, g => g.ChangeNetwork()), (7, g => g.LimitMembers()), (9, g => g.Join()), (4, g => g.Leave()), (3, g => g.Kick()), (3, g => g.Promote()),
        (2, g => g.Demote()), (3, g => g.Transfer()), (3, g => g.Tag()), (7, g => g.Invite()), (8, g => g.Respond()), (2, g => g.Revoke()),
    ];

    /// <summary>Members come and go, and change their roles.</summary>
    public static Arbitrary<History> OfRoles { get; } = Of(
        Village, length: 30,
        (3, g => g.Register()), (4, g => g.Deregister()), (1, g => g.ChangeNode()), (1, g => g.Create()), (2, g => g.ChangeNetwork()), (14, g => g.Join()),
        (8, g => g.Leave()), (4, g => g.Kick()), (7, g => g.Promote()), (2, g => g.Demote()), (4, g => g.Transfer()), (3, g => g.Invite()),
        (3, g => g.Respond()));

    /// <summary>Networks fill up and change their names, and tagged members leave and return.</summary>
    public static Arbitrary<History> OfMembers { get; } = Of(
        Village, length: 30,
        (1, g => g.Register()), (1, g => g.Deregister()), (4, g => g.Create()), (1, g => g.Delete()), (7, g => g.Rename()), (1, g => g.ChangeNetwork()),
        (9, g => g.LimitMembers()), (12, g => g.Join()), (3, g => g.Leave()), (3, g => g.Kick()), (8, g => g.Tag()), (8, g => g.MoveTagged()),
        (8, g => g.Invite()), (8, g => g.Respond()));

    /// <summary>The inbox of <c>n2</c> fills up, and the clock moves to the end of invites.</summary>
    public static Arbitrary<History> OfInboxes { get; } = Of(
        [.. Nodes(3), new ForClubs(CommandGenerator.Clubs, club => Request.Create(club, "n1", JoinRule.Invite, enterprise: true))], length: 20,
        (1, g => g.AboutInboxes()));

    /// <summary>Every request that a client can send. The clock stands still.</summary>
    public static Arbitrary<History> OfRequests { get; } = Of(Village, length: 30, EveryRequest);

    /// <summary>Every request, a moving clock, and snapshots.</summary>
    public static Arbitrary<History> OfEverything { get; } = Of(
        Village, length: 30, [.. EveryRequest, (5, g => g.Wait()), (3, g => g.WaitForExpiry()), (8, _ => Gen.Constant<Command>(new SendSnapshot()))]);

    private static IEnumerable<Command> Nodes(int count) => Enumerable.Range(1, count).Select(number => Request.Register($"n{number}"));

    private static Arbitrary<History> Of(Command[] opening, int length, params (int Weight, Move Move)[] weights)
    {
        var moves = Gen.Frequency(weights.Select(row => (row.Weight, Gen.Constant(row.Move))));

        // Histories never change, so all cases can share their openings. There is an opening for each state version.
        var openings = new Lazy<History[]>(() =>
            [History.Of(opening), .. Enumerable.Range(2, (int)MembershipState.NewestVersion - 1).Select(v => History.Of([new Upgrade((uint)v), .. opening]))]);
        return Arb.From(
            Gen.Constant(openings).SelectMany(all => Gen.Elements(all.Value)).SelectMany(history => Continue(history, length)),
            history => Shrink.Commands([.. history.Commands]).Select(History.Of));

        Gen<History> Continue(History history, int left) => left == 0
            ? Gen.Constant(history)
            : moves.SelectMany(move => move(new(history))).SelectMany(command => Continue(history.Then(command), left - 1));
    }
}
