using System.Runtime.InteropServices;
using Membership.Collections;
using Membership.Serialization;

namespace Membership.State;

/// <summary>The expiries of nodes and memberships. A record whose time has come is expired, although the sweep may not have removed it.</summary>
internal struct ExpiryTables
{
    /// <summary>The end of a record that has none.</summary>
    public const long Never = long.MaxValue;

    /// <summary>The indexed expiry of a membership that expires only with a deferred lease. Such memberships are counted instead of indexed.</summary>
    public const long WithLease = Never - 1;

    public OrderedMap<NodeId, StoredNodeExpiry> Nodes;

    /// <summary>The ends that memberships have of their own.</summary>
    public OrderedMap<NodeNetworkKey, StoredMemberExpiry> Members;

    // The fields below are derived. The two indexes of memberships also contain those that end only with their node.

    /// <summary>The nodes that expire, except for those in <see cref="Deferred"/>.</summary>
    public OrderedMap<TimeKey, Present> NodesByEnd;

    /// <summary>The nodes whose memberships are indexed without regard to their lease, by the lease's expiry. See <see cref="DeferredLeases"/>.</summary>
    public OrderedMap<TimeKey, Present> Deferred;

    public OrderedMap<TimeKey, Present> MembersByEnd;

    public OrderedMap<NetworkTimeKey, Present> MembersByNetwork;

    /// <summary>The number of members that expire <see cref="WithLease"/>, for each network that has any.</summary>
    public OrderedMap<NetworkId, int> LeasedByNetwork;

    /// <summary>The sum of <see cref="LeasedByNetwork"/>.</summary>
    public int LeasedMembers;

    /// <summary>A copy of <see cref="ClusterClock.NowOfEnds"/>, less <see cref="LeaseLag"/>.</summary>
    public long Now;

    /// <summary>The ms by which a preview keeps the clock of leases behind, instead of postponing each lease. It is 0 in a replica's state.</summary>
    public long LeaseLag;

    /// <summary>The time by which fixed expiries have passed. It is later than <see cref="Now"/> only in a query or a preview.</summary>
    public long FixedNow;

    /// <summary>No node or membership ends before this time. It spares most queries the search for the ends of their records.</summary>
    public long NoneBefore;

    /// <summary>A copy of the state version, for code that has only the tables.</summary>
    public uint StateVersion;

    /// <summary>True when the current mutation has renewed a lease during the grace period.</summary>
    public bool IsRenewedInGrace;

    /// <summary>True when expiries are stored in cluster time rather than running time.</summary>
    public readonly bool AreDates => StateVersion >= StateVersions.Dates;

    /// <summary>The earliest end of a node or a membership.</summary>
    public readonly long First => Math.Min(FirstDeferred, Math.Min(FirstOf(NodesByEnd), FirstOfMembers));

    public readonly long FirstDeferred => FirstOf(Deferred);

    public readonly long FirstOfMembers => FirstOf(MembersByEnd);

    /// <summary>The number of memberships that expire at any time.</summary>
    public readonly int ExpiringMembers => MembersByEnd.Count + LeasedMembers;

    /// <summary>False when certainly no record has expired.</summary>
    public readonly bool MayHaveExpired => NoneBefore <= FixedNow;

    public readonly int ExpiredNodes => NodesByEnd.CountLess(TimeKey.After(Now)) + Deferred.CountLess(TimeKey.After(Now));

    /// <summary>The number of expired memberships in the indexes.</summary>
    public readonly int ExpiredMembers => MembersByEnd.CountLess(new(Now + 1, default, 0));

    /// <summary>Moves an expiry by a number of ms.</summary>
    public static long Move(long end, long ms) => end == Never ? Never : Math.Clamp(end + ms, 0, FieldReader.TimeMax);

    /// <summary>Takes the time and the version from the header.</summary>
    public void Follow(in StateHeader header)
    {
        FixedNow = ClusterClock.NowOfEnds(header);
        Now = FixedNow - LeaseLag;
        NoneBefore = First;
        StateVersion = header.StateVersion;
    }

    /// <summary>Builds the two indexes of memberships from the ends of nodes and members.</summary>
    public void IndexMembers(in MemberMap members, EditMark mark)
    {
        var byEnd = new List<NodeEntries<TimeKey, Present>.Entry>(MembersByEnd.Count);
        (LeasedByNetwork, LeasedMembers) = (default, 0);
        foreach (var (node, end) in Nodes)
        {
            if (end.Earlier == Never) continue;
            var ofNode = IndexedEndOf(node, end);
            foreach (var network in members.NetworksOf(node))
            {
                var time = Math.Min(ofNode, OwnEndOf(network, node));
                if (time == WithLease) CountLeased(network, 1, mark);
                else byEnd.Add(new(new(time, network, node.Number), default));
            }
        }

        foreach (var ((node, network), own) in Members)
        {
            if (EndOf(node) == Never) byEnd.Add(new(new(own.Time, network, node.Number), default));
        }

        var byNetwork = new NodeEntries<NetworkTimeKey, Present>.Entry[byEnd.Count];
        for (var i = 0; i < byNetwork.Length; i++)
        {
            var (time, network, node) = byEnd[i].Key;
            byNetwork[i] = new(new(network, time, new(node)), default);
        }

        MembersByEnd = OrderedMap<TimeKey, Present>.Of(CollectionsMarshal.AsSpan(byEnd), mark);
        MembersByNetwork = OrderedMap<NetworkTimeKey, Present>.Of(byNetwork, mark);
    }

    public void CountLeased(NetworkId network, int change, EditMark mark)
    {
        var count = LeasedIn(network) + change;
        LeasedByNetwork = count == 0 ? LeasedByNetwork.Remove(network, mark) : LeasedByNetwork.Set(network, count, mark);
        LeasedMembers += change;
    }

    // Searches NodesByEnd, which is usually far smaller than Deferred.
    public readonly bool IsDeferred(NodeId node, in StoredNodeExpiry end) => end.Renewed < end.Fixed && !NodesByEnd.ContainsKey(end.KeyOf(node));

    /// <summary>Returns the expiry that a node contributes to the index entries of its memberships.</summary>
    public readonly long IndexedEndOf(NodeId node, in StoredNodeExpiry end) => end.IndexedAs(IsDeferred(node, end));

    public readonly long IndexedEndOf(NodeId node) => Nodes.TryGetValue(node, out var end) ? IndexedEndOf(node, end) : Never;

    public readonly long IndexedEndOf(NetworkId network, NodeId node) => Math.Min(OwnEndOf(network, node), IndexedEndOf(node));

    /// <summary>Returns the earliest expiry after a time.</summary>
    public readonly long FirstAfter(long time) => Math.Min(FirstOf(Deferred, time), Math.Min(FirstOf(NodesByEnd, time), FirstOf(MembersByEnd, time)));

    public readonly KeyValuePair<NodeId, StoredNodeExpiry>[] CopyNodes() => Nodes.CopyRange((default, new(uint.MaxValue)));

    public readonly KeyValuePair<NodeNetworkKey, StoredMemberExpiry>[] CopyMembers() => Members.CopyRange((default, new(new(uint.MaxValue), default)));

    public readonly uint LifetimeOf(NodeId node) => Nodes.TryGetValue(node, out var end) ? end.LifetimeS : 0;

    public readonly long EndOf(NodeId node) => Nodes.TryGetValue(node, out var end) ? end.Earlier : Never;

    /// <summary>Returns the earlier of the ends of a membership and of its node.</summary>
    public readonly long EndOf(NetworkId network, NodeId node) => Math.Min(OwnEndOf(network, node), EndOf(node));

    public readonly long OwnEndOf(NetworkId network, NodeId node) => Members.TryGetValue(new(node, network), out var end) ? end.Time : Never;

    /// <summary>Returns the expiry that another caller has set for a membership.</summary>
    public readonly long ImposedEndOf(NetworkId network, NodeId node) => Members.TryGetValue(new(node, network), out var end) && !end.IsByMember ? end.Time : Never;

    public readonly bool IsExpired(NodeId node) => MayHaveExpired && Nodes.TryGetValue(node, out var end) && (end.Fixed <= FixedNow || end.Renewed <= Now);

    /// <summary>Returns true when the node has expired, or its membership of this network.</summary>
    public readonly bool IsExpired(NetworkId network, NodeId node) => MayHaveExpired && (OwnEndOf(network, node) <= FixedNow || IsExpired(node));

    /// <summary>Counts the expired members of a network in the indexes.</summary>
    public readonly int CountIndexedExpired(NetworkId network)
    {
        var count = CountUntil(network, Now);
        if (FixedNow == Now) return count;
        foreach (var ((_, _, node), _) in MembersByNetwork.Between(new(network, Now + 1, default), new(network, FixedNow + 1, default)))
        {
            if (IsExpired(network, node)) count++;
        }

        return count;
    }

    /// <summary>Counts the members of a network that expire at any time.</summary>
    public readonly int CountExpiring(NetworkId network) => CountUntil(network, WithLease) + LeasedIn(network);

    public readonly bool HasEphemeralNodes()
    {
        foreach (var (_, end) in Nodes)
        {
            if (end.LifetimeS > 0) return true;
        }

        return false;
    }

    private readonly int CountUntil(NetworkId network, long time) => MembersByNetwork.CountBetween(new(network, 0, default), new(network, time + 1, default));

    private readonly int LeasedIn(NetworkId network) => LeasedByNetwork.TryGetValue(network, out var count) ? count : 0;

    private static long FirstOf(in OrderedMap<TimeKey, Present> index) => index.TryGetFirst(out var first) ? first.Key.Time : Never;

    private static long FirstOf(in OrderedMap<TimeKey, Present> index, long after)
    {
        foreach (var (key, _) in index.Between(new(after + 1, default, 0), new(Never, default, 0))) return key.Time;
        return Never;
    }
}

/// <summary>The expiry that a membership has of its own.</summary>
/// <param name="Time">The time; <see cref="ExpiryTables.Never"/> for none.</param>
/// <param name="IsByMember">True when the member has chosen the expiry, and so may lift it. Used since state version 9.</param>
internal readonly record struct StoredMemberExpiry(long Time, bool IsByMember = false);

/// <summary>The two ends of a node. Each is <see cref="ExpiryTables.Never"/> when the node does not have it.</summary>
/// <param name="Fixed">The end that an admin has set.</param>
/// <param name="LifetimeS">The seconds for which a renewal keeps an ephemeral node; 0 for other nodes.</param>
/// <param name="Renewed">The end that follows from the last renewal.</param>
internal readonly record struct StoredNodeExpiry(long Fixed, uint LifetimeS, long Renewed)
{
    public static StoredNodeExpiry None => new(ExpiryTables.Never, 0, ExpiryTables.Never);

    /// <summary>The lifetime that an admin has set; 0 for none. The node cannot choose a longer one. Used since state version 9.</summary>
    public uint LifetimeMaxS { get; init; }

    /// <summary>The cluster time of the last renewal; 0 when none is recorded. Unlike <see cref="Renewed"/>, no outage or edit moves it.</summary>
    public long RenewedAt { get; init; }

    public long Earlier => Math.Min(Fixed, Renewed);

    public long IndexedAs(bool isDeferred) => isDeferred ? Math.Min(Fixed, ExpiryTables.WithLease) : Earlier;

    public TimeKey KeyOf(NodeId node) => new(Earlier, default, node.Number);
}
