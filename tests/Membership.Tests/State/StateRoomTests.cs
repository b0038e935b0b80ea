using Membership.State;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.State;

/// <summary>A full state refuses to grow, and keeps serving everything else.</summary>
public sealed class StateRoomTests
{
    private const long Limit = 64 * 1024;

    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Guest = new(2);
    private static readonly NodeId Outsider = new(3);
    private static readonly string Kilobyte = new('x', 1024);

    private readonly LocalState _local = new(new() { AuditBytesKept = 4096 });

    public StateRoomTests()
    {
        _local.Register(3);
        _local.Change(
            Permissive.Network(Owner, "ops", enterprise: true), new JoinNetwork(Guest, Ops), new SetNodeEphemeral(Guest, 60),
            new DeclareValue(new("note") { Writers = ValueAccess.Holder }), new DeclareValue(new("more") { Writers = ValueAccess.Holder }));
    }

    private long Bytes => StateSummary.Of(_local.State).Bytes;

    private long OutcomeBytes => StateSummary.Of(_local.State).OutcomeBytes;

    [Theory]
    [InlineData(Limit)]
    [InlineData(Limit / 4)]
    public void Only_growth_is_refused_also_far_above_a_lowered_limit(long limit)
    {
        _local.SetLimit(Limit);
        Assert.Equal(Code.StateFull, FillUntil(long.MaxValue));
        Assert.InRange(Bytes, Limit, Limit + 2048);
        _local.SetLimit(limit);
        _local.Restart();

        Assert.Equal(Code.StateFull, _local.Send(new JoinNetwork(Outsider, Ops)).Code);
        Assert.Equal(Code.StateFull, _local.Send(new RunTransaction([new KickMember(Ops, Guest), new JoinNetwork(Outsider, Ops)])).Code);
        Assert.Equal(Code.Ok, _local.Send(new RenewNode(Guest), Actor.ForNode(Guest)).Code);
        _local.Register(1);
        _local.Change(
            new SetValue(Scope.Cluster, "v0", Kilobyte.Replace('x', 'y')), new SetMemberExpiry(Ops, Guest, TimeSpan.FromHours(1)),
            new DeclareValue(new("subscription.new") { Quiet = true }), new SetValue(Scope.Cluster, "subscription.new", "00000000000000000001"),
            new KickMember(Ops, Guest), new RemoveValue(Scope.Cluster, "v0"), new DeleteNetwork(Ops), new DeregisterNode(Guest));
    }

    [Fact]
    public void A_refused_request_succeeds_when_there_is_room_again()
    {
        _local.SetLimit(Limit);
        FillUntil(long.MaxValue);
        var join = new Proposal(RequestId.ForKey("join"), default, Actor.Admin(), new JoinNetwork(Outsider, Ops));
        Assert.Equal(Code.StateFull, _local.Send(join).Code);

        _local.Change(new RemoveValue(Scope.Cluster, "v0"), new RemoveValue(Scope.Cluster, "v1"));

        Assert.Equal(Code.Ok, _local.Send(join).Code);
    }

    [Fact]
    public void A_full_state_refuses_a_new_machine_but_lets_a_member_enrol_again()
    {
        var verifier = Golden.GoldenValues.Verifier(1);
        var enrol = new EnrolNode(Golden.GoldenValues.Key(1), Ops, 1, verifier.Mac);
        _local.Change(Permissive.JoinKey(Ops, 1, verifier) with { Enrols = true }, enrol);
        _local.SetLimit(Limit);
        FillUntil(long.MaxValue);

        Assert.Equal(Code.StateFull, _local.Send(enrol with { PublicKey = Golden.GoldenValues.Key(2) }).Code);
        Assert.Equal(Code.Ok, _local.Send(enrol, Actor.ForKey(enrol.PublicKey)).Code);
    }

    [Fact]
    public void Nodes_leave_the_last_eighth_to_admins()
    {
        _local.SetLimit(Limit);
        FillUntil(Limit - (Limit / 8));

        Assert.Equal(Code.StateFull, _local.Send(new JoinNetwork(Outsider, Ops), Actor.ForNode(Outsider)).Code);
        _local.Change(new JoinNetwork(Outsider, Ops));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_flood_of_outcomes_is_bounded_and_leaves_room_for_removals(bool hasKeys)
    {
        _local.SetLimit(Limit);
        var codes = Enumerable.Range(2, 500).Select(i => hasKeys ? RequestId.ForKey($"{i}") : new((ulong)i, 1))
            .Select(id => _local.Send(new Proposal(id, default, Actor.Admin(), new SetTaskExec(Guest, true))).Code).ToList();

        Assert.Equal([Code.Ok, Code.Overloaded], codes.Distinct());
        Assert.InRange(OutcomeBytes, Limit / 2, (Limit / 2) + 1024);
        _local.Change(new RenewNode(Guest));
        var kick = new Proposal(RequestId.ForKey("kick"), default, Actor.Admin(), new KickMember(Ops, Guest));
        Assert.Equal(Code.Ok, _local.Send(kick).Code);
        Assert.True(_local.Send(kick).Repeated);
        _local.Pass(5 * 60_000);
        Assert.InRange(Bytes + OutcomeBytes, 0, Limit / 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Rejections_fill_only_the_share_of_their_caller_who_can_still_renew_and_remove(bool hasKeys)
    {
        _local.SetLimit(16 * Limit);
        var (owner, before, sent) = (Actor.ForNode(Owner), Bytes, 1UL);
        Outcome Send(Mutation mutation, Actor actor) =>
            _local.Send(new Proposal(hasKeys ? RequestId.ForKey($"{++sent}") : new(++sent, 1), default, actor, mutation));

        var codes = Enumerable.Range(0, 500).Select(i => Send(i % 2 == 0 ? new RevokeInvite(Ops, Guest) : new RemoveValue(Owner, "note"), owner).Code).ToList();
        _local.Restart();

        Assert.Equal([Code.InviteNotFound, Code.Ok, Code.TooManySessions], codes.Distinct());
        Assert.Equal(before, Bytes);
        Assert.InRange(OutcomeBytes, 2 * Limit, Limit * 17 / 8);
        Assert.Equal((Code.Ok, true), Send(new RenewNode(Owner), owner) is var own ? (own.Code, own.Results.Flag) : default);
        Assert.Equal((Code.Ok, false), Send(new RenewNode(Guest), Actor.ForNode(Guest)) is var other ? (other.Code, other.Results.Flag) : default);
        Assert.Equal(Code.Ok, Send(new KickMember(Ops, Guest), owner).Code);
        _local.Pass(5 * 60_000);
        Assert.Equal(Code.Ok, Send(new RenameNetwork(Ops, "calm"), owner).Code);
    }

    [Fact]
    public void A_writer_can_enlarge_a_value_to_exactly_its_quota()
    {
        _local.SetLimit(16 * Limit, callerBytesMax: Limits.ValueOverheadBytes + "note".Length + 100);
        int[] sizes = [90, 100, 101];

        var codes = sizes.Select(size => _local.Send(new SetValue(Owner, "note", new string('x', size)), Actor.ForNode(Owner)).Code);

        Assert.Equal([Code.Ok, Code.Ok, Code.ValuesFull], codes.ToList());
    }

    [Fact]
    public void The_join_keys_of_a_network_have_a_quota_that_admins_may_exceed()
    {
        _local.SetLimit(Limit);
        var keys = Enumerable.Range(1, 20).Select(id => Permissive.JoinKey(Ops, (uint)id, Golden.GoldenValues.Verifier(1))).ToList();

        Assert.Equal([Code.Ok, Code.TooManyJoinKeys], keys.ConvertAll(key => _local.Send(key, Actor.ForNode(Owner)).Code).Distinct());
        _local.Change(keys[^1]);
    }

    // The limit is that of a container of 256 MB.
    [Theory]
    [InlineData(false, 5_000)]
    [InlineData(true, 12_000)]
    public void A_script_may_start_thousands_of_clients_and_leaves_room_for_others(bool hasKeys, int calls)
    {
        _local.SetLimit(38 << 20);
        Code Call(NodeId node, int i) =>
            _local.Send(new Proposal(hasKeys ? RequestId.ForKey($"{i}") : new((ulong)i, 1), default, Actor.ForNode(node), new SetTaskExec(node, true))).Code;

        var passed = Enumerable.Range(2, 2 * calls).TakeWhile(i => Call(Owner, i) == Code.Ok).Count();

        Assert.InRange(passed, calls, calls * 1.2);
        Assert.Equal(2_000, Enumerable.Range(2, 2_000).Count(i => Call(Guest, i) == Code.Ok));
    }

    [Theory]
    [InlineData(ActorKind.Admin, "admin_outcomes")]
    [InlineData(ActorKind.Key, "new_node_outcomes")]
    [InlineData(ActorKind.Node, "caller_outcomes")]
    public void A_room_of_outcomes_shows_as_nearly_full_before_a_new_caller_is_refused(ActorKind kind, string room)
    {
        _local.Register(700);
        _local.SetLimit(16 * Limit);
        var use = default(RoomUse);
        for (var i = 4u; ; i++)
        {
            var key = new PublicKey([.. BitConverter.GetBytes(i), .. new byte[28]]);
            var actor = kind switch { ActorKind.Admin => Actor.Admin(), ActorKind.Key => Actor.ForKey(key), _ => Actor.ForNode(new(i)) };
            if (_local.Send(new Proposal(new(i, 1), default, actor, new SetTaskExec(Guest, true))).Code == Code.Overloaded) break;
            use = StateSummary.Of(_local.State).FullestRoom;
        }

        Assert.Equal(new(room, 100), use);
    }

    [Fact]
    public void Renewals_add_no_record_to_the_last_quarter_of_the_state()
    {
        _local.SetLimit(Limit);
        FillUntil(Limit * 3 / 4);
        var before = Bytes;
        var renewal = new Proposal(new(7, 1), default, Actor.ForNode(Guest), new RenewNode(Guest)) { IssuedAt = _local.Clock / 1000 };

        Assert.Equal(_local.Send(renewal) with { Repeated = true }, _local.Send(renewal));
        Assert.Equal(before, Bytes);
    }

    [Fact]
    public void Before_state_version_11_outcomes_count_towards_the_limit_and_have_no_share()
    {
        var local = new LocalState(version: 10);
        local.Register(1);
        local.SetLimit(Limit);
        var codes = Enumerable.Range(2, 100).Select(i => local.Send(new Proposal(new((ulong)i, 1), default, Actor.ForNode(Owner), new RenewNode(Owner))).Code);

        Assert.Equal([Code.Ok, Code.Overloaded], codes.Distinct().ToList());
        Assert.InRange(StateSummary.Of(local.State).Bytes, Limit + (Limit / 16), Limit + (Limit / 8));
    }

    [Fact]
    public void A_replaced_value_frees_no_share_unless_its_new_writer_has_room()
    {
        _local.SetLimit(Limit, callerBytesMax: 1500);
        Code Set(NodeId node, Scope scope, string name, char fill) => _local.Send(new SetValue(scope, name, new string(fill, 1024)), Actor.ForNode(node)).Code;
        Assert.Equal((Code.Ok, Code.Ok), (Set(Guest, Scope.Of(Ops, Guest), "note", 'a'), Set(Owner, Scope.Of(Ops, Guest), "note", 'b')));
        Assert.Equal((Code.Ok, Code.Ok), (Set(Guest, Scope.Of(Ops, Guest), "more", 'a'), Set(Owner, Scope.Of(Ops, Guest), "more", 'b')));

        Assert.Equal((Code.ValuesFull, Code.ValuesFull), (Set(Guest, Guest, "note", 'a'), Set(Owner, Owner, "note", 'a')));
    }

    [Fact]
    public void The_shares_of_values_shrink_so_that_twenty_callers_leave_room_for_another()
    {
        _local.Register(30);
        _local.SetLimit(16 * Limit, callerBytesMax: Limit);
        var quarter = new string('x', (int)Limit / 4);
        foreach (var node in Enumerable.Range(4, 20).Select(id => new NodeId((uint)id)))
        {
            _local.Change(new JoinNetwork(node, Ops));
            foreach (var name in new[] { "note", "more" }) _ = _local.Send(new SetValue(node, name, quarter + quarter[..^200]), Actor.ForNode(node));
        }

        Assert.InRange(Bytes, 8 * Limit, 12 * Limit);
        Assert.Equal(Code.Ok, _local.Send(new SetValue(Guest, "note", Kilobyte), Actor.ForNode(Guest)).Code);
    }

    [Fact]
    public void The_invites_of_a_network_have_a_share_and_do_not_count_for_their_inviter_elsewhere()
    {
        var local = new LocalState(new() { InvitesByInviterMax = 5 });
        local.Register(30);
        local.Change(
            new CreateNetwork { Creator = Owner, Name = "ops", Enterprise = true, JoinRule = JoinRule.Invite },
            new CreateNetwork { Creator = Guest, Name = "other", Enterprise = true, JoinRule = JoinRule.Invite });
        local.SetLimit(50_000);
        int Invite(NetworkId network, NodeId inviter, Actor actor) => Enumerable.Range(4, 20)
            .Count(target => local.Send(new InviteToNetwork(network, inviter, new((uint)target)), actor) is { IsOk: true, Results.Flag: false });

        Assert.Equal(5, Invite(Ops, Guest, Actor.Admin()));
        Assert.Equal(4, Invite(Ops, Owner, Actor.ForNode(Owner)));
        Assert.Equal(5, Invite(new(2), Guest, Actor.ForNode(Guest)));
    }

    [Fact]
    public void Each_caller_has_a_share_of_the_values()
    {
        _local.SetLimit(Limit, callerBytesMax: 2500);
        Code Set(NodeId node, Scope scope, string name) => _local.Send(new SetValue(scope, name, Kilobyte), Actor.ForNode(node)).Code;
        Assert.Equal((Code.Ok, Code.Ok), (Set(Guest, Guest, "note"), Set(Guest, Scope.Of(Ops, Guest), "note")));
        _local.Restart();

        Assert.Equal(Code.ValuesFull, Set(Guest, Guest, "more"));
        Assert.Equal(Code.Ok, Set(Owner, Scope.Of(Ops, Guest), "more"));
        _local.Change(new SetValue(Guest, "large", Kilobyte + Kilobyte + Kilobyte), new LeaveNetwork(Guest, Ops), new JoinNetwork(Guest, Ops));
        Assert.Equal(Code.Ok, Set(Guest, Guest, "more"));
    }

    [Fact]
    public void A_declaration_restricts_the_kinds_of_scope()
    {
        var declaration = new ValueDeclaration("note") { Writers = ValueAccess.Holder, Scopes = ScopeKinds.Node | ScopeKinds.Cluster };
        _local.Change(new DeclareValue(declaration));
        _local.Restart();

        Scope[] scopes = [Scope.Cluster, Guest, Ops, Scope.Of(Ops, Guest)];
        Assert.Equal([Code.Ok, Code.Ok, Code.NotAuthorized, Code.NotAuthorized], scopes.Select(scope => _local.Send(new SetValue(scope, "note", "text")).Code));
        Assert.Equal(Code.InvalidArgument, new LocalState(version: 8).Send(new DeclareValue(declaration)).Code);
    }

    [Fact]
    public void The_audit_trail_has_at_most_a_quarter_of_the_limit()
    {
        _local.SetLimit(Limit);
        _local.Change(Enumerable.Range(0, 200).Select(i => new SetTaskExec(Guest, i % 2 == 0) { AuditReason = new('r', 256) }));
        _local.Restart();

        Assert.InRange(_local.State.Tables.Audit.Bytes, (Limit / 4) - 512, Limit / 4);
        Assert.NotEmpty(_local.State.Members(Ops));
    }

    private Code FillUntil(long bytes)
    {
        for (var i = 0; Bytes < bytes; i++)
        {
            if (_local.Send(new SetValue(Scope.Cluster, $"v{i}", Kilobyte)) is { IsOk: false } refused) return refused.Code;
        }

        return Code.Ok;
    }
}
