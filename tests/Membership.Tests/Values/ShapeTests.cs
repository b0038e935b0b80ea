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
    private static readonly CreateJoinKey Key = new(Ops, 1, GoldenValues.Verifier(1));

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
        ["node_id of a number"] = new AllocateValue(Ops, "a", 1, 2),
        ["last below first"] = new AllocateValue(Alice, "a", 2, 1),
        ["name of a number"] = new AllocateValue(Alice, null!, 1, 2),
        ["scopes"] = new DeclareValue(new("a") { Scopes = ScopeKinds.All + 1 }),
        ["key_id 0"] = Key with { KeyId = 0 },
        ["tags of a key"] = Key with { Tags = [null!] },
        ["label that is missing"] = Key with { Label = null! },
        ["label with a line break"] = Key with { Label = "a\nb" },
        ["node_lifetime_s of a key that does not enrol"] = Key with { NodeLifetimeS = 60 },
        ["key to enrol"] = new EnrolNode(GoldenValues.Key(1), Ops, 1, default),
        ["key to join"] = new JoinWithKey(Alice, Ops, 1, default),
        ["max_members of an empty policy"] = new SetNetworkPolicy { Network = Ops },
        ["description"] = new SetNetworkPolicy { Network = Ops, Description = LoneSurrogate },
        ["pairs that are no text"] = new SetPeerRules(Ops, new(new TagPair("a", LoneSurrogate))),
        ["pairs beyond the limit"] = RulesWith(PeerRules.PairsMax + 1),
        ["audit_reason"] = Create with { AuditReason = "a\nb" },
        ["on_behalf_of"] = Create with { OnBehalfOf = "a\nb" },
        ["node_id of a step that registers nothing"] = new DeregisterNode(TransactionStep.NodeOf(0)),
        ["node_id of the same step"] = new DeregisterNode(TransactionStep.NodeOf(1)),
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
    public void Every_mutation_names_a_field_with_node_0_before_it_checks_the_network()
    {
        foreach (var valid in GoldenProposals.All.Values.Select(proposal => proposal.Mutation).Where(mutation => FaultOf(mutation) is null))
        {
            foreach (var node in valid.GetType().GetProperties().Where(property => property.PropertyType.IsAssignableFrom(typeof(NodeId))))
            {
                if (valid is TransferOwnership { ToRegistry: true } && node.Name == nameof(TransferOwnership.NewOwner)) continue;
                var invalid = valid with { };
                node.SetValue(invalid, NodeId.Nobody);
                valid.GetType().GetProperty("Network")?.SetValue(invalid, NetworkId.Backbone);

                var field = node.Name switch { "Target" => "target_node_id", "Inviter" => "inviter_id", "NewOwner" => "new_owner_id", _ => "node_id" };
                Assert.Equal((valid.Kind, new ShapeFault(Code.InvalidArgument, field)), (valid.Kind, FaultOf(invalid)));
            }
        }
    }

    [Fact]
    public void Invalid_text_is_reported_before_the_backbone() => Assert.All<Mutation>(
        [
            new SetValue(NetworkId.Backbone, null!, "a"), new RemoveValue(NetworkId.Backbone, null!), new RenameNetwork(NetworkId.Backbone, null!),
            new AllocateValue(Scope.Of(NetworkId.Backbone, Alice), null!, 1, 2), Key with { Network = NetworkId.Backbone, Label = null! },
            new SetNetworkPolicy { Network = NetworkId.Backbone, Description = LoneSurrogate },
        ],
        mutation => Assert.Equal(new Outcome(Code.InvalidArgument, 0), FaultOf(mutation)?.ToOutcome()));

    [Fact]
    public void Arguments_at_their_limits_are_valid() => Assert.All<Mutation>(
        [RulesWith(PeerRules.PairsMax), new DeclareValue(new("a") { Scopes = ScopeKinds.All }), new DeregisterNode(StandIns.Of(step: 1_000, tag: 0))],
        mutation => Assert.Null(FaultOf(mutation)));

    [Fact]
    public void Only_the_stand_in_of_an_earlier_registration_in_the_same_transaction_can_be_deregistered()
    {
        var fault = new ShapeFault(Code.InvalidArgument, "node_id");
        Assert.Null(FaultOf(Deregistering(tag: 0)));
        Assert.All([1, StandIns.TagMax], tag => Assert.Equal(fault with { Step = 1 }, FaultOf(Deregistering(tag))));
        Assert.Equal(fault with { Condition = 0 }, FaultOf(Deregistering(tag: 0) with { Conditions = [Condition.Exists(TransactionStep.NodeOf(0))] }));

        static RunTransaction Deregistering(int tag) => new([new RegisterNode(GoldenValues.Key(1)), new DeregisterNode(StandIns.Of(step: 0, tag))]);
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
            (new((ConditionKind)99, Alice, null, 0), Code.InvalidArgument, "check"), (new(ConditionKind.Leader, Alice, null, 1), Code.InvalidArgument, "check"),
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

    private static SetPeerRules RulesWith(int pairs) => new(Ops, new(Enumerable.Range(0, pairs).Select(i => new TagPair("a", $"t{i}"))));

    private static ShapeFault? FaultOf(Mutation mutation) => new Proposal(new(1, 1), default, Actor.Admin(), mutation).CheckShape();
}
