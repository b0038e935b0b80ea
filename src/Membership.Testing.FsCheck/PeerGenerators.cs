using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about peer rules and suspension.</summary>
internal static class PeerGenerators
{
    /// <summary>Mostly connects the usual tags of members, and sometimes restores the default.</summary>
    public static Gen<Command> SetRules(Picker pick) =>
        from network in pick.Network(network => network.Members > 1)
        from count in Gen.Elements(0, 1, 1, 1, 2, 2, 3)
        from pairs in Prefer<(string, string)[]>(15, [[(TagPair.Any, TagPair.Any)]], () => Side(pick).Zip(Side(pick)).ArrayOf(count))
        from sent in pick.Manage(network, Request.SetPeerRules(network, pairs))
        select sent;

    /// <summary>Often resumes a suspended member.</summary>
    public static Gen<Command> SuspendMember(Picker pick) =>
        from resumes in Chance(SuspendedMembers(pick).Any() ? 50 : 10)
        from pair in resumes
            ? pick.Pair(SuspendedMembers(pick))
            : pick.Network(network => network is { Enterprise: true, Members: > 1 })
                .SelectMany(network => MemberGenerators.Target(pick, network), (network, node) => (network, node))
        from sent in pick.Manage(pair.Item1, Request.SuspendMember(pair.Item1, pair.Item2, !resumes))
        select sent;

    /// <summary>Often resumes a suspended node.</summary>
    public static Gen<Command> SuspendNode(Picker pick) =>
        from resumes in Chance(SuspendedNodes(pick).Any() ? 60 : 10)
        from node in resumes ? pick.Node(SuspendedNodes(pick)) : pick.Node()
        from sent in pick.Send(Request.SuspendNode(node, !resumes))
        select sent;

    private static Gen<string> Side(Picker pick) => pick.OrMistake(Gen.Elements("web", "web", "db", "db", "web-1", TagPair.Any), 5, "Bad", "", "**");

    private static IEnumerable<(NetworkId Network, NodeId Node)> SuspendedMembers(Picker pick) =>
        from network in pick.State.Networks()
        from member in pick.State.Members(network.Id)
        where member.IsSuspended
        select (network.Id, member.Address.Node);

    private static IEnumerable<string> SuspendedNodes(Picker pick) =>
        pick.State.Members(NetworkId.Backbone).Where(node => node.IsSuspended).Select(node => pick.Names.Of(node.Address.Node));
}
