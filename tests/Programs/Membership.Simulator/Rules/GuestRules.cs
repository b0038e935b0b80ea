using System.Collections.Immutable;
using Membership.Events;
using Membership.Queries;
using Membership.Replication.Watch;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.State;

namespace Membership.Simulator.Rules;

/// <summary>Follows the events of the network for guests. An invite ends once, nothing expires early, and each state matches the events before it.</summary>
internal sealed class GuestRules
{
    public const string NetworkName = "guests";

    private static readonly TimeSpan InviteLifetime = TimeSpan.FromDays(30);

    private readonly SimulatedCluster _cluster;

    // The members and the invites after each event that changed them.
    private readonly List<(ulong Revision, ImmutableSortedSet<string> Records)> _versions = [(0, [])];

    // The cluster times at which the lifetimes have begun.
    private readonly Dictionary<NodeId, long> _invites = [];
    private readonly Dictionary<NodeId, long> _memberships = [];
    private readonly Dictionary<NodeId, long> _nodes = [];
    private readonly HashSet<string> _expiring = [];
    private NetworkId? _network;

    public GuestRules(SimulatedCluster cluster, EventRecord record)
    {
        _cluster = cluster;
        Lifetime = TimeSpan.FromSeconds(cluster.Chance.Pick(1, 1, 2));
        record.Added += Follow;
    }

    /// <summary>The lifetime of each membership and node that has an end.</summary>
    public TimeSpan Lifetime { get; }

    /// <summary>True while a membership or a node has yet to expire.</summary>
    public bool AwaitsExpiry => _memberships.Count + _nodes.Count > 0;

    /// <summary>
    /// True when a leap of the clock explains each guest that has yet to expire. Either the state holds and hides it, or it got its date from a clock that was
    /// days ahead.
    /// </summary>
    public bool AreAllDeferred(MembershipState state)
    {
        var (viewer, tomorrow) = (new Viewer(state, Actor.Admin()), _cluster.Time.GetUtcNow().AddDays(1).ToUnixTimeMilliseconds());
        return _cluster.HadWrongClock
            && _memberships.All(guest => viewer.GetMember(_network!.Value, guest.Key).IsOk ? guest.Value > tomorrow : state.HoldsRecords)
            && _nodes.All(guest => viewer.GetNode(guest.Key).IsOk ? guest.Value > tomorrow : state.HoldsRecords);
    }

    /// <exception cref="ViolationException">The state does not match the events.</exception>
    public void Check(MembershipState state)
    {
        var (viewer, network) = (new Viewer(state, Actor.Admin()), _network ?? new(ushort.MaxValue));
        var members = viewer.ListNodes(network).Answer?.Items.Select(member => Member(member.Address.Node)) ?? [];
        var invites = viewer.ListInvites(network).Answer?.Items.Select(invite => Invite(invite.Target)) ?? [];
        Compare(state.Revision, [.. members, .. invites]);
    }

    /// <exception cref="ViolationException">The present state of a watch does not match the events.</exception>
    public void Check(ulong revision, IReadOnlyList<PresentItem> items) => Compare(revision,
    [
        .. items.OfType<PresentMember>().Where(item => item.Member.Address.Network == _network).Select(item => Member(item.Member.Address.Node)),
        .. items.OfType<PresentInvite>().Where(item => item.Network == _network).Select(item => Invite(item.Invite.Target)),
    ]);

    private static string Member(NodeId node) => $"member {node.Value}";

    private static string Invite(NodeId node) => $"invite {node.Value}";

    private void SetEnd(Dictionary<NodeId, long> begun, NodeId node, uint expiresAt, long time)
    {
        _expiring.Add(Member(node));
        if (expiresAt == 0) begun.Remove(node);
        else begun[node] = time;
    }

    private void Compare(ulong revision, List<string> found)
    {
        var expected = _versions.FindLast(version => version.Revision <= revision).Records;

        // After a leap of the clock, a state hides the expired records that it still holds.
        if (_cluster.HadWrongClock) expected = expected.Except(_expiring.Except(found));
        if (found.Count != expected.Count || !expected.SetEquals(found))
            throw new ViolationException($"The state of revision {revision} has [{string.Join(", ", found)}], and the events lead to [{string.Join(", ", expected)}].");
    }

    private void Follow(AppliedEvent applied)
    {
        switch (applied.Event)
        {
            case NetworkCreated { Name: NetworkName } created:
                _network = created.Network;
                Change(applied, Member(created.Creator), exists: true);
                break;
            case InviteCreated invite:
                _invites[invite.Target] = applied.Time;
                _expiring.Add(Invite(invite.Target));
                Change(applied, Invite(invite.Target), exists: true);
                break;
            case InviteResponded response:
                Change(applied, Invite(response.Node), exists: false);
                _cluster.Trace.Count("answered invites");
                break;
            case InviteRevoked revoked:
                Change(applied, Invite(revoked.Target), exists: false);
                break;
            case InviteExpired expired:
                Change(applied, Invite(expired.Target), exists: false);
                if (applied.Time - _invites[expired.Target] <= InviteLifetime.TotalMilliseconds) throw Early(applied);
                _cluster.Trace.Count("expired invites");
                break;
            case NetworkJoined joined when joined.Network == _network:
                Change(applied, Member(joined.Node), exists: true);
                break;
            case MemberExpirySet set:
                SetEnd(_memberships, set.Target, set.ExpiresAt, applied.Time);
                break;
            case NodeExpirySet set:
                SetEnd(_nodes, set.Node, set.ExpiresAt, applied.Time);
                break;

            // No client makes a guest leave, and a membership also ends with its node.
            case NetworkLeft left when left.Network == _network:
                if (!IsOver(_memberships, left.Node, applied) && !IsOver(_nodes, left.Node, applied)) throw Early(applied);
                _memberships.Remove(left.Node);
                Change(applied, Member(left.Node), exists: false);
                _cluster.Trace.Count("expired memberships");
                break;
            case NodeDeregistered gone:
                if (!IsOver(_nodes, gone.Node, applied)) throw Early(applied);
                _nodes.Remove(gone.Node);
                _cluster.Trace.Count("expired nodes");
                break;
        }

        static ViolationException Early(AppliedEvent applied) => new($"Revision {applied.Revision} has {applied.Event} before its end.");
    }

    // After a clock jump, the cluster may have set its time back.
    private bool IsOver(Dictionary<NodeId, long> begun, NodeId node, AppliedEvent applied) => begun.TryGetValue(node, out var since)
        && (_cluster.HadWrongClock || long.Min(applied.Time, _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds()) - since >= Lifetime.TotalMilliseconds);

    private void Change(AppliedEvent applied, string record, bool exists)
    {
        var records = _versions[^1].Records;
        if (records.Contains(record) == exists) throw new ViolationException($"Revision {applied.Revision} has {applied.Event} after [{string.Join(", ", records)}].");
        _versions.Add((applied.Revision, exists ? records.Add(record) : records.Remove(record)));
    }
}
