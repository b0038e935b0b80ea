using System.Runtime.CompilerServices;
using Membership.Events;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>
/// The members and invites that a state stores, including those that queries hide. It reads no index and calls no helper of the rules, so a bug there cannot
/// also change what a property expects.
/// </summary>
internal sealed class StoredRecords
{
    private const long Never = long.MaxValue;

    private static readonly ConditionalWeakTable<MembershipState, StoredRecords> Cache = [];

    private readonly MembershipState _state;

    private StoredRecords(MembershipState state) => _state = state;

    public Dictionary<NetworkId, Network> Networks => field ??= ReadNetworks();

    /// <summary>The members of each network in join order.</summary>
    public ILookup<NetworkId, StoredMember> Members => field ??= ReadMembers().OrderBy(member => member.JoinRevision).ToLookup(member => member.Network);

    /// <summary>The expired memberships of live nodes that the sweep has not deleted yet.</summary>
    public IEnumerable<StoredMember> ExpiredMembers =>
        Networks.Keys.SelectMany(network => Members[network]).Where(member => !member.IsLive && IsLive(member.Node));

    /// <summary>All invites in order of arrival.</summary>
    public List<StoredInvite> Invites => field ??= [.. ReadInvites().OrderBy(row => row.Arrival).Select(row => row.Invite)];

    // Before state version 9, expiries counted the cluster's running time.
    private long ExpiryClock => _state.Version < 9 ? _state.Header.RunningTime : _state.ClusterTime;

    public static StoredRecords Of(MembershipState state) => Cache.GetValue(state, static state => new(state));

    public StoredMember? Member(NetworkId network, NodeId node) => Members[network].FirstOrDefault(member => member.Node == node);

    public bool IsLive(NodeId node) => _state.Tables.Nodes.ContainsKey(node) && ExpiryOf(node) > ExpiryClock;

    public bool IsSuspended(NetworkId network, NodeId node) =>
        _state.Tables.Suspensions.ContainsKey(new(node, network)) || _state.Tables.Suspensions.ContainsKey(new(node, NetworkId.Backbone));

    private long ExpiryOf(NodeId node) => _state.Tables.Ends.Nodes.TryGetValue(node, out var end) ? Math.Min(end.Fixed, end.Renewed) : Never;

    private Dictionary<NetworkId, Network> ReadNetworks()
    {
        Dictionary<NetworkId, Network> networks = [];
        foreach (var (id, network) in _state.Tables.Networks) networks.Add(id, network);
        return networks;
    }

    private IEnumerable<StoredMember> ReadMembers()
    {
        foreach (var (key, member) in _state.Tables.Members)
        {
            var hasOwnExpiry = _state.Tables.Ends.Members.TryGetValue(key, out var own);
            var expiry = Math.Min(hasOwnExpiry ? own.Time : Never, ExpiryOf(key.Node));
            yield return new(key.Network, key.Node, member.Role, member.JoinRevision)
            {
                Expires = expiry != Never,
                IsLive = expiry > ExpiryClock,
                IsGuest = hasOwnExpiry && !own.IsByMember,
                IsSuspended = IsSuspended(key.Network, key.Node),
            };
        }
    }

    private IEnumerable<(ulong Arrival, StoredInvite Invite)> ReadInvites()
    {
        foreach (var (key, invite) in _state.Tables.Invites) yield return (invite.Arrival, new(key.Network, key.Node, invite.Inviter, invite.CreatedAt));
    }
}

internal sealed record StoredMember(NetworkId Network, NodeId Node, Role Role, ulong JoinRevision)
{
    /// <summary>True when the membership or its node has an expiry or a lease.</summary>
    public bool Expires { get; init; }

    /// <summary>False for an expired member that the sweep has not deleted yet.</summary>
    public bool IsLive { get; init; }

    public bool IsGuest { get; init; }

    public bool IsSuspended { get; init; }

    /// <summary>Returns true when this membership is live after a step. A node that expires and rejoins in one step has a new membership.</summary>
    public bool Survives(Step step) => StoredRecords.Of(step.After).Member(Network, Node) is { IsLive: true }
        && !step.Emitted<NetworkJoined>().Any(joined => joined.Network == Network && joined.Node == Node);
}

internal sealed record StoredInvite(NetworkId Network, NodeId Target, NodeId Inviter, long CreatedAt);
