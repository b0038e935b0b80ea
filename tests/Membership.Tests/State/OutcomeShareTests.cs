using Membership.Queries;
using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Each caller has a share of the stored outcomes, and cannot take that of another (reference/limits.md).</summary>
public sealed class OutcomeShareTests
{
    private const long Minute = 60_000;

    private static readonly Actor Admin = Actor.Admin();
    private static readonly Actor Alice = Actor.ForNode(new(1));
    private static readonly Actor Bob = Actor.ForNode(new(2));
    private static readonly Actor Carol = Actor.ForNode(new(3));

    private LocalState _local = null!;

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void The_keys_of_one_node_do_not_end_those_of_other_callers(uint version, bool areKept)
    {
        Begin(new() { IdempotencyKeysKept = 8 }, version);
        _ = Send(Admin, "old");
        _ = Send(Bob, "old");
        for (var i = 0; i < 5; i++) _ = Send(Alice, $"{i}", steps: 30);
        _local.Pass(5 * Minute);

        Assert.Equal((areKept, areKept, false, true), (Has(Admin, "old"), Has(Bob, "old"), Has(Alice, "0"), Has(Alice, "4")));
        Assert.Empty(Invariants.Check(_local.State));
    }

    [Fact]
    public void A_caller_with_an_equal_part_keeps_its_keys_while_those_of_a_busy_one_are_too_young_to_end()
    {
        Begin(new() { IdempotencyKeysKept = 6 });
        foreach (var key in new[] { "a", "b" }) _ = Send(Bob, key);
        foreach (var key in new[] { "a", "b", "c" }) _ = Send(Carol, key);
        _local.Pass(5 * Minute);
        for (var i = 0; i < 9; i++) _ = Send(Alice, $"{i}");

        Assert.Equal((true, false, true), (Has(Bob, "a"), Has(Carol, "a"), Has(Carol, "b")));
    }

    [Fact]
    public void The_keys_of_admins_and_of_nodes_do_not_take_the_room_of_each_other()
    {
        Begin(new() { IdempotencyKeysKept = 2, SessionsMax = 3 });
        _ = Send(Alice, "old");
        Assert.Equal([Code.Ok, Code.Ok, Code.Ok, Code.Overloaded], Enumerable.Range(0, 4).Select(i => Send(Admin, $"{i}").Code));
        Assert.True(Send(Bob, "new").IsOk);
        _local.Pass(5 * Minute);

        Assert.Equal((true, false, true), (Has(Alice, "old"), Has(Admin, "0"), Has(Admin, "1")));
    }

    [Fact]
    public void A_caller_at_its_limit_gives_up_its_oldest_keys_after_four_minutes()
    {
        Begin(new() { ActorSessionsMax = 4 });
        _ = Send(Alice, "a");
        _ = Send(Alice, "b", steps: 20);
        Assert.Equal(Code.TooManySessions, Send(Alice, "c").Code);
        _local.Pass(4 * Minute + 1);

        Assert.True(Send(Alice, "c").IsOk);
        Assert.Equal((false, true), (Has(Alice, "a"), Has(Alice, "b")));
    }

    [Theory]
    [InlineData(8, Code.Ok)]
    [InlineData(9, Code.TooManyUnsettled)]
    public void The_sessions_of_a_caller_have_a_common_limit_of_outcomes(uint version, Code beyond)
    {
        Begin(new() { ActorOutcomesMax = 6 }, version);
        Assert.True(Send(Alice, new RequestId(7, 1), steps: 20).IsOk);
        Assert.True(Send(Alice, new RequestId(8, 1), steps: 20).IsOk);

        Assert.Equal([beyond, beyond], [Send(Alice, new RequestId(9, 1)).Code, Send(Alice, new RequestId(8, 2)).Code]);
        Assert.True(Send(Bob, new RequestId(9, 1)).IsOk);
        Assert.True(Send(Alice, new RequestId(8, 3), steps: 20, settled: 1).IsOk);
        Assert.Empty(Invariants.Check(_local.State));
        _local.Pass(4 * Minute);
        Assert.True(Send(Alice, new RequestId(9, 1)).IsOk);
    }

    private void Begin(Limits limits, uint version = 9)
    {
        _local = new(limits, version);
        _local.Register(3);
    }

    private Outcome Send(Actor actor, string key, int steps = 1) => Send(actor, RequestId.ForKey(key), steps);

    private Outcome Send(Actor actor, RequestId id, int steps = 1, ulong? settled = null)
    {
        var step = new TransactionStep(new SetTaskExec(actor.IsAdmin ? Alice.Node : actor.Node, true));
        return _local.Send(new Proposal(id, default, actor, new RunTransaction([.. Enumerable.Repeat(step, steps)])) { Settled = settled });
    }

    private bool Has(Actor actor, string key) => new SessionRecords(_local.State).IsDecided(actor, RequestId.ForKey(key));
}
