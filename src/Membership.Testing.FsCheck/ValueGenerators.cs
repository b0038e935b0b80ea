using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about values.</summary>
internal static class ValueGenerators
{
    private static readonly (string Words, ValueContent Content)[] OddContents =
    [
        ("bytes=31", ValueContent.FromBytes([0x31])),
        ("bytes=FF", ValueContent.FromBytes([0xFF])),
        ("raw_text=FF", new(ValueKind.Text, new byte[] { 0xFF })),
        ("unknown=31", new((ValueKind)9, new byte[] { 0x31 })),
        .. new[] { 0, 4, 5, 16, 17 }.Select(length => new string('1', length)).Select(text => ($"text={Field.Quote(text)}", (ValueContent)text)),
    ];

    private static readonly (uint, uint)[] Ranges = [(1, 3), (1, 3), (1, 3), (0, 4), (1, 1), (uint.MaxValue - 1, uint.MaxValue)];

    /// <summary>Often sets a unique content that another value has.</summary>
    public static Gen<Command> Set(Picker pick) => Gen.Frequency(
        (8, from place in AnyPlace(pick)
            from name in Name(pick)
            from content in Gen.Elements("1", "1", "2", "3")
            from isJson in Chance(20)
            from plain in pick.OrMistake(
                Gen.Constant(Request.SetValue(place, name, content, isJson)),
                25,
                () => Gen.Elements(OddContents).Select(odd => Request.SetValue(place, name, odd.Words, odd.Content)))
            from request in pick.Spoil(plain, 3, Field.Verdict(Code.ValueInvalid))
            from sent in AsHolder(pick, place, request)
            select sent),
        (3, from held in Held(pick)
            from place in held.Place is ({ } network, not null) ? pick.Member(network).Select(node => new Place(network, node)) : AnyPlace(pick)
            from sent in AsHolder(pick, place, Request.SetValue(place, "host", "1"))
            select sent));

    public static Gen<Command> Remove(Picker pick) =>
        from value in pick.OrMistake(Held(pick), 30, () => Any(pick))
        from place in pick.OrMistake(Gen.Constant(value.Place), 5, new Place(Node: "#0"), new Place(Node: "#99"))
        from sent in AsHolder(pick, place, Request.RemoveValue(place, value.Name))
        select sent;

    /// <summary>The ranges are small, so that they fill up. They overlap each other, and the contents of other values.</summary>
    public static Gen<Command> Allocate(Picker pick) =>
        from place in pick.OrMistake(Holder(pick), 10, () => AnyPlace(pick))
        from name in Prefer(80, ["host"], () => Name(pick))
        from range in pick.OrMistake(Gen.Elements(Ranges), 12, (10_000u, 10_001u), (2u, 1u))
        from sent in AsHolder(pick, place, Request.Allocate(place, name, range.Item1, range.Item2))
        select sent;

    public static Gen<Command> Declare(Picker pick) =>
        from name in Name(pick)
        from unique in Mostly
        from isLoud in Mostly
        from scopes in Prefer(75, [ScopeKinds.Any], () => Gen.Choose(1, (int)ScopeKinds.All).Select(kinds => (ScopeKinds)kinds))
        from request in pick.OrMistake(Gen.Constant(Request.Declare(name, unique, !isLoud, scopes)), 65, () =>
            from readers in Gen.Elements(ValueAccess.Admins, ValueAccess.Holder, ValueAccess.Viewers, ValueAccess.Peers)
            from writers in Prefer(95, [ValueAccess.Admins, ValueAccess.Holder], () => Gen.Constant(ValueAccess.Viewers))
            from max in Prefer<uint>(30, [1, 4, 16, 17, uint.MaxValue], () => Gen.Constant(0u))
            from isDefault in Chance(20)
            select Request.Declare(isDefault ? new(name) : new(name) { Unique = !unique, Quiet = !isLoud, Readers = readers, Writers = writers, MaxBytes = max }))
        from sent in pick.Send(request)
        select sent;

    /// <summary>Ends the scope of a value.</summary>
    public static Gen<Command> EndScope(Picker pick) => Held(pick).SelectMany(value => value.Place switch
    {
        ({ } network, { } node) => Gen.Elements<Command>(Request.Leave(network, node), Request.Kick(network, node)),
        ({ } network, null) => Gen.Constant<Command>(Request.Delete(network)),
        (null, { } node) => Gen.Constant<Command>(Request.Deregister(node)),
        _ => Set(pick),
    });

    /// <summary>Sets a value of a plain member, which can leave and can be kicked.</summary>
    public static Gen<Command> SetOfMember(Picker pick) =>
        from network in pick.Network(network => network is { Enterprise: true, Members: > 1 })
        from node in pick.Node(pick.Members(network).Except(pick.Members(network, Role.Owner)))
        from name in Name(pick)
        select (Command)Request.SetValue(new(network, node), name, "1");

    public static Gen<Place> AnyPlace(Picker pick) => Gen.Choose(0, 10).SelectMany(roll => roll switch
    {
        0 => Gen.Constant(new Place()),
        < 4 => pick.Node().Select(node => new Place(Node: node)),
        < 6 => pick.Network().Select(network => new Place(network)),
        _ => pick.Network().SelectMany(network => pick.Member(network), (network, node) => new Place(network, node)),
    });

    /// <summary>Usually picks a value that exists.</summary>
    public static Gen<(Place Place, string Name)> Held(Picker pick) =>
        Usually(pick.State.Values().Select(value => (PlaceOf(pick, value.Scope), value.Name)), () => Any(pick));

    public static Gen<(Place Place, string Name)> Any(Picker pick) => AnyPlace(pick).SelectMany(_ => Name(pick), (place, name) => (place, name));

    public static Place PlaceOf(Picker pick, Scope scope) =>
        new(scope.Network is { } network ? pick.Names.Of(network) : null, scope.Node is { } node ? pick.Names.Of(node) : null);

    private static Gen<Place> Holder(Picker pick) => Gen.OneOf(
        pick.Node().Select(node => new Place(Node: node)),
        pick.Network(network => network.Members > 1).SelectMany(network => pick.Member(network), (network, node) => new Place(network, node)));

    private static Gen<string> Name(Picker pick) => pick.OrMistake(
        Gen.Elements("host", "host", "note"),
        25,
        () => pick.OrMistake(Gen.Elements("c/d:e", "._-0"), 25, "", "A", "a b", "ä", new string('v', 128), new string('v', 129)));

    private static Gen<Command> AsHolder(Picker pick, Place place, Request request) => pick.OrMistake(
        Gen.Elements(Request.Admin, Request.Admin, place.Node ?? Request.Admin).SelectMany(sender => pick.Send(request with { Sender = sender })),
        25,
        () => pick.From(request, place.Network is { } network ? pick.Manager(network) : pick.Anyone()));
}
