using Membership.Queries;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>Queries, conditions and events show a value to the same callers: the readers of its name.</summary>
public sealed class ValueAccessTests
{
    private const string Everyone = "nobody stranger other_token member peer manager owner token admin";
    private const string Insiders = "member peer manager owner token admin";

    private static readonly NodeId Owner = new(1), Manager = new(2), Member = new(3), Peer = new(4), Stranger = new(5);
    private static readonly NetworkId Hidden = new(1), Open = new(2);

    private static readonly Dictionary<string, Scope> Scopes = new()
    {
        ["cluster"] = Scope.Cluster,
        ["node"] = Member,
        ["network"] = Hidden,
        ["member"] = Scope.Of(Hidden, Member),
        ["open network"] = Open,
    };

    private readonly LocalState _local = new(new() { DeletedMembersMax = 1 });

    public ValueAccessTests()
    {
        var token = Golden.GoldenValues.Verifier(1);
        _local.Register(5);
        _local.Change(
            Permissive.Network(Owner, "hidden", enterprise: true) with { AdminToken = token },
            Permissive.Network(Owner, "open") with { AdminToken = token },
            new JoinNetwork(Manager, Hidden),
            new JoinNetwork(Member, Hidden),
            new JoinNetwork(Peer, Hidden),
            new PromoteMember(Hidden, Manager),
            new SetJoinRule(Hidden, JoinRule.Invite));
    }

    private static (string Name, Actor? Actor)[] Callers =>
    [
        ("nobody", null), ("stranger", Actor.ForNode(Stranger)), ("other_token", Actor.NetworkAdmin(Open, 7)), ("member", Actor.ForNode(Member)),
        ("peer", Actor.ForNode(Peer)), ("manager", Actor.ForNode(Manager)), ("owner", Actor.ForNode(Owner)), ("token", Actor.NetworkAdmin(Hidden, 6)),
        ("admin", Actor.Admin()),
    ];

    [Theory]
    [InlineData("cluster", ValueAccess.Admins, "admin")]
    [InlineData("node", ValueAccess.Admins, "admin")]
    [InlineData("network", ValueAccess.Admins, "admin")]
    [InlineData("member", ValueAccess.Admins, "admin")]
    [InlineData("cluster", ValueAccess.Holder, "admin")]
    [InlineData("node", ValueAccess.Holder, "member admin")]
    [InlineData("network", ValueAccess.Holder, "manager owner token admin")]
    [InlineData("member", ValueAccess.Holder, "member manager owner token admin")]
    [InlineData("open network", ValueAccess.Holder, "other_token owner admin")]
    [InlineData("cluster", ValueAccess.Peers, "admin")]
    [InlineData("node", ValueAccess.Peers, "member peer manager owner admin")]
    [InlineData("network", ValueAccess.Peers, Insiders)]
    [InlineData("member", ValueAccess.Peers, Insiders)]
    [InlineData("open network", ValueAccess.Peers, "other_token owner admin")]
    [InlineData("cluster", ValueAccess.Viewers, Everyone)]
    [InlineData("node", ValueAccess.Viewers, Insiders)]
    [InlineData("network", ValueAccess.Viewers, Insiders)]
    [InlineData("member", ValueAccess.Viewers, Insiders)]
    [InlineData("open network", ValueAccess.Viewers, Everyone)]
    public void A_level_admits_its_callers(string subject, ValueAccess level, string callers)
    {
        var scope = Scopes[subject];
        var writers = level == ValueAccess.Holder ? level : ValueAccess.Admins;
        _local.Change(new DeclareValue(new("host") { Unique = true, Readers = level, Writers = writers }), new SetValue(scope, "host", "a"));
        var set = Assert.Single(_local.Events);

        Assert.Equal(callers, Who(viewer => viewer.GetValue(scope, "host").IsOk));
        Assert.Equal(callers, Who(viewer => viewer.FindValue("host", "a", subject == "member" ? Hidden : null).IsOk));
        Assert.Equal(callers, Who(viewer => viewer.ListValues(new(scope)).Answer?.Items.Length == 1));
        Assert.Equal(callers, Who(viewer => viewer.MaySee(set)));
        var asks = new RunTransaction([]) { Conditions = [Condition.Exists(scope, "host")] };
        Assert.Equal(callers.Replace("nobody ", "", StringComparison.Ordinal), WhoCan(asks));
        Assert.Equal(level == ValueAccess.Holder ? callers : "admin", WhoCan(new SetValue(scope, "host", "a")));
    }

    [Theory]
    [InlineData(ValueAccess.Holder, "manager owner token admin")]
    [InlineData(ValueAccess.Viewers, Everyone)]
    public void An_open_directory_makes_every_caller_a_viewer_but_not_a_holder(ValueAccess level, string callers)
    {
        _local.Change(new DeclareValue(new("motd") { Readers = level }), new SetValue(Hidden, "motd", "a"));
        Assert.Equal(callers, Who(viewer => viewer.GetValue(Hidden, "motd").IsOk, DirectoryAccess.Open));
        Assert.Equal(callers, Who(viewer => viewer.MaySee(_local.Events[0]), DirectoryAccess.Open));
    }

    [Fact]
    public void The_viewers_of_the_value_of_a_node_are_those_who_see_the_node()
    {
        _local.Change(new DeclareValue(new("host") { Readers = ValueAccess.Viewers, Unique = true }), new SetValue(Member, "host", "a"));
        Assert.Equal(Everyone, Who(viewer => viewer.GetValue(Member, "host").IsOk, DirectoryAccess.Open));
        Assert.Equal(Insiders, Who(viewer => viewer.FindValue("host", "a").IsOk));
        Assert.Equal(Insiders, Who(viewer => viewer.GetValue(Member, "other").Code != viewer.GetValue(new NodeId(99), "other").Code));
        Assert.Equal(Insiders, Who(viewer => viewer.ListValues(new(Member)).IsOk));

        _local.Change(new SetPeerRules(Hidden, PeerRules.Nobody));
        foreach (var access in Enum.GetValues<DirectoryAccess>())
            Assert.Equal("member manager owner token admin", Who(viewer => viewer.GetValue(Member, "host").IsOk, access));
    }

    [Fact]
    public void A_rejection_does_not_show_whether_a_hidden_value_exists()
    {
        _local.Change(new DeclareValue(new("host") { Unique = true }), new SetValue(Hidden, "host", "a"), new SetValue(Member, "host", "b"));
        var (stranger, member) = (new Viewer(_local.State, Actor.ForNode(Stranger)), new Viewer(_local.State, Actor.ForNode(Member)));
        Assert.All(["host", "other"], name => Assert.Equal(Code.NetworkNotFound, stranger.GetValue(Hidden, name).Code));
        Assert.All(["host", "other"], name => Assert.Equal(Code.NotAuthorized, member.GetValue(Hidden, name).Code));
        Assert.All(["a", "b", "c"], text => Assert.Equal(Code.ValueNotFound, member.FindValue("host", text).Code));
        Assert.All([Member, Stranger], node => Assert.Equal(Code.NetworkNotFound, stranger.ListValues(new(Scope.Of(Hidden, node))).Code));
    }

    [Fact]
    public void A_query_names_what_is_missing()
    {
        _local.Change(new DeclareValue(new("host") { Unique = true }), new SetValue(Member, "host", "a"), new SetValue(Member, "note", "a"));
        var admin = new Viewer(_local.State, Actor.Admin());
        Scope[] scopes = [new NetworkId(9), Scope.Of(new(9), Member), NetworkId.Backbone, new NodeId(9), NodeId.Nobody, Scope.Of(Hidden, Stranger), Hidden];
        Assert.Equal(
            [Code.NetworkNotFound, Code.NetworkNotFound, Code.NetworkNotFound, Code.NodeNotFound, Code.NodeNotFound, Code.NotAMember, Code.ValueNotFound],
            scopes.Select(scope => admin.GetValue(scope, "host").Code));
        Assert.Equal(Code.ValueNotUnique, admin.FindValue("note", "a").Code);
        Assert.Equal(Code.ValueNotFound, admin.FindValue("host", "a", Hidden).Code);
        Assert.Equal(Code.NetworkNotFound, admin.FindValue("host", "a", NetworkId.Backbone).Code);
        Assert.Equal(new StoredValue(Member, "host", "a", 14), admin.FindValue("host", ValueContent.FromBytes("a"u8)).Answer);
    }

    [Fact]
    public void Only_admins_see_declarations_and_list_all_values()
    {
        ValueDeclaration[] declarations = [new("b") { Quiet = true }, new("a") { Readers = ValueAccess.Viewers }];
        _local.Change(declarations.Select(declaration => new DeclareValue(declaration)));
        Assert.Equal("admin", Who(viewer => viewer.MaySee(_local.Events[0]), DirectoryAccess.Open));
        Assert.Equal("admin", Who(viewer => viewer.ListValueDeclarations().Code != Code.AdminRequired));
        Assert.Equal("admin", Who(viewer => viewer.ListValues(new(Scope.Cluster) { Nested = true }).Code != Code.AdminRequired));
        Assert.Equal([declarations[1], declarations[0]], new Viewer(_local.State, Actor.Admin()).ListValueDeclarations().Answer!);
    }

    [Fact]
    public void A_new_member_can_read_an_older_value_but_does_not_see_its_event()
    {
        _local.Change(new DeclareValue(new("motd") { Readers = ValueAccess.Viewers }), new SetValue(Hidden, "motd", "a"));
        var set = _local.Events[0];
        _local.Change(new InviteToNetwork(Hidden, Owner, Stranger));
        Assert.True(_local.Send(new RespondInvite(Stranger, Hidden, true), Actor.ForNode(Stranger)).IsOk);
        Assert.Equal($"stranger {Insiders}", Who(viewer => viewer.GetValue(Hidden, "motd").IsOk));
        Assert.Equal(Insiders, Who(viewer => viewer.MaySee(set)));
    }

    // Each entry removes one member of the deleted network here, beginning with its owner.
    [Fact]
    public void The_members_of_a_deleted_network_and_their_values_do_not_show()
    {
        _local.Change(new DeclareValue(new("note") { Readers = ValueAccess.Holder }), new SetValue(Scope.Of(Hidden, Peer), "note", "a"));
        var set = Assert.Single(_local.Events);
        _local.Change(new DeleteNetwork(Hidden));

        Assert.Equal(1, _local.State.Counts.Values);
        Assert.Empty(new Viewer(_local.State, Actor.Admin()).ListValues(new(Scope.Cluster) { Nested = true }).Answer!.Items);
        Assert.False(new Viewer(_local.State, Actor.ForNode(Manager), DirectoryAccess.Open).MaySee(set));
        Assert.Equal(Code.NotAuthorized, _local.Send(new RunTransaction([]) { Conditions = [Condition.Absent(Hidden, "note")] }, Actor.ForNode(Manager)).Code);
    }

    private string Who(Func<Viewer, bool> can, DirectoryAccess access = DirectoryAccess.Members) =>
        string.Join(' ', Callers.Where(caller => can(new(_local.State, caller.Actor, access))).Select(caller => caller.Name));

    private string WhoCan(Mutation mutation) =>
        string.Join(' ', Callers.Where(caller => caller.Actor is { } actor && _local.Send(mutation, actor).IsOk).Select(caller => caller.Name));
}
