using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Membership.Tests.Model;
using Membership.Tests.Properties;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Large transactions, and what a replica learns from a transaction besides its outcome.</summary>
public sealed class TransactionTests
{
    private static readonly NodeId Alice = new(1);
    private static readonly NetworkId Ops = new(1);

    [Fact]
    public void A_transaction_can_have_1000_steps_and_1000_conditions()
    {
        var local = new LocalState();
        var steps = Enumerable.Range(0, 999).Select(i => new TransactionStep(new RegisterNode(new([.. BitConverter.GetBytes(i), .. new byte[28]]))));
        var transaction = new RunTransaction([.. steps, Permissive.Network(TransactionStep.NodeOf(998), "last")])
        {
            Conditions = [.. Enumerable.Repeat(Condition.Absent(Alice), 1_000)],
        };
        Assert.Null(Propose(transaction).CheckShape());

        var rejected = local.Send(transaction with { Steps = transaction.Steps.SetItem(999, new DeleteNetwork(Ops)) });
        Assert.Equal((Code.NetworkNotFound, 999, 1ul, 0), (rejected.Code, rejected.Transaction!.FailedStep, rejected.Revision, local.State.NodeCount));
        Assert.Equal(1_001ul, local.Send(transaction).Revision);
        Assert.Equal(Role.Owner, local.State.Member(Ops, new(999))?.Role);
        Assert.Equal(local.State.Digest, Replayer.Restored(Replayer.SnapshotOf(local.State), Limits.Production).State.Digest);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(16, 16)]
    [InlineData(1_000, 1_000)]
    public void A_transaction_weighs_as_much_as_its_steps(int steps, int weight) =>
        Assert.Equal(weight, Proposal.WeightOf(Propose(new RunTransaction([.. Enumerable.Repeat(new DeleteNetwork(Ops), steps)])).Encode()));

    [Fact]
    public void Other_mutations_and_unreadable_bytes_weigh_1()
    {
        Assert.Equal(1, Proposal.WeightOf(Propose(new AddMemberTags(Ops, Alice, ["a", "b"])).Encode()));
        var encoded = Propose(new RunTransaction([new DeleteNetwork(Ops), new DeleteNetwork(Ops)])).Encode();
        for (var length = 0; length < encoded.Length; length++) Assert.InRange(Proposal.WeightOf(encoded.AsMemory(0, length)), 1, 2);
        Assert.Equal(1, Proposal.WeightOf(encoded.AsMemory(0, 10)));
    }

    [Fact]
    public void The_network_of_a_transaction_is_the_first_existing_one_that_it_names()
    {
        var linked = new RunTransaction(
            [Permissive.Network(Alice, "a"), new(new DeleteNetwork(TransactionStep.NewNetwork)) { NetworkFrom = 0 }]);
        Assert.Equal(NetworkId.Backbone, Proposal.NetworkOf(Propose(linked).Encode()));
        Assert.Equal(Ops, Proposal.NetworkOf(Propose(linked with { Conditions = [Condition.Exists(Ops)] }).Encode()));
        Assert.Equal(Ops, Proposal.NetworkOf(Propose(new RunTransaction([.. linked.Steps, new RemoveValue(Ops, "a")])).Encode()));
    }

    [Fact]
    public void An_entry_reports_no_version_of_a_network_from_a_rejected_transaction()
    {
        var local = new LocalState();
        local.Register(1);
        local.Change(Permissive.Network(Alice, "ops"));
        Mutation[] mutations =
        [
            new RenameNetwork(Ops, "first"),
            new RunTransaction([new RenameNetwork(Ops, "undone"), new DeleteNetwork(new(9))]),
            new RunTransaction([new RenameNetwork(Ops, "second"), new RenameNetwork(Ops, "third")]),
        ];
        var entry = History.Encode(local.Clock, mutations.Select((mutation, i) => Propose(mutation) with { RequestId = new(2, (ulong)i) }));
        var applied = StateMachine.Apply(local.State, local.State.AppliedIndex + 1, term: 1, new(entry));
        Assert.Equal([(3ul, "first"), (5ul, "second"), (6ul, "third")], applied.Networks.Select(version => (version.Revision, version.Network!.Name)));
    }

    [Fact]
    public void The_state_after_a_dry_run_stays_valid_while_the_store_continues()
    {
        var local = new LocalState();
        local.Register(3);
        local.Change(new SetValue(Alice, "color", "red"));
        var transaction = new RunTransaction([Permissive.Network(Alice, "dry"), new SetValue(Alice, "color", "green")]);
        var after = DryRun.Of(local.State, Propose(transaction), local.Clock, term: 1).After;
        var snapshot = Replayer.SnapshotOf(after);

        local.Change(Permissive.Network(Alice, "real"), new RemoveValue(Alice, "color"));
        Assert.Equal(snapshot, Replayer.SnapshotOf(after));
        Assert.Equal(("dry", "real"), (after.Networks()[0].Name, local.State.Networks()[0].Name));
        Assert.False(new SessionRecords(local.State).IsDecided(Actor.Admin(), Propose(transaction).RequestId));
    }

    private static Proposal Propose(Mutation mutation) => new(new(2, 1), default, Actor.Admin(), mutation);
}
