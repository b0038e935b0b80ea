using System.Diagnostics;

namespace Membership.State;

internal sealed partial class Draft
{
    public bool TryGetMember(NetworkId network, NodeId node, out Member member) =>
        Tables.Members.TryGetValue(network, node, out member);

    public Member GetMember(NetworkId network, NodeId node) =>
        TryGetMember(network, node, out var member) ? member : throw NotAMember(network, node);

    public bool IsMember(NetworkId network, NodeId node) => Tables.Members.Contains(network, node);

    /// <summary>Counts the members of a network that have not expired.</summary>
    public int CountMembers(NetworkId network) => Tables.CountMembers(network);

    /// <summary>Returns true when a network has at least this number of members that have not expired. Usually needs no search for expired leases.</summary>
    public bool HasMembers(NetworkId network, long count) =>
        CountHeld(network) - Tables.Ends.CountIndexedExpired(network) >= count && CountMembers(network) >= count;

    /// <summary>Returns the members of a network in join order, including expired ones that wait for the sweep.</summary>
    public NodeId[] MembersOf(NetworkId network)
    {
        var members = new NodeId[CountHeld(network)];
        var count = 0;
        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, node) in Tables.MembersByJoin.Between(from, to)) members[count++] = node;
        return members;
    }

    /// <summary>Adds a node that is not a member yet.</summary>
    public void AddMember(NetworkId network, NodeId node, in Member member)
    {
        Tables.MembersByJoin = Tables.MembersByJoin.Set(new(network, member.JoinRevision), node, _mark);
        AddEndOf(network, node);
        Put(network, node, member, hadDetails: false);
    }

    /// <summary>Adds a member from a snapshot, before any expiry. Call <see cref="IndexJoinOrder"/> after the last member.</summary>
    public void RestoreMember(NetworkId network, NodeId node, in Member member) => Put(network, node, member, hadDetails: false);

    /// <summary>Builds the index of all members by the order of their joins.</summary>
    public void IndexJoinOrder() => Tables.MembersByJoin = Tables.Members.OrderByJoin(_mark);

    /// <summary>Stores a member whose role or tags the current mutation has changed.</summary>
    public void ChangeMember(NetworkId network, NodeId node, in Member member) => PutMember(network, node, member with { ChangedAt = ChangedAt });

    /// <summary>Adds or replaces a member.</summary>
    public void PutMember(NetworkId network, NodeId node, in Member member)
    {
        if (!TryGetMember(network, node, out var old))
        {
            AddMember(network, node, member);
            return;
        }

        Subtract(_hasher.Hash(new MemberKey(network, node), old));
        if (old.Role != member.Role) DropRoleIndex(network, node, old);
        Put(network, node, member, hadDetails: MemberMap.HasDetails(old));
    }

    public void RemoveMember(NetworkId network, NodeId node, in Member member)
    {
        Subtract(_hasher.Hash(new MemberKey(network, node), member));
        RemoveValuesOf(Scope.Of(network, node));
        PutName(new(node, network), name: null);
        PutPending(new(node, network), pending: null);
        TrySetSuspension(new(node, network), isSuspended: false);
        DropRoleIndex(network, node, member);
        Tables.Members = Tables.Members.Remove(network, node, MemberMap.HasDetails(member), _mark);
        Tables.MembersByJoin = Tables.MembersByJoin.Remove(new(network, member.JoinRevision), _mark);
        RemoveEndOf(network, node);
    }

    /// <summary>Adds or removes the suspension of a member or a node. Returns false when nothing has changed.</summary>
    public bool TrySetSuspension(NodeNetworkKey key, bool isSuspended)
    {
        if (Tables.Suspensions.ContainsKey(key) == isSuspended) return false;
        if (isSuspended)
        {
            Add(_hasher.HashSuspension(key));
            Tables.Suspensions = Tables.Suspensions.Set(key, default, _mark);
        }
        else
        {
            Subtract(_hasher.HashSuspension(key));
            Tables.Suspensions = Tables.Suspensions.Remove(key, _mark);
        }

        return true;
    }

    /// <summary>Marks the members of a deleted network. The current entry and later ones remove them in steps.</summary>
    public void RemoveMembersLater(NetworkId deleted)
    {
        if (CountHeld(deleted) is not (> 0 and var members)) return;
        Tables.DeletedWithMembers = Tables.DeletedWithMembers.Set(deleted, default, _mark);
        Tables.MembersOfDeleted += members;
    }

    /// <summary>Removes members of deleted networks, up to the limit of one entry.</summary>
    public void RemoveMembersOfDeleted()
    {
        var left = _limits.DeletedMembersMax;
        while (left > 0 && Tables.DeletedWithMembers.TryGetFirst(out var first))
        {
            left -= RemoveMembersOf(first.Key, left);
        }
    }

    /// <summary>Removes up to <paramref name="max"/> members of a deleted network.</summary>
    /// <returns>The number of removed members.</returns>
    public int RemoveMembersOf(NetworkId deleted, int max)
    {
        var members = Tables.MembersByJoin.CopyRange(Ranges.ByJoin(deleted), max);
        foreach (var (_, node) in members) RemoveLeftover(deleted, node);
        UntrackIfEmpty(deleted);
        return members.Length;
    }

    /// <summary>Removes one member of a deleted network.</summary>
    public void RemoveMemberOfDeleted(NetworkId deleted, NodeId node)
    {
        RemoveLeftover(deleted, node);
        UntrackIfEmpty(deleted);
    }

    /// <summary>Finds the deleted networks that still have members, after a state was loaded from its records.</summary>
    public void FindMembersOfDeleted()
    {
        if (Header.StateVersion < StateVersions.DeferredRemoval) return;
        foreach (var (_, freed) in Tables.FreedIds) RemoveMembersLater(freed);
    }

    /// <summary>Counts the members of a network, including expired ones that wait for the sweep.</summary>
    public int CountHeld(NetworkId network)
    {
        var (from, to) = Ranges.ByJoin(network);
        return Tables.MembersByJoin.CountBetween(from, to);
    }

    private static UnreachableException NotAMember(NetworkId network, NodeId node) => new($"Node {node} is not a member of network {network}.");

    private void RemoveLeftover(NetworkId deleted, NodeId node)
    {
        var member = GetMember(deleted, node);
        RemoveMember(deleted, node, member);
        Tables.MembersOfDeleted--;
    }

    private void UntrackIfEmpty(NetworkId deleted)
    {
        if (CountHeld(deleted) == 0) Tables.DeletedWithMembers = Tables.DeletedWithMembers.Remove(deleted, _mark);
    }

    private void Put(NetworkId network, NodeId node, in Member member, bool hadDetails)
    {
        Add(_hasher.Hash(new MemberKey(network, node), member));
        Tables.Members = Tables.Members.Set(network, node, member, hadDetails, _mark);
        if (member.Role == Role.Owner) Tables.Owners = Tables.Owners.Set(network, node, _mark);
        if (member.Role == Role.Admin)
            Tables.AdminsByJoin = Tables.AdminsByJoin.Set(new(network, member.JoinRevision), node, _mark);
    }

    private void DropRoleIndex(NetworkId network, NodeId node, in Member member)
    {
        // A transfer can set the new owner before it demotes the old one. The index then names the new owner already, and must not change.
        if (member.Role == Role.Owner && Tables.Owners.TryGetValue(network, out var owner) && owner == node)
            Tables.Owners = Tables.Owners.Remove(network, _mark);
        if (member.Role == Role.Admin)
            Tables.AdminsByJoin = Tables.AdminsByJoin.Remove(new(network, member.JoinRevision), _mark);
    }

    /// <summary>Invites and join requests from this time on are live. When cluster time goes back, only those that a hold has kept become live again.</summary>
    public long LiveSince => Header.Time - _limits.InviteTtlMs;

    /// <summary>Finds the oldest invite if it has expired but was not removed yet.</summary>
    public bool TryGetExpiredInvite(out InviteAgeKey oldest)
    {
        var isFound = Tables.InvitesByAge.TryGetFirst(out var first) && first.Key.CreatedAt < LiveSince;
        oldest = first.Key;
        return isFound;
    }

    public bool IsLive(in Invite invite) => invite.CreatedAt >= LiveSince;

    /// <summary>Finds an invite that was not removed yet, live or expired.</summary>
    public bool TryGetHeldInvite(NodeId target, NetworkId network, out Invite invite) =>
        Tables.Invites.TryGetValue(new(target, network), out invite);

    public Invite GetHeldInvite(NodeId target, NetworkId network) => Tables.Invites.Get(new(target, network));

    public bool TryGetLiveInvite(NodeId target, NetworkId network, out Invite invite) =>
        TryGetHeldInvite(target, network, out invite) && IsLive(invite);

    public int CountLiveInbox(NodeId target) => Tables.Inbox.CountBetween(
        new(target, LiveSince, 0), new(target, long.MaxValue, ulong.MaxValue));

    public int CountLiveSent(NodeId inviter) => Tables.InvitesSentByAge.CountBetween(
        new(inviter, LiveSince, 0), new(inviter, long.MaxValue, ulong.MaxValue));

    public void AddInvite(NodeId target, NetworkId network, in Invite invite)
    {
        var key = new NodeNetworkKey(target, network);
        Add(_hasher.Hash(key, invite));
        Tables.Invites = Tables.Invites.Set(key, invite, _mark);
        Tables.Inbox = Tables.Inbox.Set(new(target, invite.CreatedAt, invite.Arrival), network, _mark);
        Tables.InvitesByAge = Tables.InvitesByAge.Set(new(invite.CreatedAt, network, target), default, _mark);
        Tables.InvitesByNetwork = Tables.InvitesByNetwork.Set(new(network, target), default, _mark);
        Tables.InvitesSent = Tables.InvitesSent.Set(new(invite.Inviter, network, target), default, _mark);
        Tables.InvitesSentByAge = Tables.InvitesSentByAge.Set(
            new(invite.Inviter, invite.CreatedAt, invite.Arrival), default, _mark);
    }

    public void RemoveInvite(NodeId target, NetworkId network, in Invite invite)
    {
        var key = new NodeNetworkKey(target, network);
        Subtract(_hasher.Hash(key, invite));
        Tables.Invites = Tables.Invites.Remove(key, _mark);
        Tables.Inbox = Tables.Inbox.Remove(new(target, invite.CreatedAt, invite.Arrival), _mark);
        Tables.InvitesByAge = Tables.InvitesByAge.Remove(new(invite.CreatedAt, network, target), _mark);
        Tables.InvitesByNetwork = Tables.InvitesByNetwork.Remove(new(network, target), _mark);
        Tables.InvitesSent = Tables.InvitesSent.Remove(new(invite.Inviter, network, target), _mark);
        Tables.InvitesSentByAge = Tables.InvitesSentByAge.Remove(
            new(invite.Inviter, invite.CreatedAt, invite.Arrival), _mark);
    }
}
