using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about invites.</summary>
internal static class InviteGenerators
{
    /// <summary>The number of networks for a full inbox, with some to spare.</summary>
    public const int Clubs = StateRules.InboxMax + 8;

    /// <summary>With a token, any node can be the inviter. Some targets have an invite already, which may have expired.</summary>
    public static Gen<Command> Invite(Picker pick) =>
        from network in pick.Network(network => network.JoinRule >= JoinRule.Invite)
        from inviter in pick.OrMistake(pick.Member(network, Role.Admin), 25, () => Gen.OneOf(pick.Member(network), pick.Node()))
        from node in Gen.Frequency((5, pick.Outsider(network)), (1, pick.Member(network)), (1, pick.Pair(Invited(pick)).Select(invite => invite.Node)))
        let request = Request.Invite(network, inviter, node)
        from sent in pick.OrMistake(pick.Send(request), 25, () => pick.From(request, pick.Manager(network)))
        select sent;

    public static Gen<Command> Respond(Picker pick) =>
        AboutInvite(pick, (network, node) => Mostly.SelectMany(accept => pick.Send(Request.Respond(network, node, accept))));

    public static Gen<Command> Revoke(Picker pick) => AboutInvite(pick, (network, node) => pick.Manage(network, Request.Revoke(network, node)));

    /// <summary>Keeps the inbox of <c>n2</c> near its limit. After the clock has moved, usually uses the inbox before a sweep can empty it.</summary>
    public static Gen<Command> FillInbox(Picker pick)
    {
        var inviter = IsSuspended(pick, "n1") ? "n3" : "n1";
        var inviteToClub =
            from club in Gen.Frequency((2, Gen.Choose(1, Clubs)), (3, Gen.Choose(StateRules.InboxMax, Clubs)))
            from node in Gen.Elements("n2", "n2", "n2", "n2", "n3")
            from sent in pick.Send(Request.Invite($"club{club}", inviter, node) with { Sender = inviter == "n1" ? inviter : Request.Admin })
            select sent;

        // The invites of n1 are paused, but still fill the inbox.
        if (inviter != "n1") return Gen.OneOf(inviteToClub, PauseOrResume(pick));
        var inbox = pick.State.Inbox(pick.Names.Nodes["n2"]);
        if (pick.History.Clock > pick.State.ClusterTime)
        {
            // A sweep removes the oldest invites, so the latest ones stay after they have expired. While n3 has older invites, all of them stay.
            var acceptLatest = Usually<Command>(inbox.TakeLast(10).Select(invite => Request.Respond(pick.Names.Of(invite.Network), "n2", true)), () => Respond(pick));
            var hasBacklog = pick.State.Inbox(pick.Names.Nodes["n3"]).Length >= pick.State.Limits.SweepMax;
            return Gen.Frequency((6, acceptLatest), (2, Respond(pick)), (hasBacklog ? 24 : 2, inviteToClub), (1, ClockGenerators.Wait(pick)));
        }

        if (inbox.Length < StateRules.InboxMax / 2)
        {
            return Gen.Choose(StateRules.InboxMax - 1, StateRules.InboxMax + 3)
                .Select(Command (count) => new ForClubs(count, club => Request.Invite(club, "n1", "n2")));
        }

        return Gen.Frequency((12, inviteToClub), (1, ClockGenerators.Wait(pick)), (7, ClockGenerators.ToEndOf(pick, [inbox[0], inbox[^1]])));
    }

    /// <summary>Suspends or resumes <c>n1</c>, which has sent most invites.</summary>
    public static Gen<Command> PauseOrResume(Picker pick) => Gen.Constant<Command>(Request.SuspendNode("n1", !IsSuspended(pick, "n1")));

    public static IEnumerable<(NetworkId Network, NodeId Node)> Invited(Picker pick)
    {
        foreach (var (node, invite) in pick.Invites()) yield return (invite.Network, node);
    }

    private static bool IsSuspended(Picker pick, string node) => pick.State.AsAdmin().GetNode(pick.Names.Nodes[node]).Answer is { IsSuspended: true };

    private static Gen<Command> AboutInvite(Picker pick, Func<string, string, Gen<Command>> command) => Usually([false], () => Gen.Constant(true))
        .SelectMany(isBlind => isBlind || Invited(pick).Any() ? pick.Pair(Invited(pick)).SelectMany(invite => command(invite.Network, invite.Node)) : Invite(pick));
}
