using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about members, their roles and their tags.</summary>
internal static class MemberGenerators
{
    private static readonly Field FormerToken =
        Field.Of<JoinNetwork>("version=1", m => m with { Proof = m.Proof is { Version: not TokenProof.OfEarlierStep } held ? held with { Version = 1 } : m.Proof });

    public static Gen<Command> Join(Picker pick) =>
        from network in pick.Network(network => network.JoinRule < JoinRule.Invite)
        from node in pick.Outsider(network)
        from token in pick.OrMistake(Mostly.Select(has => has && pick.Find(network)?.JoinRule == JoinRule.Token ? Request.Secret : null), 10, "other")
        from request in pick.Spoil(Request.Join(network, node, token), token is null ? 0 : 5, FormerToken)
        from sent in pick.Send(request)
        select sent;

    public static Gen<Command> Leave(Picker pick) =>
        from network in pick.Network(network => network.Members > 1 || !network.Enterprise)
        from node in Gen.Frequency((3, Target(pick, network)), (1, pick.Member(network, Role.Owner)))
        from sent in pick.Send(Request.Leave(network, node))
        select sent;

    public static Gen<Command> Kick(Picker pick) => AboutMember(pick, Request.Kick);

    public static Gen<Command> Promote(Picker pick) => AboutMember(pick, Request.Promote);

    public static Gen<Command> Demote(Picker pick) => AboutMember(pick, Request.Demote);

    public static Gen<Command> Transfer(Picker pick) => Gen.Frequency(
        (3, AboutMember(pick, Request.Transfer)),
        (1, pick.Network().SelectMany(network => pick.Manage(network, Request.TransferToRegistry(network)))));

    /// <summary>Names a member, an outsider, or a node that waits with an invite or a join request.</summary>
    public static Gen<Command> SetMember(Picker pick) =>
        from pair in Gen.Frequency(
            (2, pick.Network().SelectMany(network => Gen.OneOf(pick.Member(network), pick.Node()), (network, node) => (network, node))),
            (1, pick.Pair(InviteGenerators.Invited(pick).Concat(JoinGenerators.Asking(pick)))))
        from role in pick.OrMistake(Gen.Elements(Role.Member, Role.Admin, Role.Owner), 4, Role.None)
        from sent in pick.Send(Request.SetMember(pair.Item1, pair.Item2, role))
        select sent;

    public static Gen<Command> SetTags(Picker pick) => ChangeTags(pick, Request.Tag);

    public static Gen<Command> AddTags(Picker pick) => ChangeTags(pick, Request.AddTag);

    public static Gen<Command> RemoveTags(Picker pick) => ChangeTags(pick, Request.RemoveTag);

    /// <summary>Lets a node leave the network in which it got tags, or join it again.</summary>
    public static Gen<Command> MoveTagged(Picker pick) => Usually<Command>(
        from tagged in pick.History.Steps.SelectMany(step => step.Emitted<MemberTagsChanged>())
        let network = pick.Names.Of(tagged.Network)
        let node = pick.Names.Of(tagged.Target)
        select pick.State.Member(tagged.Network, tagged.Target) is null ? Request.Join(network, node) : Request.Leave(network, node),
        () => SetTags(pick));

    public static Gen<string[]> Tags(Picker pick) => pick.OrMistake(
        from count in Gen.Elements(1, 1, 1, 1, 2, 3, 0)
        from tags in pick.OrMistake(Usually(["web", "db", "web", "web-1"], () => Gen.Constant("Bad")), 8, "0", "-a", "", new string('t', 32), new string('t', 33))
            .ArrayOf(count)
        select tags,
        20,
        () => Gen.Choose(0, 2).SelectMany(_ => Gen.Choose(9, 11), (first, count) => Enumerable.Range(first, count).Select(number => $"t{number}").ToArray()));

    private static Gen<Command> ChangeTags(Picker pick, Func<string, string, string[], Request> change) =>
        from network in pick.Network(network => network.Members > 1)
        from node in Gen.Frequency((4, pick.Member(network)), (1, pick.Node()))
        from tags in Tags(pick)
        from sent in pick.Manage(network, change(network, node, tags))
        select sent;

    private static Gen<Command> AboutMember(Picker pick, Func<string, string, Request> request) =>
        from network in pick.Network(network => network is { Enterprise: true, Members: > 1 })
        from node in Target(pick, network)
        from sent in pick.Manage(network, request(network, node))
        select sent;

    /// <summary>Often picks a member with the role admin. It can have invites and join keys, which end with its role.</summary>
    public static Gen<string> Target(Picker pick, string network) =>
        Prefer(25, pick.Members(network, Role.Admin).Except(pick.Members(network, Role.Owner)), () => pick.Member(network));
}
