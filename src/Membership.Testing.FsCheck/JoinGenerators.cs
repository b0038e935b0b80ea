using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about join keys and join requests.</summary>
internal static class JoinGenerators
{
    public static Gen<Command> CreateKey(Picker pick) =>
        from network in pick.Network()
        from id in pick.OrMistake(Gen.Constant((uint)MadeKeys(pick).Count() + 2), 5, 0u, 2u)
        from end in ExpiryGenerators.End(pick)
        from uses in Gen.Elements<uint>(1, 1, 2)
        from lifetime in ExpiryGenerators.Lifetime(pick)
        from tags in MemberGenerators.Tags(pick)
        from label in NetworkGenerators.Note(pick)
        from limited in Maybe(Request.CreateKey(network, id, end), 70, Field.Of<CreateJoinKey>($"uses={uses}", m => m with { Uses = uses }))
        from timed in Maybe(limited, 40, Field.Of<CreateJoinKey>($"member_lifetime={lifetime}s", m => m with { MemberLifetimeS = lifetime }))
        from tagged in Maybe(
            timed, tags is [] ? 0 : 35, Field.Of<CreateJoinKey>($"tags={Field.Quote(string.Join(',', tags))}", m => m with { Tags = [.. tags] }))
        from request in Maybe(tagged, 10, Field.Of<CreateJoinKey>($"label={Field.Quote(label)}", m => m with { Label = label }))
        from sent in pick.Manage(network, request)
        select sent;

    public static Gen<Command> RevokeKey(Picker pick) => AboutKey(pick, (network, id) => pick.Manage(network, Request.RevokeKey(network, id)));

    public static Gen<Command> UseKey(Picker pick) => AboutKey(pick, (network, id) =>
        from node in pick.Outsider(network)
        from secret in Prefer(95, [Request.Secret], () => Gen.Constant("other"))
        from sent in pick.Send(Request.JoinWithKey(network, node, id, secret))
        select sent);

    /// <summary>If no network has the rule <c>approval</c>, usually gives it to one.</summary>
    public static Gen<Command> Ask(Picker pick) => Mostly.SelectMany(prepares =>
        prepares && !pick.State.Networks().Any(network => network.JoinRule == JoinRule.Approval)
            ? pick.Network(network => network.Enterprise).SelectMany(network => pick.Manage(network, Request.SetJoinRule(network, JoinRule.Approval)))
            : pick.Network(network => network.JoinRule == JoinRule.Approval).SelectMany(pick.Outsider, Request.AskToJoin).SelectMany(pick.Send));

    public static Gen<Command> Decide(Picker pick) =>
        AboutRequest(pick, (network, node) => Mostly.SelectMany(approve => pick.Manage(network, Request.Decide(network, node, approve))));

    public static Gen<Command> Withdraw(Picker pick) => AboutRequest(pick, (network, node) => pick.Send(Request.Withdraw(network, node)));

    public static IEnumerable<(NetworkId Network, NodeId Node)> Asking(Picker pick) =>
        pick.State.Nodes().SelectMany(node => pick.State.AsAdmin().ListJoinRequests(node).Answer!, (node, request) => (request.Network, node));

    private static IEnumerable<(string Network, uint Id)> MadeKeys(Picker pick) =>
        pick.History.Steps.SelectMany(step => step.Emitted<JoinKeyCreated>()).Select(key => (pick.Names.Of(key.Network), key.KeyId));

    /// <summary>Picks a key that exists, or one of the latest keys that have existed.</summary>
    private static Gen<Command> AboutKey(Picker pick, Func<string, uint, Gen<Command>> command) => Prefer(
        70,
        pick.State.Networks().SelectMany(network => pick.State.AsAdmin().ListJoinKeys(network.Id).Answer!, (network, key) => (pick.Names.Of(network.Id), key.Id)),
        () => Prefer(70, MadeKeys(pick).TakeLast(3), () => pick.Network().Select(network => (network, 1u)))).SelectMany(key => command(key.Item1, key.Item2));

    private static Gen<Command> AboutRequest(Picker pick, Func<string, string, Gen<Command>> command) => Mostly.SelectMany(prepares =>
        prepares && !Asking(pick).Any() ? Ask(pick) : pick.Pair(Asking(pick)).SelectMany(asked => command(asked.Network, asked.Node)));
}
