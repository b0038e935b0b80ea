using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>Only a removal makes a live key refuse a machine. A query shows each removal, and an admin can undo it.</summary>
public sealed class RemovalProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    private static readonly NetworkId Net = new(1);

    // The boss is node 1, and the machine node 2.
    private static readonly Arbitrary<History> OfRotations = Arb.From(
        from admission in Gen.Elements<Command[]>([Request.Enrol("red", "m", 1)], [Request.Register("m"), Request.Join("red", "m")])
        from history in new Subject(12, RotateOrMove).After(History.Of(
        [
            new Upgrade(MembershipState.NewestVersion), Request.Register("n1"), Request.Create("red", "n1", JoinRule.Open, enterprise: true),
            Request.CreateKey("red", 1).With(MeshHistories.Enrols), .. admission,
        ]))
        select history,
        Shrink.Smaller);

    [SeededProperty(100)]
    public Property A_removal_follows_its_node_through_key_rotations() => AfterEveryStep(
        OfRotations,
        step =>
        {
            if (!step.Had<RotateNodeKey>(Code.Ok)) return;
            var (before, after) = (RemovalOfMachine(step.Before), RemovalOfMachine(step.After));
            Assert.Equal((before?.Cause, before?.RefusedFrom), (after?.Cause, after?.RefusedFrom));
            Assert.Equal(before?.KeyIds.ToArray(), after?.KeyIds.ToArray());
        },
        ("a kicked machine rotates", step => step.Had<RotateNodeKey>(Code.Ok) && RemovalOfMachine(step.Before) is { KeyIds.IsEmpty: false }),
        ("it has never used a join key", step => step.Had<RotateNodeKey>(Code.Ok) && RemovalOfMachine(step.Before) is { KeyIds.IsEmpty: true }));

    [SeededProperty(100)]
    public Property A_key_refuses_a_key_pair_exactly_when_its_removal_names_the_key() => AfterEveryStep(
        Fleet.Histories,
        step =>
        {
            if (KeyUse.Of(step) is not { } use || step.Outcomes[0].Code is not (Code.Ok or Code.JoinTokenInvalid)) return;
            if (step.Sent<EnrolNode>().Any() && !use.Key.Enrols) return;

            var removal = RemovalOf(Swept(step), Names.Key(use.Machine));
            var isDue = removal is { RefusedFrom: null } || (removal is { Cause: RemovalCause.Left } && use.Key.Enrols);
            Assert.Equal(isDue && removal!.KeyIds.Contains(use.Key.Id), !step.Outcomes[0].IsOk);
        },
        [
            .. new[] { RemovalCause.Left, RemovalCause.Expired, RemovalCause.Kicked, RemovalCause.Deregistered }.Select(cause => (
                $"a key refuses a machine: {cause.ToText()}",
                (Func<Step, bool>)(step => step.Had<EnrolNode>(Code.JoinTokenInvalid) && Shown(step)?.Cause == cause))),
            ("a machine returns before its expiry", step => step.Had<EnrolNode>(Code.Ok) && Shown(step) is { RefusedFrom: not null }),
            ("another key admits a removed machine", step => step.Had<EnrolNode>(Code.Ok) && Shown(step) is { RefusedFrom: null }),
        ]);

    [SeededProperty(100)]
    public Property A_removal_covers_all_keys_of_a_machine_until_a_lift_or_an_admission() => ForEvery(
        Fleet.Histories,
        history =>
        {
            var shown = new List<KeyUse>();
            var removed = new HashSet<string>();
            foreach (var step in history.Steps)
            {
                if (step.Outcomes is [{ IsOk: true }] && KeyUse.Of(step) is { } use && (use.Key.Enrols || use.IsSpent)) shown.Add(use);
                foreach (var keys in shown.GroupBy(one => one.Machine, one => one.Key.Id))
                {
                    var pair = Names.Key(keys.Key);
                    var isUndone = step.Had<LiftRemoval>(Code.Ok, lift => lift.PublicKey == pair) || IsMember(step.After, pair);
                    if (isUndone) removed.Remove(keys.Key);
                    else if (IsRemovedByAdmin(step, pair)) removed.Add(keys.Key);

                    var removal = RemovalOf(step.After, pair);
                    if (isUndone) Assert.Null(removal);
                    if (!removed.Contains(keys.Key)) continue;
                    Assert.True(removal is { Cause: RemovalCause.Kicked or RemovalCause.Deregistered, RefusedFrom: null }, $"'{step}' leaves {removal}.");
                    Assert.Equal(keys.Distinct().Order(), removal.KeyIds.Order());
                }
            }
        },
        ("an admin lifts a removal", step => step.Emitted<RemovalLifted>().Any()),
        ("an admission without a key ends a removal", step =>
            step.Emitted<NetworkJoined>().Any(joined => joined.KeyId is null) && Removals(step.After).Count < Removals(step.Before).Count),
        ("a removal has several keys", step => step.Had<KickMember>(Code.Ok) && Removals(step.After).Exists(removal => removal.KeyIds.Length > 1)));

    [SeededProperty(100)]
    public Property A_lapsed_lease_and_a_cleanup_make_no_removal() => AfterEveryStep(
        Fleet.Histories,
        step => Assert.All(Lapsed(step), pair => AssertNoRemovalExceptKeptExpiry(step, pair)),
        ("a lease lapses", step => !step.Sent<DeregisterNode>().Any() && Lapsed(step).Any()),
        ("a cleanup deregisters a machine", step => step.Sent<DeregisterNode>().Any() && Lapsed(step).Any()),
        ("the key has given an expiry", step => Lapsed(step).Any(pair => step.Before.Member(Net, NodeOf(step.Before, pair))!.IsTemporary)));

    private static Gen<Command> RotateOrMove(Picker pick) => Gen.Elements<Command>(
        Request.RotateKey("m", $"k{pick.History.Steps.Count}"), Request.Kick("red", "m"), Request.Leave("red", "m"),
        Request.SetMember("red", "m", Role.Member));

    private static RemovalAnswer? RemovalOfMachine(MembershipState state) =>
        state.AsAdmin().GetNode(new(2)).Answer is { } machine ? RemovalOf(state, machine.PublicKey) : null;

    // A key's expiry can hide a later one that a caller set before the machine's last departure. Only that date may block the machine.
    private static void AssertNoRemovalExceptKeptExpiry(Step step, PublicKey pair)
    {
        if (RemovalOf(step.After, pair) is not { } removal) return;
        Assert.True(step.Before.Member(Net, NodeOf(step.Before, pair))!.IsTemporary, $"'{step}' leaves {removal}.");
        Assert.Equal(RemovalCause.Expired, removal.Cause);
        Assert.NotNull(removal.RefusedFrom);
        Assert.Contains(removal.RefusedFrom, step.Earlier.Steps.Select(earlier => ExpirySetByCaller(earlier, pair)));
    }

    private static long? ExpirySetByCaller(Step step, PublicKey pair)
    {
        var node = NodeOf(step.After, pair);
        if (step.Had<SetMemberExpiry>(Code.Ok, set => set.Target == node)) return step.After.Member(Net, node)!.OwnExpiresAt;
        if (!step.Had<SetNodeExpiry>(Code.Ok, set => set.Node == node)) return null;
        return step.Emitted<NodeExpirySet>().LastOrDefault()?.ExpiresAt * 1000L;
    }

    /// <summary>Returns the pairs of the members whose nodes end by a lease or a cleanup, unless another expiry has passed or was set by a caller.</summary>
    private static IEnumerable<PublicKey> Lapsed(Step step) =>
        from gone in step.Emitted<NodeDeregistered>()
        where gone.Cause is not null || step.Had<DeregisterNode>(Code.Ok, request => request.AllowReturn)
        where !step.Earlier.Steps.Exists(earlier => earlier.Emitted<NodeExpirySet>().Any(set => set.Node == gone.Node))
        let member = step.Before.Member(Net, gone.Node)
        where member is { IsTemporary: false } || (member is { ExpirySetBy.Kind: SetterKind.JoinKey } && member.OwnExpiresAt > step.After.ClusterTime)
        let pair = step.Before.AsAdmin().GetNode(gone.Node).Answer!.PublicKey
        where step.Outcomes is not [{ IsOk: true }] || !step.Sent<EnrolNode>().Any(sent => sent.Mutation.PublicKey == pair)
        select pair;

    private static bool IsRemovedByAdmin(Step step, PublicKey pair)
    {
        var node = NodeOf(step.Before, pair);
        if (step.Had<KickMember>(Code.Ok, kick => kick.Target == node)) return true;
        return step is { Proposals: [{ Actor.IsAdmin: true }], Outcomes: [{ Results.Flag: true }] }
            && step.Had<DeregisterNode>(Code.Ok, request => request.Node == node && !request.AllowReturn)
            && Swept(step).Member(Net, node) is not null;
    }

    /// <summary>Returns the state that the request of a step has met. The entry first moves the clock, and removes expired records.</summary>
    private static MembershipState Swept(Step step) => step.Earlier.Then(new Tick()).State;

    private static RemovalAnswer? Shown(Step step) => RemovalOf(step.Before, ((EnrolNode)step.Proposals[0].Mutation).PublicKey);

    private static RemovalAnswer? RemovalOf(MembershipState state, PublicKey pair) => state.AsAdmin().ListRemovals(Net, pair).Answer?.Items.SingleOrDefault();

    private static List<RemovalAnswer> Removals(MembershipState state) => [.. state.AsAdmin().ListRemovals(Net).Answer!.Items];

    private static bool IsMember(MembershipState state, PublicKey pair) => state.Member(Net, NodeOf(state, pair)) is not null;

    private static NodeId NodeOf(MembershipState state, PublicKey pair) =>
        state.Nodes().FirstOrDefault(node => state.AsAdmin().GetNode(node).Answer!.PublicKey == pair);
}
