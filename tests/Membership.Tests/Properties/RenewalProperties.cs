using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>A dashboard reads <see cref="NodeAnswer.RenewedAt"/> as a sign of life, so no outage, edit or clock jump may produce one.</summary>
public sealed class RenewalProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    private static readonly Generator Commands = Generators.Mix(
    [
        (6, Generators.Any), (8, ExpiryGenerators.SetEphemeral), (8, ExpiryGenerators.Renew), (10, Enrol), (3, Suspend), (3, EditLease),
        (5, EnrolAnother), (6, ClockGenerators.Wait), (8, TurbulentHistories.JumpOrCorrect), (6, TransactionGenerator.Transaction),
    ]);

    private static readonly Field Lease = Field.Of<CreateJoinKey>("enrols node_lifetime=3600s", key => key with { Enrols = true, NodeLifetimeS = 3_600 });

    private static readonly Arbitrary<History> OfLeases = Histories.Of(
        new(30, Commands) { Lifetimes = [0, 40, 3_600, 3_600] }, Request.CreateKey("red", 100).With(Lease), Request.Enrol("red", "m1", 100));

    [SeededProperty(100)]
    public Property RenewedAt_is_the_time_of_the_last_real_renewal_or_absent() => AfterEveryPart(
        OfLeases,
        step =>
        {
            var members = step.After.AsAdmin().ListAllNodes(NodeSelection.All).Answer!.Items;
            foreach (var node in step.After.Nodes().Select(id => NodeIn(step.After, id)!))
            {
                Assert.Equal(Expected(step, node), node.RenewedAt);
                Assert.Equal(node.RenewedAt, members.Single(member => member.Address.Node == node.Id).RenewedAt);
            }
        },
        ("a suspended machine enrols", step => Renewals.OfSuspendedEnrolment(step) is not null),
        ("a suspended node sends another machine's enrolment", step => step.Had<EnrolNode>(Code.Suspended) && step.Proposals[0].Actor.Kind == ActorKind.Node),
        ("an admin edits the lease of a node that has renewed", step =>
            step.Had<SetNodeEphemeral>(Code.Ok, set => NodeIn(step.After, set.Node)!.RenewedAt < step.After.ClusterTime)),
        ("an outage postpones leases", step => step.After.ClusterTime - step.Before.ClusterTime > 3_600_000 && CountTimes(step.After) > 0),
        ("the clock is set back to before a renewal", step => step.Emitted<ClusterTimeCorrected>().Any() && CountTimes(step.After) < CountTimes(step.Before)));

    private static long? Expected(Step step, NodeAnswer node)
    {
        if (node.LifetimeS == 0) return null;
        if (Renewals.NodeOf(step) == node.Id) return step.After.ClusterTime;

        // A clock correction can revive a node that no query has shown before it.
        step.Before.Tables.Ends.Nodes.TryGetValue(node.Id, out var stored);
        if (stored.RenewedAt == 0) return null;
        return stored.RenewedAt <= step.After.ClusterTime ? stored.RenewedAt : null;
    }

    private static NodeAnswer? NodeIn(MembershipState state, NodeId node) => state.AsAdmin().GetNode(node).Answer;

    private static int CountTimes(MembershipState state) => state.Nodes().Count(node => NodeIn(state, node)!.RenewedAt is not null);

    private static Gen<Command> Enrol(Picker pick) => Gen.Elements("m1", "m1", "m2").Select(Command (machine) => Request.Enrol("red", machine, 100));

    private static Gen<Command> EnrolAnother(Picker pick) =>
        Gen.Elements("m2", "m2", "n1").Select(Command (sender) => Request.Enrol("red", "m1", 100) with { Sender = sender });

    private static Gen<Command> Suspend(Picker pick) => Gen.Elements<Command>(Request.SuspendMember("red", "m1"), Request.SuspendNode("m2"));

    private static Gen<Command> EditLease(Picker pick) =>
        Gen.Elements("m1", "m2").Select(Command (machine) => Request.SetEphemeral(machine, 7_200) with { Sender = Request.Admin });
}
