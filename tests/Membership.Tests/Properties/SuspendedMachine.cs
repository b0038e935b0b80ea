using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>A suspended machine tries all ways back into the open network <c>red</c>, with the key pairs that it has had. Nobody resumes it.</summary>
internal static class SuspendedMachine
{
    // With few former keys, the state soon forgets a key pair.
    private static readonly Limits Limits = History.Empty.State.Limits with { FormerKeysMax = 1 };

    public static Arbitrary<History> Histories { get; } = Arb.From(
        from admission in Gen.Elements<Command[]>([Request.Enrol("red", "m", 1)], [Request.Register("m"), Request.Join("red", "m")])
        from suspension in Gen.Elements(Request.SuspendMember("red", "m"), Request.SuspendNode("m"))
        from history in new Subject(16, Move).After(Opening(admission).Then(suspension))
        select history,
        Shrink.Smaller);

    private static History Opening(Command[] admission) => History.Of(
        Limits,
        [
            new Upgrade(MembershipState.NewestVersion), Request.Register("n1"), Request.Create("red", "n1", JoinRule.Open, enterprise: true),
            Request.CreateKey("red", 1).With(MeshHistories.Enrols), Request.CreateKey("red", 2).With(MeshHistories.Enrols), .. admission,
        ]);

    private static Gen<Command> Move(Picker pick) =>
        from pair in Gen.Elements(PairsOf(pick.History))
        from key in Gen.Elements(1u, 2u)
        from command in pick.LiveNodes().Where(node => node != "n1").ToArray() is { Length: > 0 } nodes
            ? Gen.Elements(nodes).SelectMany(node => Gen.Elements(MovesOf(node, pair, key, $"k{pick.History.Steps.Count}")))
            : Gen.Elements<Command>(Request.Enrol("red", pair, key), Request.Register(pair))
        select command;

    private static IEnumerable<Command> MovesOf(string node, string pair, uint key, string newPair) =>
    [
        Request.Leave("red", node), Request.Deregister(node), Request.RotateKey(node, newPair), Request.RotateKey(node, newPair), Request.Join("red", node),
        Request.JoinWithKey("red", node, key), Request.Enrol("red", pair, key), Request.SetEphemeral(node, 30), new Advance(10_000), new Tick(),
        Request.Kick("red", node), Request.Kick("red", node), Request.SetMember("red", node, Role.Member),
        Request.SetMemberExpiry("red", node, TimeSpan.FromSeconds(1)), Request.SetNodeExpiry(node, TimeSpan.FromSeconds(1)),
        Request.Deregister(node).With(Field.AllowReturn) with { Sender = Request.Admin },
    ];

    private static IEnumerable<string> PairsOf(History history) =>
        history.Steps.Index().Where(step => step.Item.Had<RotateNodeKey>(Code.Ok)).Select(step => $"k{step.Index}").Prepend("m");
}
