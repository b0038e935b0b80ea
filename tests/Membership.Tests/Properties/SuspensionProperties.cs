using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>The first properties take a request that has succeeded, and send it again on a copy of the history in which its sender is suspended.</summary>
public sealed class SuspensionProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    private static readonly NetworkId Red = new(1);

    private static readonly Generator AnyRequest = Generators.Mix(
    [
        (24, Generators.Any), (4, MemberGenerators.SetTags), (2, MemberGenerators.Leave), (4, ValueGenerators.Allocate), (2, TagInTransaction),
        (1, pick => pick.Member("red").Select(Command (node) => Request.Deregister(node))),
    ]);

    // Plain members and admins send many requests themselves, because an owner can be suspended only with its node.
    private static readonly Arbitrary<History> OfRequests = Histories.Of(
        new(24, pick => AnyRequest(pick).SelectMany(command => command is Request { Sender: Request.Admin } request
            ? Gen.Elements(Request.Admin, "n1", "n3", "n3").Select(Command (sender) => request with { Sender = sender })
            : Gen.Constant(command))),
        Request.Promote("red", "n3"), Request.SetMember("blue", "n3", Role.Admin), Request.Tag("red", "n3", "web"));

    [SeededProperty(30)]
    public Property A_suspended_node_changes_nothing_but_its_lease() => AfterEveryStep(
        OfRequests,
        step =>
        {
            if (SenderOf(step) is not { } sender) return;

            // The clock stands still, so after this renewal another one cannot change the last seen time.
            var again = step.Earlier.Then(Request.Renew(sender)).Then(Request.SuspendNode(sender)).Then(step.Command).Steps[^1];
            Assert.Empty(again.Events);
            Records.AssertEqual(again.Before, again.After);
            if (step.Had<RenewNode>(Code.Ok)) Assert.True(again.Outcomes[0].IsOk);
        },
        ("a node changes its own record", step => SenderOf(step) is not null && step.Events.Any(applied => applied.Event.Subjects.Network is null)),
        ("a node sends a transaction", step => SenderOf(step) is not null && step.Had<RunTransaction>(Code.Ok) && !step.Events.IsEmpty));

    [SeededProperty(30)]
    public Property A_suspended_member_changes_nothing_in_its_network() => AfterEveryStep(
        OfRequests,
        step =>
        {
            foreach (var (network, suspended) in WithSuspendedSender(step))
            {
                var again = suspended.Then(step.Command).Steps[^1];
                Assert.DoesNotContain(again.Events, applied => applied.Event.Subjects.Network == network);
                Assert.Equal(ValuesOf(again.Before, network), ValuesOf(again.After, network));
            }
        },
        ("an admin manages its network", step => IsInOwnNetwork(step) && step.Events[0].ActorRole == "admin"),
        ("a member deregisters itself", step => step.Had<DeregisterNode>(Code.Ok) && WithSuspendedSender(step).Any()),
        ("a member acts for itself", step => IsInOwnNetwork(step) && step.Events[0].ActorRole == "node"));

    [SeededProperty(15)]
    public Property Resuming_restores_everything() => AfterEveryStep(
        OfRequests,
        step =>
        {
            if (SenderOf(step) is not { } sender) return;
            List<History> resumed =
            [
                step.Earlier.Then(Request.SuspendNode(sender)).Then(Request.SuspendNode(sender, on: false)),
                .. WithSuspendedSender(step).Select(one => one.History.Then(Request.SuspendMember(step.Earlier.Names.Of(one.Network), sender, on: false))),
            ];

            // A member that had no address gets one when it becomes active again. The model checks that.
            foreach (var history in resumed.Where(history => history.Steps[^2].Events.Length > 0 && history.State.Counts.Values == step.Before.Counts.Values))
            {
                Records.AssertEqual(step.Before, history.State);
                Assert.Equal(PeersOfAll(step.Before), PeersOfAll(history.State));
                Assert.Equal(Code.Ok, history.Then(step.Command).Steps[^1].Outcomes[0].Code);
            }
        },
        ("a member is resumed", step => WithSuspendedSender(step).Any()));

    [SeededProperty(150)]
    public Property No_departure_and_no_new_key_makes_a_suspended_machine_an_active_member() => ForEvery(
        SuspendedMachine.Histories,
        history =>
        {
            // The pairs that a suspended node has, or had when it ended.
            var marked = new HashSet<PublicKey>();
            foreach (var step in history.Steps)
            {
                foreach (var node in step.After.Nodes())
                {
                    var (before, after) = (PairsOf(step.Before, node), PairsOf(step.After, node));
                    var member = step.After.Member(Red, node);
                    if (member is not { IsSuspended: true } && !marked.Overlaps(after)) continue;
                    marked.ExceptWith(before);
                    marked.UnionWith(after);
                    Assert.False(member is { IsSuspended: false }, $"Node {node} is active after '{step}'.");
                }
            }
        },
        ("a lease lapses", step => step.Emitted<NodeDeregistered>().Any(gone => gone.Cause is not null)),
        ("the node deregisters itself", step => step.Had<DeregisterNode>(Code.Ok) && !step.Proposals[0].Actor.IsAdmin),
        ("the machine tries to enrol as a new node", step => step.Had<EnrolNode>(Code.Suspended) && step.After.NodeCount == 1),
        ("the machine joins as a new node", step => step.Emitted<NetworkJoined>().Any(joined => joined.Node.Value > 2)),
        ("the machine returns with a replaced key", step =>
            step.Emitted<NetworkJoined>().Any(joined => step.After.AsAdmin().GetNode(joined.Node).Answer!.KeyVersion > 1)));

    private static Gen<Command> TagInTransaction(Picker pick) => MemberGenerators.Tags(pick)
        .Select(Command (tags) => Request.Transaction("n3", [], [Request.SetTaskExec("n3", on: true), Request.Tag("red", "n4", tags)]));

    /// <summary>Returns the name of the node that has sent a successful request; otherwise null.</summary>
    private static string? SenderOf(Step step) =>
        step is { Command: Request request, Proposals: [{ Actor.Kind: ActorKind.Node }], Outcomes: [{ IsOk: true }] } ? request.Sender : null;

    /// <summary>Returns the history before a step, once for each network in which the step's sender can be suspended.</summary>
    private static IEnumerable<(NetworkId Network, History History)> WithSuspendedSender(Step step) =>
        from network in SenderOf(step) is null ? [] : step.Before.AsAdmin().GetNode(step.Proposals[0].Actor.Node).Answer!.Networks
        let history = step.Earlier.Then(Request.SuspendMember(step.Earlier.Names.Of(network), SenderOf(step)!))
        where history.Steps[^1].Emitted<MemberSuspensionSet>().Any()
        select (network, history);

    private static bool IsInOwnNetwork(Step step) =>
        !step.Events.IsEmpty && WithSuspendedSender(step).Any(one => one.Network == step.Events[0].Event.Subjects.Network);

    private static IEnumerable<StoredValue> ValuesOf(MembershipState state, NetworkId network) => state.Values().Where(value => value.Scope.Network == network);

    private static IEnumerable<Peer> PeersOfAll(MembershipState state) => state.Nodes().SelectMany(node => state.AsAdmin().ListPeers(new(node)).Answer!.Items);

    private static List<PublicKey> PairsOf(MembershipState state, NodeId node) =>
        state.AsAdmin().GetNode(node).Answer is { } answer
            ? [answer.PublicKey, .. new CredentialRecords(state).FormerKeys(node, max: 100).Select(former => former.Key)]
            : [];
}
