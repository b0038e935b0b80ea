using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.Values;

/// <summary>A replica calls <see cref="Proposal.CheckShape"/> before it encodes a proposal. A missing argument must not cause an exception.</summary>
public sealed class ShapeTests
{
    private const string LoneSurrogate = "a\ud800";

    private static readonly NodeId Alice = new(1);
    private static readonly NetworkId Ops = new(1);
    private static readonly CreateNetwork Create = new() { Creator = Alice, Name = "ops" };

    // The key begins with the field that the fault names.
    private static readonly Dictionary<string, Mutation> Invalid = new()
    {
        ["name of a network"] = Create with { Name = null! },
        ["name of a renamed network"] = new RenameNetwork(Ops, null!),
        ["external_id"] = new SetExternalId(Alice, null!),
        ["external_id that is no text"] = new RegisterNode(GoldenValues.Key(1), LoneSurrogate),
        ["allowed_ports"] = new SetNetworkPolicy { Network = Ops, AllowedPorts = default(System.Collections.Immutable.ImmutableArray<uint>) },
        ["roles"] = new SetRbacPreassignments(Ops, default),
        ["roles with a default item"] = new SetRbacPreassignments(Ops, [default]),
        ["tags to set"] = new SetMemberTags(Ops, Alice, default),
        ["tags to add"] = new AddMemberTags(Ops, Alice, default),
        ["tags with null"] = new RemoveMemberTags(Ops, Alice, ["web", null!]),
        ["name of a value to set"] = new SetValue(Alice, null!, "a"),
        ["name of a value that is no text"] = new SetValue(Alice, LoneSurrogate, "a"),
        ["name of a value to remove"] = new RemoveValue(default, null!),
        ["node_id of a value"] = new SetValue(default(NodeId), "a", default),
        ["name of no declaration"] = new DeclareValue(null!),
        ["name of a declaration"] = new DeclareValue(new(null!)),
        ["readers"] = new DeclareValue(new("a") { Readers = (ValueAccess)4 }),
        ["writers"] = new DeclareValue(new("a") { Writers = ValueAccess.Viewers }),
        ["token beside the rule open"] = Create with { JoinToken = GoldenValues.Verifier(1) },
        ["type of no mutation"] = null!,
    };

    public static TheoryData<string> Names => [.. Invalid.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void An_invalid_argument_is_named_alone_and_in_a_step(string name)
    {
        var fault = new ShapeFault(Code.InvalidArgument, name.Split(' ')[0]);
        Assert.Equal(fault, FaultOf(Invalid[name]));
        Assert.Equal(fault with { Step = 1 }, FaultOf(new RunTransaction([Create, Invalid[name]])));
    }

    [Fact]
    public void The_lists_of_a_transaction_must_exist_and_have_at_most_1000_items()
    {
        var empty = new RunTransaction([]);
        Assert.Null(FaultOf(empty));
        Assert.All(
            [new RunTransaction(default), new([.. Enumerable.Repeat(Create, 1_001)])],
            transaction => Assert.Equal(new(Code.InvalidArgument, "steps"), FaultOf(transaction)));
        Assert.All(
            [empty with { Conditions = default }, empty with { Conditions = [.. Enumerable.Repeat(Condition.Exists(Alice), 1_001)] }],
            transaction => Assert.Equal(new(Code.InvalidArgument, "conditions"), FaultOf(transaction)));
    }

    [Fact]
    public void A_step_is_another_mutation_and_links_to_an_earlier_network()
    {
        Assert.All<TransactionStep>(
            [null!, new RunTransaction([]), new CorrectClusterTime()],
            step => Assert.Equal(new(Code.InvalidArgument, "type") { Step = 1 }, FaultOf(new RunTransaction([Create, step]))));
        Assert.All([-1, 1, 2, 3, int.MaxValue], from => Assert.Equal(new(Code.InvalidArgument, "network_id") { Step = 2 }, FaultOf(Linked(from))));
        Assert.Null(FaultOf(Linked(0)));

        static RunTransaction Linked(int from) =>
            new([Create, new SetTaskExec(Alice, true), new(new DeleteNetwork(TransactionStep.NewNetwork)) { NetworkFrom = from }, Create]);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1_000)]
    public void Only_the_index_of_a_step_stands_for_a_node(int step) => Assert.Throws<ArgumentOutOfRangeException>(() => TransactionStep.NodeOf(step));

    [Fact]
    public void A_condition_needs_a_valid_subject()
    {
        (Condition Condition, Code Code, string Field)[] faults =
        [
            (null!, Code.InvalidArgument, "check"), (Condition.Exists(default), Code.InvalidArgument, "name"),
            (Condition.Absent(Alice, "Color"), Code.InvalidArgument, "name"), (Condition.Absent(default(NodeId)), Code.InvalidArgument, "node_id"),
            (Condition.UnchangedSince(1, NetworkId.Backbone), Code.Backbone, "network_id"),
        ];
        foreach (var (condition, code, field) in faults)
        {
            var fault = FaultOf(new RunTransaction([null!]) { Conditions = [Condition.LeaderTerm(1), condition] });
            Assert.Equal(new(code, field) { Condition = 1 }, fault);
            Assert.Equal(new Outcome(code, 0) { Transaction = new() { FailedCondition = 1 } }, fault!.Value.ToOutcome());
        }
    }

    // The state machine has its own codes for these texts, so they pass the check and must survive the encoding.
    [Fact]
    public void Default_content_and_texts_with_a_lone_surrogate_can_be_applied()
    {
        var local = new LocalState();
        local.Register(1);
        local.Change(Create, new SetValue(default, "a", default));
        Assert.Equal(Code.TagInvalid, local.Send(new AddMemberTags(Ops, Alice, [LoneSurrogate])).Code);
        Assert.Equal(Code.ValueNameInvalid, local.Send(new DeclareValue(new(LoneSurrogate))).Code);
    }

    private static ShapeFault? FaultOf(Mutation mutation) => new Proposal(new(1, 1), default, Actor.Admin(), mutation).CheckShape();
}
