using System.Buffers;
using System.Collections.Immutable;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>A viewer can see events about itself, and events whose content a query could show.</summary>
public sealed class EventVisibilityTests
{
    private const long Start = 1_000_000;

    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Member = new(2);
    private static readonly NodeId Guest = new(3);
    private static readonly NodeId Stranger = new(4);
    private static readonly NetworkId Hidden = new(1);
    private static readonly NetworkId Open = new(2);
    private static readonly NetworkId Missing = new(9);

    // All ids are used, so the next network gets the id of a deleted one.
    private MembershipStore _store = new(MembershipState.Founded("seen", Limits.Production with { MaxNetworkId = 2 }));
    private ulong _sequence;
    private Audience? _hidden;

    public EventVisibilityTests()
    {
        for (byte key = 1; key <= 4; key++) Change(new RegisterNode(new([key, .. new byte[31]])));
        Change(new CreateNetwork { Creator = Owner, Name = "hidden", JoinRule = JoinRule.Invite, Enterprise = true });
        Change(Permissive.Network(Owner, "open"));
        Change(new InviteToNetwork(Hidden, Owner, Member));
        Change(new RespondInvite(Member, Hidden, true), Actor.ForNode(Member));
        Change(new InviteToNetwork(Hidden, Owner, Guest));
    }

    [Fact]
    public void Subjects_match_the_attributes()
    {
        foreach (var (name, e) in GoldenEvents.All)
        {
            var attributes = e.ReadAttributes();
            var subjects = EventSubjects.Of(e);
            Assert.True(subjects.Network?.Value == (ushort?)(attributes.GetValueOrDefault("network_id") as ulong?), name);
            string[] places = ["node_id", "target_node_id", "inviter_id", "creator_node_id", "old_owner", "new_owner"];
            var named = places.Select(place => attributes.GetValueOrDefault(place)).OfType<ulong>().Select(id => new NodeId((uint)id)).ToHashSet();
            for (uint id = 0; id <= 3; id++) Assert.True(subjects.Names(new(id)) == (id > 0 && named.Contains(new(id))), $"{name} {id}");
            Assert.True(subjects.Names(new(70_000)) == named.Contains(new(70_000)), name);
            Assert.True(subjects.Node.IsNobody == !(attributes.ContainsKey("node_id") || attributes.ContainsKey("target_node_id")), name);
        }
    }

    [Fact]
    public void Node_events_are_visible_to_those_who_see_the_node()
    {
        foreach (var e in new Event[] { new NodeRegistered(Guest), new NodeDeregistered(Guest), new NodeKeyRotated(Guest, 2), new TaskExecChanged(Guest, false, true) })
        {
            Assert.Equal("guest admin", SeenBy(e));
            Assert.Equal("nobody stranger guest member owner net admin", SeenBy(e, DirectoryAccess.Open));
        }

        Assert.Equal("member owner net admin", SeenBy(new NodeKeyRotated(Owner, 2)));
        Assert.Equal("stranger admin", SeenBy(new NodeKeyRotated(Stranger, 2)));
    }

    [Fact]
    public void An_external_id_is_visible_only_to_its_node_and_admins() =>
        Assert.Equal("guest admin", SeenBy(new ExternalIdSet(Guest, "g"), DirectoryAccess.Open));

    [Fact]
    public void Network_events_are_visible_to_those_who_see_the_network()
    {
        foreach (var e in new Event[]
        {
            new NetworkCreated(Hidden, "hidden", JoinRule.Invite, Owner, true, false), new NetworkRenamed(Hidden, "a", "b"),
            new NetworkJoinRuleChanged(Hidden, JoinRule.Open, JoinRule.Invite, false), new ExprPolicySet(Hidden, 9), new ExprPolicyCleared(Hidden),
            new NetworkPolicyChanged(Hidden, NetworkPolicy.None, NetworkPolicy.None with { MaxMembers = 3 }), new NetworkEnterpriseChanged(Hidden, true, 2),
            new OwnerChanged(Hidden, Stranger, Owner, OwnerChangeCause.Succession), new OwnershipTransferred(Hidden, Guest, Owner, Role.Admin),
            new NetworkJoined(Member, Hidden, Role.Member), new MemberPromoted(Hidden, Member, Role.Member), new MemberTagsChanged(Hidden, Member, ["t"]),
        })
        {
            Assert.Equal("member owner net admin", SeenBy(e));
            Assert.Equal("nobody stranger guest member owner net admin", SeenBy(e, DirectoryAccess.Open));
        }

        Assert.Equal("nobody stranger guest member owner net admin", SeenBy(new NetworkRenamed(Open, "a", "b")));
        Assert.Equal("admin", SeenBy(new NetworkRenamed(Missing, "a", "b")));
        Assert.Equal("nobody stranger guest member owner net admin", SeenBy(new NetworkDeleted(Missing, "a", 3, false), DirectoryAccess.Open));
    }

    [Fact]
    public void Events_from_before_a_viewer_had_access_are_hidden()
    {
        // The owner was a member from the beginning, and the other member joined later. Then the join rule of the network became open.
        const ulong Created = 5;
        const ulong Joined = 8;
        var renamed = new NetworkRenamed(Hidden, "a", "b");
        Assert.Equal("owner net admin", SeenBy(renamed, revision: Joined - 1));
        Assert.Equal("member owner net admin", SeenBy(renamed, revision: Joined));
        Change(new SetJoinRule(Hidden, JoinRule.Open));
        var opened = _store.Current.Revision;
        Assert.Equal("member owner net admin", SeenBy(renamed, revision: opened - 1));
        Assert.Equal("nobody stranger guest member owner net admin", SeenBy(renamed, revision: opened));
        Assert.Equal("nobody stranger guest member owner net admin", SeenBy(new NetworkRenamed(Open, "a", "b"), revision: Created + 1));
    }

    [Fact]
    public void A_kicked_node_sees_only_its_own_removal()
    {
        Assert.Equal("stranger member owner net admin", SeenBy(new MemberKicked(Stranger, Hidden, Role.Member)));
        Assert.Equal("stranger member owner net admin", SeenBy(new NetworkLeft(Stranger, Hidden)));
        Assert.Equal("stranger admin", SeenBy(new NetworkLeft(Stranger, Missing)));
    }

    [Fact]
    public void Invite_events_are_visible_to_managers_and_the_target()
    {
        foreach (var access in Enum.GetValues<DirectoryAccess>())
        {
            Assert.Equal("owner net admin", SeenBy(new RemovalLifted(Hidden, GoldenValues.Key(7)), access));
            Assert.Equal("guest owner net admin", SeenBy(new InviteCreated(Hidden, Owner, Guest), access));
            Assert.Equal("guest owner net admin", SeenBy(new InviteRevoked(Hidden, Guest, InviteRevokeCause.Revoked), access));
            Assert.Equal("guest owner net admin", SeenBy(new InviteExpired(Hidden, Guest), access));
            Assert.Equal("stranger owner net admin", SeenBy(new InviteResponded(Stranger, Hidden, false), access));
            Assert.Equal("guest admin", SeenBy(new InviteRevoked(Missing, Guest, InviteRevokeCause.NetworkDeleted), access));
        }
    }

    [Fact]
    public void Token_and_pre_assignment_events_require_an_admin()
    {
        foreach (var access in Enum.GetValues<DirectoryAccess>())
        {
            Assert.Equal("admin", SeenBy(new NetworkAdminTokenChanged(Hidden), access));
            Assert.Equal("admin", SeenBy(new PreAssignmentsSet(Open, 3), access));
        }
    }

    [Fact]
    public void Events_of_an_earlier_network_with_the_same_id_are_hidden()
    {
        Assert.Equal("admin", SeenBy(new NetworkRenamed(Hidden, "a", "b"), time: Start - 1));
        Assert.Equal("guest admin", SeenBy(new InviteCreated(Hidden, Owner, Guest), time: Start - 1));
        Assert.Equal("admin", SeenBy(new NetworkRenamed(Open, "a", "b"), time: Start - 1));
    }

    [Fact]
    public void Network_events_stay_visible_after_cluster_time_went_back()
    {
        _store = new(MembershipState.Founded("seen"));
        _sequence = 0;
        Change(new RegisterNode(new(new byte[32])));
        Change(new CreateNetwork { Creator = Owner, Name = "hidden", JoinRule = JoinRule.Invite, Enterprise = true });
        Assert.Equal("owner net admin", SeenBy(new NetworkRenamed(Hidden, "a", "b"), time: Start - 1));
    }

    [Fact]
    public void A_deletion_is_visible_to_those_who_could_see_the_network()
    {
        Assert.Equal("member owner admin", SeenBy(Deleted(Hidden, members: 2)));
        Assert.Equal("nobody stranger guest member owner net admin", SeenBy(Deleted(Open, members: 0)));

        // The id now belongs to another network.
        Change(new CreateNetwork { Creator = Stranger, Name = "later", JoinRule = JoinRule.Invite, Enterprise = true });
        Assert.Equal("member owner admin", SeenBy(Deleted(Hidden, members: 1) with { Audience = _hidden }));
    }

    private NetworkDeleted Deleted(NetworkId network, int members)
    {
        var deleted = Assert.IsType<NetworkDeleted>(Change(new DeleteNetwork(network))[0].Event);
        Assert.Equal(members, deleted.Audience!.NodeCount);
        _hidden ??= deleted.Audience;
        return deleted;
    }

    private static (string Name, Actor? Actor)[] Requesters =>
    [
        ("nobody", null), ("stranger", Actor.ForNode(Stranger)), ("guest", Actor.ForNode(Guest)), ("member", Actor.ForNode(Member)),
        ("owner", Actor.ForNode(Owner)), ("net", Actor.NetworkAdmin(Hidden, 1)), ("admin", Actor.Admin()),
    ];

    private string SeenBy(Event e, DirectoryAccess access = DirectoryAccess.Members, long time = Start, ulong? revision = null)
    {
        var applied = new AppliedEvent(revision ?? _store.Current.Revision, time, Actor.Admin(), "admin", null, e);
        return string.Join(' ', Requesters.Where(r => new Viewer(_store.Current, r.Actor, access).MaySee(applied)).Select(r => r.Name));
    }

    private ImmutableArray<AppliedEvent> Change(Mutation mutation, Actor? actor = null)
    {
        var entry = new ArrayBufferWriter<byte>();
        EntryFormat.Write(entry, Start, [new Proposal(new(1, ++_sequence), default, actor ?? Actor.Admin(), mutation).Encode()]);
        var applied = _store.Apply((long)_sequence, 1, new(entry.WrittenMemory));
        Assert.True(applied.Outcomes[0].IsOk);
        return applied.Events;
    }
}
