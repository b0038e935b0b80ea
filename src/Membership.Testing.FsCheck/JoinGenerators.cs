using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Queries;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about join keys and join requests.</summary>
internal static class JoinGenerators
{
    public static Gen<Command> CreateKey(Picker pick) => CreateKey(pick, enrols: 10);

    /// <summary>Enrols a new machine, a member or a former member. If no key enrols, usually creates one.</summary>
    public static Gen<Command> Enrol(Picker pick) => Mostly.SelectMany(prepares => prepares && !LiveKeys(pick, key => key.Enrols).Any()
        ? CreateKey(pick, enrols: 100)
        : Prefer(85, LiveKeys(pick, key => key.Enrols), () => AnyKey(pick)).SelectMany(key => Enrol(pick, key.Network, key.Id)));

    private static Gen<Command> Enrol(Picker pick, string network, uint id) =>
        from node in Gen.OneOf(
            Gen.Constant(NodeGenerators.NewName(pick)),
            Prefer(60, EnrolledNodes(pick), () => NodeGenerators.UsedKey(pick)))
        from secret in Prefer(95, [Request.Secret], () => Gen.Constant("other"))
        from named in MachineGenerators.WithHostName(pick, Request.Enrol(network, node, id, secret))
        from request in pick.Spoil(named, 8, Field.Verdict(Code.KeyInvalid), Field.Verdict(Code.SignatureInvalid))
        from sender in pick.OrMistake(Gen.Constant(Request.Admin), 50, () => Usually([request.Sender], pick.Anyone))
        select (Command)(request with { Sender = sender });

    private static IEnumerable<string> EnrolledNodes(Picker pick) => pick.History.Commands.OfType<Request>()
        .Where(request => request.Words.StartsWith(MutationKind.EnrolNode.ToText(), StringComparison.Ordinal)).Select(request => request.NewName!);

    private static Gen<Command> CreateKey(Picker pick, int enrols) =>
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
        from labelled in Maybe(tagged, 10, Field.Of<CreateJoinKey>($"label={Field.Quote(label)}", m => m with { Label = label }))
        from lease in Gen.OneOf(Gen.Constant(0u), ExpiryGenerators.Lifetime(pick))
        from waits in Gen.Elements(false, false, false, true)
        from person in ExternalId(pick)
        let enrolment = Field.Of<CreateJoinKey>(
            $"enrols node_lifetime={lease}s{(waits ? " requires_approval" : "")}{(person is "" ? "" : $" external_id={Field.Quote(person)}")}",
            m => m with { Enrols = true, NodeLifetimeS = lease, RequiresApproval = waits, ExternalId = person })
        from request in Maybe(labelled, enrols, enrolment)
        from sent in pick.Manage(network, request)
        select sent;

    private static Gen<string> ExternalId(Picker pick) =>
        pick.OrMistake(Prefer(pick.State.Version < StateVersions.Machines ? 95 : 65, [""], () => Gen.Elements("ann", "Bob")), 3, new string('x', 257));

    public static Gen<Command> RevokeKey(Picker pick) => AboutKey(pick, (network, id) => pick.Manage(network, Request.RevokeKey(network, id)));

    public static Gen<Command> UseKey(Picker pick) => AboutKey(pick, (network, id) =>
        from node in pick.Outsider(network)
        from secret in Prefer(95, [Request.Secret], () => Gen.Constant("other"))
        from sent in pick.Send(Request.JoinWithKey(network, node, id, secret))
        select sent);

    /// <summary>Usually names a key pair that has a removal. A node's first pair has the name of the node.</summary>
    public static Gen<Command> LiftRemoval(Picker pick) => Usually(
        from network in pick.State.Networks()
        from removal in pick.State.AsAdmin().ListRemovals(network.Id).Answer!.Items
        from key in pick.Names.Nodes.Keys.Concat(NodeGenerators.SpareKeys)
        where Names.Key(key) == removal.PublicKey
        select Request.LiftRemoval(pick.Names.Of(network.Id), key),
        () => pick.Network().SelectMany(_ => NodeGenerators.UsedKey(pick), Request.LiftRemoval)).SelectMany(pick.Send);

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

    private static IEnumerable<(string Network, uint Id)> LiveKeys(Picker pick, Func<JoinKeyAnswer, bool> selects) => pick.State.Networks()
        .SelectMany(network => pick.State.AsAdmin().ListJoinKeys(network.Id).Answer!.Where(selects), (network, key) => (pick.Names.Of(network.Id), key.Id));

    /// <summary>Picks a key that exists, or one of the latest keys that have existed.</summary>
    private static Gen<(string Network, uint Id)> AnyKey(Picker pick) =>
        Prefer(70, LiveKeys(pick, _ => true), () => Prefer(70, MadeKeys(pick).TakeLast(3), () => pick.Network().Select(network => (network, 1u))));

    private static Gen<Command> AboutKey(Picker pick, Func<string, uint, Gen<Command>> command) => AnyKey(pick).SelectMany(key => command(key.Network, key.Id));

    private static Gen<Command> AboutRequest(Picker pick, Func<string, string, Gen<Command>> command) => Mostly.SelectMany(prepares =>
        prepares && !Asking(pick).Any() ? Ask(pick) : pick.Pair(Asking(pick)).SelectMany(asked => command(asked.Network, asked.Node)));
}
