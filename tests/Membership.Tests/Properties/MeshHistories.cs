using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>Histories of two networks with peer rules, in which machines enrol with their own keys, change their tags, and are suspended.</summary>
internal static class MeshHistories
{
    private static readonly string[] Colours = ["red", "blue", "green", "gold", "pink"];

    public static Field Enrols { get; } = Field.Of<CreateJoinKey>("enrols", key => key with { Enrols = true });

    public static Arbitrary<History> All { get; } = Arb.From(
        new Subject(30, Generators.Mix(
        [
            (8, Generators.Any), (4, PeerGenerators.SetRules), (14, MemberGenerators.SetTags), (6, PeerGenerators.SuspendMember),
            (6, PeerGenerators.SuspendNode), (8, Enrol), (5, MemberGenerators.Join), (3, MemberGenerators.Leave), (2, MemberGenerators.Kick),
            (2, MemberGenerators.Promote), (2, NodeGenerators.RotateKey), (5, ValueGenerators.Set), (7, ValueGenerators.Allocate),
            (3, ExpiryGenerators.SetMemberExpiry), (4, ClockGenerators.Drift), (8, TransactionGenerator.Transaction),
        ]))
        {
            Lifetimes = [0, 4, 20, 40],
        }.After(Opening()),
        Shrink.Smaller);

    /// <summary>Few nodes in many networks, so that one page can add and remove several of the networks that two nodes share.</summary>
    public static Arbitrary<History> Overlapping { get; } = Arb.From(
        new Subject(60, Overlap).After(History.Of(
        [
            new Upgrade(MembershipState.NewestVersion), .. Themes.Nodes(6),
            .. Colours.Select(network => Request.Create(network, "n1", JoinRule.Open, enterprise: true)),
            .. from network in Colours from node in Enumerable.Range(2, 5) select Request.Join(network, $"n{node}"),
        ])),
        Shrink.Smaller);

    private static History Opening() => History.Of(
    [
        new Upgrade(MembershipState.NewestVersion), Request.Register("n1"), Request.Register("n2"),
        Request.Create("red", "n1", JoinRule.Open, enterprise: true), Request.Create("blue", "n2", JoinRule.Invite, enterprise: true),
        Request.SetPeerRules("red", ("web", "db")), Request.SetPeerRules("blue", ("web", "web"), ("db", TagPair.Any)),
        Request.Declare(new ValueDeclaration("host") { Unique = true, Readers = ValueAccess.Peers, Writers = ValueAccess.Holder }),
        Request.Declare(new ValueDeclaration("note") { Readers = ValueAccess.Holder }),
        Key("red", 101, "web"), Key("red", 102, "db"), Key("blue", 101, "web"), Key("blue", 102, "db"),
        Request.Enrol("red", "m1", 101), Request.Enrol("red", "m2", 101), Request.Enrol("red", "m3", 102),
    ]);

    private static Request Key(string network, uint id, string tag) =>
        Request.CreateKey(network, id).With(Enrols).With(Field.Of<CreateJoinKey>($"tags={tag}", key => key with { Tags = [tag] }));

    private static Gen<Command> Overlap(Picker pick) =>
        from network in Gen.Elements(Colours)
        from node in Gen.Elements("n2", "n3", "n4")
        from request in Gen.Elements(
            Request.Join(network, node), Request.Leave(network, node), Request.Tag(network, node, "web"),
            Request.SetPeerRules(network, ("web", "web")), Request.SetPeerRules(network, (TagPair.Any, TagPair.Any)))
        select (Command)request;

    private static Gen<Command> Enrol(Picker pick) =>
        from network in Gen.Elements("red", "blue")
        from machine in Gen.Choose(1, 5)
        from key in Gen.Elements(101u, 101u, 102u)
        select (Command)Request.Enrol(network, $"m{machine}", key);
}
