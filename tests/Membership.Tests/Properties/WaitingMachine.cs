using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>
/// A machine tries all ways into the invite-only network <c>red</c>. It has the keys 1 and 2, which require approval, and the plain key 3, under which it was
/// kicked.
/// </summary>
internal static class WaitingMachine
{
    public static Arbitrary<History> Histories { get; } = Arb.From(
        from isKicked in Gen.Elements(false, true)
        from history in new Subject(20, pick => Move(pick, isKicked)).After(Opening(isKicked))
        select history,
        Shrink.Smaller);

    private static History Opening(bool isKicked) => History.Of(
        History.Empty.State.Limits,
        [
            new Upgrade(MembershipState.NewestVersion), Request.Register("n1"), Request.Create("red", "n1", JoinRule.Invite, enterprise: true),
            ApprovalKey(1, leaseS: 30), ApprovalKey(2, leaseS: 0), Request.CreateKey("red", 3).With(MeshHistories.Enrols),
            .. isKicked ? new Command[] { Request.Enrol("red", "m", 3), Request.Kick("red", "m") } : [],
            Request.Enrol("red", "m", 1),
        ]);

    private static Request ApprovalKey(uint id, uint leaseS) => Request.CreateKey("red", id).With(Field.Of<CreateJoinKey>(
        $"enrols requires_approval node_lifetime={leaseS}s", key => key with { Enrols = true, RequiresApproval = true, NodeLifetimeS = leaseS }));

    private static Gen<Command> Move(Picker pick, bool isKicked) =>
        from pair in Gen.Elements(PairsOf(pick.History))

        // The plain key would admit a key pair that is new to the registry, as that of another machine.
        from key in Gen.Elements(1u, 2u, isKicked && pair == "m" && !HasRotated(pick.History) ? 3u : 1u)
        from command in pick.LiveNodes().Where(node => node != "n1").ToArray() is { Length: > 0 } nodes
            ? Gen.Elements(nodes).SelectMany(node => Gen.Elements(MovesOf(node, pair, key, $"k{pick.History.Steps.Count}")))
            : Gen.Elements<Command>(Request.Enrol("red", pair, key), Request.Register(pair))
        select command;

    private static IEnumerable<Command> MovesOf(string node, string pair, uint key, string newPair) =>
    [
        Request.Leave("red", node), Request.Leave("red", node), Request.Deregister(node), Request.RotateKey(node, newPair), Request.Join("red", node),
        Request.JoinWithKey("red", node, key), Request.Enrol("red", pair, key), Request.Enrol("red", pair, key), new Advance(10_000), new Tick(),
        Request.Kick("red", node), Request.Promote("red", node), Request.SuspendMember("red", node), Request.SuspendNode(node),
        Request.SuspendNode(node, on: false), Request.SuspendMember("red", node, on: false) with { Sender = node },
        Request.SuspendMember("red", node, on: false), Request.SetNodeExpiry(node, TimeSpan.FromSeconds(1)),
        Request.Transaction(Request.Admin, [], [Request.Enrol("red", pair, key), Request.SetTaskExec("n1", on: true)]),
    ];

    private static bool HasRotated(History history) => history.Steps.Any(step => step.Had<RotateNodeKey>(Code.Ok));

    private static IEnumerable<string> PairsOf(History history) =>
        history.Steps.Index().Where(step => step.Item.Had<RotateNodeKey>(Code.Ok)).Select(step => $"k{step.Index}").Prepend("m");
}
