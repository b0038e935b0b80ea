using System.Reflection;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>A stand-in for a new node or network works only in later steps of its own transaction.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class StandInTests(SharedReplica shared)
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_argument_of_each_call_refuses_a_stand_in(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var calls = typeof(IMembership).GetMethods().Where(method => method.ReturnType.GenericTypeArguments is [{ Name: "ClientOutcome`1" }]);
        var tried = 0;
        foreach (var (method, arguments) in calls.SelectMany(WithForeignStandIn))
        {
            dynamic outcome = await (dynamic)method.Invoke(at.Admin, arguments)!;
            Assert.True($"{outcome}".Contains("placeholder id", StringComparison.Ordinal), $"{method}: {outcome}");
            tried++;
        }

        Assert.InRange(tried, 35, int.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_argument_of_each_step_refuses_the_stand_in_of_another_transaction(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var tried = 0;
        foreach (var (method, arguments) in typeof(Transaction).GetMethods().SelectMany(WithForeignStandIn))
        {
            // Its first steps are of the same kinds as those of the other transaction.
            var (second, _, _) = NewTransaction();
            method.Invoke(second, arguments);

            var rejected = Assert.IsType<Rejected<TransactionResult>>(await at.Admin.RunTransactionAsync(second));
            Assert.True(rejected is { Code: Code.InvalidArgument, Step: 2, Detail: { } why } && why.Contains("placeholder id"), $"{method}: {rejected}");
            tried++;
        }

        Assert.InRange(tried, 50, int.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_condition_refuses_a_stand_in(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (all, node, _) = NewTransaction();

        var rejected = Assert.IsType<Rejected<TransactionResult>>(await at.Admin.RunTransactionAsync(all.Require(Condition.Absent(node))));

        Assert.Equal((Code.InvalidArgument, 0), (rejected.Code, rejected.Condition));
        Assert.Contains("not in conditions", rejected.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_later_step_can_replace_the_key_of_a_stand_in(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((all, node, _), key) = (NewTransaction(), TestNode.NewKey());

        var id = (await at.Admin.RunTransactionAsync(all.RotateNodeKey(node, key))).Require().IdOf(node);

        Assert.Equal(key.PublicKey, (await at.Admin.GetNodeAsync(id)).Require().PublicKey);
    }

    [Fact]
    public async Task The_replica_refuses_a_stand_in_where_a_missing_node_would_succeed()
    {
        var (standIn, register) = (TransactionStep.NodeOf(0), new RegisterNode(TestNode.NewKey().PublicKey));
        Mutation[] misuses =
        [
            new DeregisterNode(standIn), new RunTransaction([new DeregisterNode(standIn), register]),
            new RunTransaction([register]) { Conditions = [Condition.Absent(standIn)] },
        ];
        foreach (var misuse in misuses) Assert.Equal(Code.InvalidArgument, (await shared.Host.Replica.ProposeAsync(misuse, Actor.Admin())).Code);
        Assert.True((await shared.Host.Replica.ProposeAsync(new RunTransaction([register, new DeregisterNode(standIn)]), Actor.Admin())).IsOk);
    }

    [Fact]
    public async Task A_result_resolves_only_its_own_stand_ins_unless_a_fake_has_made_it()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Embedded);
        var ((own, node, _), (_, foreignNode, foreignNetwork)) = (NewTransaction(), NewTransaction());

        var result = (await at.Admin.RunTransactionAsync(own)).Require();

        Assert.Throws<ArgumentException>(() => result.IdOf(foreignNode));
        Assert.Throws<ArgumentException>(() => result.IdOf(foreignNetwork));
        Assert.Equal(result.IdOf(node), new TransactionResult(result.Steps).IdOf(node));
        Assert.Equal(result.IdOf(node), result.IdOf(TransactionStep.NodeOf(0)));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Only_one_of_many_registrations_gets_a_key_that_must_be_new(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var key = TestNode.NewKey().PublicKey;

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 8).Select(owner =>
        {
            var all = new Transaction();
            return at.Admin.RunTransactionAsync(all.SetValue(all.RegisterNewNode(key), "owner", $"{owner}"));
        }));

        var winner = Assert.Single(outcomes.Index(), one => one.Item.IsDone).Index;
        Assert.Equal(7, outcomes.Count(outcome => outcome is Rejected<TransactionResult> { Code: Code.KeyInUse, Step: 0 }));
        Assert.Equal($"{winner}", $"{(await at.Admin.GetValueAsync((await at.Admin.RegisterNodeAsync(key)).Require().Node, "owner")).Require().Content}");
    }

    private static (Transaction Steps, NodeId Node, NetworkRef Network) NewTransaction()
    {
        var all = new Transaction();
        var node = all.RegisterNode(TestNode.NewKey().PublicKey);
        return (all, node, all.CreateNetwork(new() { Creator = node, Name = Entrance.NewName() }));
    }

    // Yields the method once for each parameter that can hold a stand-in. The other arguments are valid.
    private static IEnumerable<(MethodInfo Method, object?[] Arguments)> WithForeignStandIn(MethodInfo method)
    {
        var (_, node, network) = NewTransaction();
        object[] standIns = [node, network, Scope.Of(node), (ScopeRef)node, (ScopeRef)network, new NewNetwork { Creator = node, Name = "n" }];
        var parameters = method.GetParameters();
        return from parameter in parameters
               from standIn in standIns
               where standIn.GetType() == (Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType)
               select (method, parameters.Select(other => other == parameter ? standIn : ValidFor(other)).ToArray());
    }

    private static object? ValidFor(ParameterInfo parameter)
    {
        NetworkId network = new(1);
        object[] valid =
        [
            new NodeId(1), network, (NetworkRef)network, "name", new[] { "tag" }, Role.Member, TestNode.NewKey(), (ValueContent)"text", new PolicyChange(),
            Array.Empty<PreAssignment>(), new NewJoinKey(), 1u, PeerRules.Nobody,
        ];
        return parameter.HasDefaultValue ? parameter.DefaultValue : Array.Find(valid, parameter.ParameterType.IsInstanceOfType);
    }
}
