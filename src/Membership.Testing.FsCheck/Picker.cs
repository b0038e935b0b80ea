using System.Collections.Immutable;
using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the next command from the state after a history. Most commands fit this state, and the others are rejected for one reason.</summary>
internal delegate Gen<Command> Generator(Picker pick);

/// <summary>Picks nodes, networks and fields for the next command of a history. Invalid ones occur only if the subject has mistakes.</summary>
internal sealed record Picker(History History, Subject Subject)
{
    public static Gen<bool> Mostly { get; } = Chance(75);

    /// <summary>True when the command becomes a step of a transaction.</summary>
    public bool IsStep { get; init; }

    public MembershipState State => History.State;

    public Names Names => History.Names;

    public static Gen<bool> Chance(int percent) => Gen.Choose(0, 99).Select(roll => roll < percent);

    /// <summary>Picks one of the fitting values in nine of ten cases, if there is one.</summary>
    public static Gen<T> Usually<T>(IEnumerable<T> fitting, Func<Gen<T>> others) => Prefer(90, fitting, others);

    /// <summary>Picks one of the fitting values in a percentage of cases, if there is one. Reads the values only then.</summary>
    public static Gen<T> Prefer<T>(int percent, IEnumerable<T> fitting, Func<Gen<T>> others) =>
        Gen.Choose(0, 99).SelectMany(roll => roll < percent && fitting.ToArray() is { Length: > 0 } values ? OneOf(values) : others());

    /// <summary>Adds one of the fields to a request in a percentage of cases.</summary>
    public static Gen<Request> Maybe(Request request, int percent, params Field[] fields) =>
        Prefer(percent, fields.Select(request.With), () => Gen.Constant(request));

    /// <summary>Replaces a value by a mistake in a percentage of cases, if the subject has mistakes.</summary>
    public Gen<T> OrMistake<T>(Gen<T> usual, int percent, Func<Gen<T>> mistakes) =>
        Subject.HasMistakes ? Gen.Choose(0, 99).SelectMany(roll => roll < percent ? mistakes() : usual) : usual;

    public Gen<T> OrMistake<T>(Gen<T> usual, int percent, params T[] mistakes) => OrMistake(usual, percent, () => OneOf(mistakes));

    /// <summary>Adds one of the invalid fields to a request in a percentage of cases, if the subject has mistakes.</summary>
    public Gen<Request> Spoil(Request request, int percent, params Field[] fields) => Maybe(request, Subject.HasMistakes ? percent : 0, fields);

    public Gen<string> Node() => Node(LiveNodes());

    /// <summary>Usually picks one of the fitting nodes. The other nodes may be deregistered.</summary>
    public Gen<string> Node(IEnumerable<string> fitting) =>
        OrUnknown(Usually(fitting, () => Usually(LiveNodes(), () => OneOf([.. Names.Nodes.Keys.DefaultIfEmpty("#1")]))));

    public Gen<string> Member(string network, Role least = Role.Member) => Node(Members(network, least));

    public Gen<string> Outsider(string network) => Node(LiveNodes().Except(Members(network)));

    public Gen<string> Network(Func<NetworkAnswer, bool>? fits = null) => OrUnknown(
        Usually(State.Networks().Where(network => fits?.Invoke(network) ?? true).Select(network => network.Id), AnyNetwork).Select(Names.Of));

    /// <summary>Usually picks one of the fitting pairs, such as an invite.</summary>
    public Gen<(string Network, string Node)> Pair(IEnumerable<(NetworkId Network, NodeId Node)> fitting) =>
        from pair in Usually(fitting.Select(ids => (Names.Of(ids.Network), Names.Of(ids.Node))), () => Network().SelectMany(_ => Node(), (a, b) => (a, b)))
        from node in OrMistake(Gen.Constant(pair.Item2), 2, "#0")
        from network in OrUnknown(Gen.Constant(pair.Item1))
        select (network, node);

    public NetworkAnswer? Find(string network) => State.AsAdmin().GetNetwork(IdOf(network)).Answer;

    public NetworkId IdOf(string network) => Names.Network(network)!.Value;

    public IEnumerable<string> LiveNodes()
    {
        foreach (var node in State.Nodes()) yield return Names.Of(node);
    }

    public IEnumerable<string> Members(string network, Role least = Role.Member)
    {
        foreach (var member in State.Members(IdOf(network)).Where(member => member.Role >= least)) yield return Names.Of(member.Address.Node);
    }

    /// <summary>Returns the invites that were live at the last entry.</summary>
    public ImmutableArray<(NodeId Node, InboxAnswer Invite)> Invites() =>
        [.. State.Nodes().SelectMany(node => State.Inbox(node), (node, invite) => (node, invite))];

    private static Gen<T> OneOf<T>(T[] values) => Gen.Choose(0, values.Length - 1).Select(at => values[at]);

    private Gen<NetworkId> AnyNetwork() => OneOf([.. Names.Networks.Values.DefaultIfEmpty(new(1))]);

    // Id 0 stands for no node, or for the backbone.
    private Gen<string> OrUnknown(Gen<string> known) => OrMistake(known, 4, "#0", "#99");
}
