using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Fixed expiries keep their dates through outages, and a clock that leaps ahead destroys nothing.</summary>
public sealed class ExpiryDateTests
{
    private const long Minute = 60_000;
    private const long Hour = 60 * Minute;
    private const long Year = 365 * 24 * Hour;

    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Guest = new(2);
    private static readonly NodeId Runner = new(3);
    private static readonly NodeId Other = new(4);

    private LocalState _local = Found();

    private StateSummary Summary => StateSummary.Of(_local.State);

    [Fact]
    public void An_outage_postpones_only_leases_and_the_first_renewal_ends_their_grace()
    {
        _local.Change(new SetNodeEphemeral(Runner, 60), new SetNodeEphemeral(Other, 60), ExpiryOf(Guest, 3 * Minute));
        var date = _local.Clock + (3 * Minute);

        _local.Leap(130_000);
        Assert.Equal(date, _local.State.Member(Ops, Guest)!.ExpiresAt);
        _local.Pass(2 * Minute);
        Assert.Equal([Owner, Runner, Other], _local.State.Members(NetworkId.Backbone).Select(node => node.Address.Node).Except([Guest]));
        Assert.Null(_local.State.Member(Ops, Guest));
        Assert.InRange(Summary.LeaseGraceMs, 23 * Hour, 24 * Hour);

        // A rejected transaction leaves the grace period.
        Assert.False(_local.Send(new RunTransaction([new RenewNode(Other), new RenewNode(new(99))])).IsOk);
        Assert.NotEqual(0, Summary.LeaseGraceMs);
        _local.Change(new RenewNode(Other));
        Assert.Equal((0, _local.Clock + Minute), (Summary.LeaseGraceMs, _local.State.AsAdmin().GetNode(Other).Answer!.ExpiresAt));
        _local.Pass(Minute);
        Assert.Equal([Owner, Guest], _local.State.Nodes());
    }

    [Fact]
    public void The_upgrade_keeps_the_dates_that_queries_show()
    {
        _local = Found(version: 8);
        _local.Change(ExpiryOf(Guest, Hour), new SetNodeExpiry(Other, TimeSpan.FromHours(2)), new SetNodeEphemeral(Runner, 600));
        _local.Leap(Minute);
        var before = Dates();

        _local.Upgrade(MembershipState.NewestVersion);
        _local.Restart();

        Assert.Equal(before, Dates());
        Assert.Equal(Code.NotAuthorized, _local.Send(new SetNodeEphemeral(Runner, 0), Actor.ForNode(Runner)).Code);

        long?[] Dates() => [_local.State.Member(Ops, Guest)!.ExpiresAt, .. _local.State.Members(NetworkId.Backbone).Select(node => node.ExpiresAt)];
    }

    [Theory]
    [InlineData(Hour)]
    [InlineData(Year)]
    public void A_leap_denies_access_and_its_correction_returns_all_records(long leap)
    {
        _local.Change(
            ExpiryOf(Owner, 10 * Minute), ExpiryOf(Guest, leap + Minute), new SetNodeExpiry(Other, TimeSpan.FromMinutes(10)), new SetNodeEphemeral(Runner, 60),
            new InviteToNetwork(Ops, Owner, Runner), Permissive.JoinKey(Ops, 1, new(default, new(new byte[32]))) with { Expiry = TimeSpan.FromMinutes(10) });
        var (records, rightTime) = (RecordsOf(_local.State), _local.Clock);

        _local.Leap(leap);
        _local.Pass(5 * Minute);
        Assert.Empty(_local.State.Members(Ops));
        Assert.DoesNotContain(Other, _local.State.Nodes());

        // Requests that fail remove nothing, although they name held records.
        Assert.Equal(Code.NetworkNotFound, _local.Send(new LeaveNetwork(Guest, new(9)), Actor.ForNode(Guest)).Code);
        Assert.Equal(Code.NotAMember, _local.Send(new KickMember(Ops, Guest)).Code);
        Assert.Equal(Code.RequestExpired, _local.Send(new Proposal(new(2, 1), default, Actor.Admin(), new DeregisterNode(Other)) { IssuedAt = rightTime / 1000 }).Code);
        _local.Restart();

        _local.Leap(rightTime + (5 * Minute) - _local.Clock);
        Assert.Equal(records, RecordsOf(_local.State));
        Assert.Equal(0, Summary.ExpiryHoldMs);
        Assert.Empty(Invariants.Check(_local.State));
    }

    [Fact]
    public void An_expiry_that_is_set_during_a_hold_is_announced_on_time()
    {
        _local.Change(ExpiryOf(Guest, Minute));
        _local.Leap(Hour);
        _local.Change(new SetMember(Ops, Other, Role.Member), ExpiryOf(Other, 10_000));

        _local.Leap(10_000);

        Assert.Equal([new NetworkLeft(Other, Ops) { Cause = "expired" }], _local.Events.Select(applied => applied.Event));
        Assert.InRange(Summary.TimeToNextEnd!.Value, Minute, Hour);
    }

    [Fact]
    public void A_hold_is_reported_only_while_it_keeps_a_record()
    {
        _local.Change(ExpiryOf(Guest, Hour + Minute));
        _local.Leap(Hour);
        Assert.Equal(0, Summary.ExpiryHoldMs);

        _local.Pass(Minute);
        Assert.Equal(Hour - Minute, Summary.ExpiryHoldMs);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_hold_ends_by_a_confirmation_or_after_the_length_of_the_gap(bool confirms)
    {
        _local.Change(ExpiryOf(Guest, Minute));
        _local.Leap(Hour);
        _local.Change(new CorrectClusterTime());
        Assert.Equal(Hour, Summary.ExpiryHoldMs);

        if (confirms) _local.Change(new CorrectClusterTime { Confirms = true });
        else _local.Pass(Hour - 1);
        _local.Leap(1);

        Assert.Equal([new NetworkLeft(Guest, Ops) { Cause = "expired" }], _local.Events.Select(applied => applied.Event));
    }

    [Fact]
    public void A_correction_keeps_the_limit_of_members_and_the_registry_as_the_owner()
    {
        var lab = new NetworkId(2);
        _local.Change(
            Permissive.Network(Owner, "lab", enterprise: true), new JoinNetwork(Guest, lab), ExpiryOf(Guest, Minute),
            new SetMemberExpiry(lab, Owner, TimeSpan.FromMinutes(1)), new SetMemberExpiry(lab, Guest, TimeSpan.FromMinutes(1)),
            new SetNetworkPolicy { Network = Ops, MaxMembers = 2 });
        _local.Leap(Year);
        _local.Change(new SetMember(Ops, Other, Role.Member), new RenameNetwork(lab, "tests"));

        _local.Leap(-Year);

        Assert.Empty(Invariants.Check(_local.State));
        Assert.Equal([Owner, Other], _local.State.Members(Ops).Select(member => member.Address.Node));
        Assert.Equal(Role.Member, _local.State.Member(lab, Guest)!.Role);
        Assert.True(_local.State.AsAdmin().GetNetwork(lab).Answer!.IsOwnedByRegistry);
    }

    [Fact]
    public void A_stale_read_hides_fixed_expiries_by_the_clock_but_keeps_leases()
    {
        _local.Change(new SetMember(Ops, Runner, Role.Admin), new SetNodeEphemeral(Runner, 30), ExpiryOf(Owner, Minute), ExpiryOf(Guest, Minute));

        var viewer = _local.State.AsAdmin().At(_local.Clock + Minute);

        Assert.Equal(Code.NotAMember, viewer.GetMemberRole(Ops, Guest).Code);
        Assert.Equal([(Runner, Role.Owner)], viewer.ListNodes(Ops).Answer!.Items.Select(member => (member.Address.Node, member.Role)));
        Assert.Equal(1, viewer.GetNetwork(Ops).Answer!.Members);
        Assert.Equal(Code.NetworkNotFound, new Viewer(_local.State, Actor.ForNode(Guest)).At(_local.Clock + Minute).GetNetwork(Ops).Code);
    }

    private static SetMemberExpiry ExpiryOf(NodeId node, long ms) => new(Ops, node, TimeSpan.FromMilliseconds(ms));

    private static string RecordsOf(MembershipState state) => string.Join(
        '\n', [.. state.Nodes(), .. state.Members(Ops).Select(member => $"{member.Address} {member.Role} {member.ExpiresAt}"), .. state.Inbox(Runner),
            (object)state.AsAdmin().ListJoinKeys(Ops).Answer!.Count]);

    private static LocalState Found(uint version = MembershipState.NewestVersion)
    {
        var local = new LocalState(version: version);
        local.Register(4);
        local.Change(new CreateNetwork { Creator = Owner, Name = "ops", JoinRule = JoinRule.Invite, Enterprise = true }, new SetMember(Ops, Guest, Role.Member));
        return local;
    }
}
