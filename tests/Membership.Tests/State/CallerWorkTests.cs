using FsCheck;
using FsCheck.Xunit;
using Xunit;

namespace Membership.Tests.State;

public sealed class CallerWorkTests
{
    [Theory]
    [InlineData(199, 200)]
    [InlineData(299, 400)]
    public void Units_above_200_count_twice(int kibibytes, int units) => Assert.Equal(units, CallerWork.UnitsOf(mutation: null, kibibytes << 10, edits: default));

    [Property(MaxTest = 20)]
    public void A_transaction_has_the_effort_of_its_single_changes_even_if_it_is_undone(PositiveInt joins, bool isUndone)
    {
        var (local, nodes) = (new LocalState(), Enumerable.Range(2, joins.Get).Select(id => new NodeId((uint)id)).ToList());
        local.Register(1 + joins.Get);
        local.Change(Permissive.Network(new(1), "single"), Permissive.Network(new(1), "together"));
        var single = nodes.Sum(node => local.Send(new JoinNetwork(node, new(1))).IsOk ? local.Effort : throw new InvalidOperationException());
        TransactionStep[] last = isUndone ? [new JoinNetwork(nodes[0], new(2))] : [];

        var outcome = local.Send(new RunTransaction([.. nodes.Select(node => new TransactionStep(new JoinNetwork(node, new(2)))), .. last]));

        Assert.Equal((!isUndone, joins.Get, single + last.Length), (outcome.IsOk, (int)single, local.Effort));
    }
}
