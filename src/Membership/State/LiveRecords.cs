using System.Diagnostics.CodeAnalysis;
using Membership.Legacy;

namespace Membership.State;

/// <summary>Reads nodes and members as if the sweep had removed all expired ones.</summary>
/// <remarks>
/// Queries always use these methods. A mutation needs them only for records that its fields do not name, because the sweep removes those first.
/// </remarks>
internal static class LiveRecords
{
    public static bool HasNode(this in Tables t, NodeId id) => t.Nodes.ContainsKey(id) && !t.Ends.IsExpired(id);

    public static bool TryGetNode(this in Tables t, NodeId id, [MaybeNullWhen(false)] out Node node) =>
        t.Nodes.TryGetValue(id, out node) && !t.Ends.IsExpired(id);

    public static bool HasMember(this in Tables t, NetworkId network, NodeId node) => t.Members.Contains(network, node) && !t.Ends.IsExpired(network, node);

    public static bool TryGetMember(this in Tables t, NetworkId network, NodeId node, out Member member) =>
        t.TryGetMember(network, node, t.HeirOf(network), out member);

    /// <summary>Finds a member for a caller that has the result of <see cref="HeirOf"/> already.</summary>
    public static bool TryGetMember(this in Tables t, NetworkId network, NodeId node, NodeId heir, out Member member)
    {
        if (!t.Members.TryGetValue(network, node, out member) || t.Ends.IsExpired(network, node)) return false;
        if (node == heir) member = member with { Role = Role.Owner };
        return true;
    }

    public static int CountMembers(this in Tables t, NetworkId network)
    {
        var (from, to) = Ranges.ByJoin(network);
        return t.MembersByJoin.CountBetween(from, to) - t.CountExpired(network);
    }

    public static int CountExpired(this in Tables t, NetworkId network) => t.Ends.CountIndexedExpired(network) + t.FindUnindexed(network).Length;

    /// <summary>Returns the successor of an owner that has expired but was not removed yet; otherwise node 0.</summary>
    public static NodeId HeirOf(this in Tables t, NetworkId network) =>
        t.Ends.MayHaveExpired && t.Owners.TryGetValue(network, out var owner) && t.Ends.IsExpired(network, owner)
            ? Succession.Find(t, network)
            : default;

    /// <summary>Returns true when the state records an owner: the registry, or a member that may have expired.</summary>
    public static bool HasOwner(this in Tables t, Network network) => network.IsOwnedByRegistry || t.Owners.ContainsKey(network.Id);

    /// <summary>Returns true when the registry owns a network, or will once the sweep has removed its expired owner.</summary>
    public static bool IsOwnedByRegistry(this in Tables t, Network network)
    {
        if (network.IsOwnedByRegistry) return true;
        if (t.Ends.StateVersion < StateVersions.RegistryOwner || !t.Owners.TryGetValue(network.Id, out var owner)) return false;
        return t.Ends.IsExpired(network.Id, owner) && t.HeirOf(network.Id).IsNobody;
    }

    /// <summary>Returns true when neither a join key nor the member that stands behind it has expired.</summary>
    public static bool IsLive(this in Tables t, NetworkId network, JoinKeyRow key, long now) =>
        key.End > now && !t.Ends.IsExpired(network, key.Creator) && !t.HaveTokensExpired(network, key.TokenSetter);

    /// <summary>Returns true when a member has expired, so that its tokens have ended although the sweep has not revoked them yet.</summary>
    public static bool HaveTokensExpired(this in Tables t, NetworkId network, NodeId setter)
    {
        if (setter.IsNobody || !t.Ends.IsExpired(network, setter) || !t.Members.Contains(network, setter)) return false;
        return t.Ends.StateVersion >= StateVersions.RoleTokens || Version14Expiry.EndsTokens(t, network, setter);
    }

    /// <summary>Returns the network of each live join key that <see cref="JoinKeyRow.ExpiresSoon"/>.</summary>
    public static List<NetworkId> FindExpiringKeys(this in Tables t, long now)
    {
        List<NetworkId> networks = [];
        foreach (var (due, _) in t.Joins.KeysByEnd.Between(TimeKey.After(now), TimeKey.After(now + JoinKeyRow.NoticeMs)))
        {
            var key = t.Joins.Keys.Get(new(due.Network, due.Id));
            if (key.ExpiresSoon(now) && t.IsLive(due.Network, key, now)) networks.Add(due.Network);
        }

        return networks;
    }

    /// <summary>Counts the expired members of live networks in the indexes.</summary>
    public static int CountExpiredMembers(this in Tables t)
    {
        var count = t.Ends.ExpiredMembers;
        foreach (var (deleted, _) in t.DeletedWithMembers) count -= t.Ends.CountIndexedExpired(deleted);
        return count;
    }

    /// <inheritdoc cref="StateSummary.TimeToNextEnd"/>
    public static long? TimeToNextEnd(this in Tables t, in StateHeader header)
    {
        var (first, now) = (t.Ends.First, ClusterClock.NowOfEnds(header));
        if (header.Hold.IsActive) return Math.Clamp(t.Ends.FirstAfter(header.Hold.SweptUntil) - now, 0, header.Hold.LeftMs);

        var left = first == ExpiryTables.Never ? first : first <= now ? 0 : first - now + (t.Ends.AreDates ? 0 : header.RenewalWait);
        if (t.Joins.KeysByEnd.TryGetFirst(out var key)) left = Math.Clamp(key.Key.Time - header.Time, 0, left);
        return left == ExpiryTables.Never ? null : left;
    }
}
