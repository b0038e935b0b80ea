using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>
/// A position in a list of members, directly after one member. The position names either this member or the revision at which it joined. Pages return
/// positions that name the revision.
/// </summary>
/// <param name="Node">The last member on the previous page. If it is node 0, <paramref name="JoinRevision"/> determines the position.</param>
/// <param name="JoinRevision">The revision at which the last member on the previous page joined. It stays valid when that member leaves.</param>
public readonly record struct MemberCursor(NodeId Node, ulong JoinRevision = 0);

public sealed partial class Viewer
{
    /// <summary>
    /// <c>list_nodes</c>: returns the members of a network in join order. For the backbone, returns all nodes ordered by id, and requires an admin.
    /// </summary>
    /// <param name="id">The network.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">
    /// The position at the end of the previous page. When it names a node that is not a member, the list starts from the beginning, so that no member is
    /// missed.
    /// </param>
    public QueryResult<Page<MemberAnswer, MemberCursor>> ListNodes(NetworkId id, int? limit = null, MemberCursor? after = null) =>
        id.IsBackbone ? ListAllNodes(selection: null, limit, after) : ListMembers(id, selection: null, limit, after);

    internal QueryResult<Page<MemberAnswer, MemberCursor>> ListMembers(NetworkId id, NodeSelection? selection, int? limit, MemberCursor? after)
    {
        if (!TrySee(id, out _)) return QueryResult<Page<MemberAnswer, MemberCursor>>.Rejected(Code.NetworkNotFound);
        var page = new PageBuilder<MemberAnswer, MemberCursor>(limit);
        var (heir, manages) = (_state.Tables.HeirOf(id), CheckManages(id) == Code.Ok);
        foreach (var node in CandidatesIn(id, selection, FirstJoinAfter(id, after)))
        {
            if (!_state.Tables.TryGetMember(id, node, heir, out var member)) continue;
            if (selection?.NotSeenSinceMs is { } since && !(_state.IsUnseenSince(node, since) && MaySee(node))) continue;
            if (!page.TryAdd(Describe(new(id, node), member, manages), new(NodeId.Nobody, member.JoinRevision))) break;
        }

        return QueryResult<Page<MemberAnswer, MemberCursor>>.Ok(page.Build());
    }

    /// <summary><c>get_member_role</c>: returns the role of a member.</summary>
    public QueryResult<RoleAnswer> GetMemberRole(NetworkId id, NodeId target)
    {
        if (!TrySee(id, out _)) return QueryResult<RoleAnswer>.Rejected(Code.NetworkNotFound);
        if (target.IsNobody) return QueryResult<RoleAnswer>.Rejected(Code.NodeNotFound);
        return _state.Tables.TryGetMember(id, target, out var member)
            ? QueryResult<RoleAnswer>.Ok(new(id, target, member.Role) { IsSuspended = _state.Tables.IsSuspended(id, target) })
            : QueryResult<RoleAnswer>.Rejected(Code.NotAMember);
    }

    /// <summary>Returns one member in the same form as <c>list_nodes</c>.</summary>
    public QueryResult<MemberAnswer> GetMember(NetworkId id, NodeId target)
    {
        if (!TrySee(id, out _)) return QueryResult<MemberAnswer>.Rejected(Code.NetworkNotFound);
        return _state.Tables.TryGetMember(id, target, out var member)
            ? QueryResult<MemberAnswer>.Ok(Describe(new(id, target), member, manages: CheckManages(id) == Code.Ok))
            : QueryResult<MemberAnswer>.Rejected(Code.NotAMember);
    }

    /// <summary>
    /// <c>get_member_tags</c> with a target: returns the tags of the target. The list is empty when the target is not a member, and for the backbone.
    /// </summary>
    public QueryResult<TagsAnswer> GetMemberTags(NetworkId id, NodeId target)
    {
        if (!MaySee(id)) return QueryResult<TagsAnswer>.Rejected(Code.NetworkNotFound);
        return _state.Tables.TryGetMember(id, target, out var member)
            ? QueryResult<TagsAnswer>.Ok(new(target, member.Tags))
            : QueryResult<TagsAnswer>.Ok(new(target, []));
    }

    /// <summary><c>get_member_tags</c> without a target: returns the tags of all members in join order.</summary>
    /// <param name="id">The network.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">
    /// The position at the end of the previous page. When it names a node that is not a member, the list starts from the beginning, so that no member is
    /// missed.
    /// </param>
    public QueryResult<Page<TagsAnswer, MemberCursor>> GetAllMemberTags(NetworkId id, int? limit = null, MemberCursor? after = null)
    {
        if (!TrySee(id, out _)) return QueryResult<Page<TagsAnswer, MemberCursor>>.Rejected(Code.NetworkNotFound);
        var page = new PageBuilder<TagsAnswer, MemberCursor>(limit);
        var (to, heir) = (Ranges.ByJoin(id).To, _state.Tables.HeirOf(id));
        foreach (var (key, node) in _state.Tables.MembersByJoin.Between(new(id, FirstJoinAfter(id, after)), to))
        {
            if (!_state.Tables.TryGetMember(id, node, heir, out var member)) continue;
            if (!page.TryAdd(new(node, member.Tags), new(NodeId.Nobody, key.JoinRevision))) break;
        }

        return QueryResult<Page<TagsAnswer, MemberCursor>>.Ok(page.Build());
    }

    // No member joins at the highest possible revision, so adding 1 to a valid position cannot overflow.
    private ulong FirstJoinAfter(NetworkId id, MemberCursor? after)
    {
        if (after is not { } cursor) return 0;
        if (cursor.Node.IsNobody) return cursor.JoinRevision < ulong.MaxValue ? cursor.JoinRevision + 1 : ulong.MaxValue;
        return _state.Tables.Members.TryGetValue(id, cursor.Node, out var member) ? member.JoinRevision + 1 : 0;
    }

    private MemberAnswer Describe(NodeAddress address, in Member member, bool manages)
    {
        var node = _state.Tables.Nodes.Get(address.Node);
        var end = DateOf(_state.Tables.Ends.EndOf(address.Network, address.Node));
        var isTemporary = _state.Tables.Ends.OwnEndOf(address.Network, address.Node) != ExpiryTables.Never;
        var answer = new MemberAnswer(address, member.Role, member.Tags, node.TaskExec, member.JoinedAt)
        {
            Name = ShownName(address, manages),
            IpAddress = ShownAddress(address),
            ExternalId = node.ExternalId.Length > 0 && (IsAdmin || Is(address.Node)) ? node.ExternalId : null,
            LastSeen = _state.LastSeen(address.Node) is { } seen && MaySee(address.Node) ? seen : null,
            AwaitsSteps = _state.Tables.Machines.AwaitsSteps(address.Network, address.Node),
            ExpiresAt = end,
            IsTemporary = isTemporary,
            IsSuspended = _state.Tables.IsSuspended(address.Network, address.Node),
            IsNodeSuspended = _state.Tables.IsSuspended(address.Node),
            AwaitsApproval = member.AwaitsApproval,
            OwnExpiresAt = isTemporary ? DateOf(_state.Tables.Ends.OwnEndOf(address.Network, address.Node)) : null,
            TagsSetBy = manages ? Shown(member.TagsSetter, isSet: !member.Tags.IsEmpty) : null,
            ExpirySetBy = manages ? Shown(member.ExpirySetter, isSet: isTemporary) : null,
        };
        return manages && (answer.AwaitsApproval || answer.AwaitsSteps) ? WithEnrolment(answer, node) : answer;
    }

    // A caller is also shown for an absent setting, because its decision keeps join keys from giving one.
    private static Setter? Shown(Setter setter, bool isSet) => setter.Kind switch
    {
        SetterKind.Unknown or SetterKind.Nobody => null,
        SetterKind.JoinKey when !isSet => null,
        _ => setter,
    };

    private long? DateOf(long end) => ClusterClock.DateOf(_state.Header, end);

    /// <summary><c>get_node</c>: returns a node.</summary>
    /// <remarks>
    /// Unless the directory is open, a node exists only for itself, admins, the members of its networks, and those who manage its invite or join request.
    /// For a member of a network with peer rules, the query also requires a peer or a manager.
    /// </remarks>
    public QueryResult<NodeAnswer> GetNode(NodeId id)
    {
        if (!_state.Tables.TryGetNode(id, out var node) || IsStrangerTo(id)) return QueryResult<NodeAnswer>.Rejected(Code.NodeNotFound);
        if (IsHiddenByPeerRules(id)) return QueryResult<NodeAnswer>.Rejected(Code.NotAuthorized);
        return QueryResult<NodeAnswer>.Ok(new(
            id,
            node.PublicKey,
            node.KeyVersion,
            node.TaskExec,
            node.RegisteredAt,
            VisibleNetworksOf(id),
            IsAdmin || Is(id) ? node.ExternalId : null)
        {
            FormerKeys = IsAdmin ? [.. new CredentialRecords(_state).FormerKeys(id, _state.Limits.FormerKeysMax).Select(former => former.Key)] : [],
            ExpiresAt = DateOf(_state.Tables.Ends.EndOf(id)),
            LifetimeS = _state.Tables.Ends.Nodes.TryGetValue(id, out var end) ? end.LifetimeS : 0,
            RenewedAt = _state.RenewedAt(id),
            LastSeen = _state.LastSeen(id),
            LifetimeSetBy = IsAdmin ? Shown(node.LifetimeSetter, isSet: end.LifetimeS > 0) : null,
            IsSuspended = _state.Tables.IsSuspended(id),
        });
    }

    /// <summary><c>list_nodes</c> for the backbone: returns all nodes ordered by id. Requires an admin.</summary>
    /// <param name="selection">Selects nodes. Null selects all nodes, and the result then contains no keys, external ids, names or IP addresses.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The position at the end of the previous page.</param>
    /// <remarks>A selection by key, external id, name or IP address uses an index.</remarks>
    public QueryResult<Page<MemberAnswer, MemberCursor>> ListAllNodes(NodeSelection? selection, int? limit = null, MemberCursor? after = null)
    {
        if (selection is { Network.IsBackbone: false }) return ListMembers(selection.Network, selection, limit, after);
        if (!IsAdmin) return QueryResult<Page<MemberAnswer, MemberCursor>>.Rejected(Code.AdminRequired);
        var matches = selection is null ? null : FindMatches(selection);
        var page = new PageBuilder<MemberAnswer, MemberCursor>(limit);
        foreach (var (id, node) in CandidatesOf(selection, matches, FirstAfter(after?.Node)))
        {
            if (matches?.Contains(id) is false || (selection?.NotSeenSinceMs is { } since && !_state.IsUnseenSince(id, since))) continue;
            if (selection?.Selects(node.ExternalId) is false || _state.Tables.Ends.IsExpired(id)) continue;
            if (selection is { LeaseOverdue: true } && !(_state.Tables.Ends.Nodes.TryGetValue(id, out var lease) && _state.IsOverdue(lease))) continue;
            var end = DateOf(_state.Tables.Ends.EndOf(id));
            var answer = new MemberAnswer(new(NetworkId.Backbone, id), Role.None, [], node.TaskExec, node.RegisteredAt) { ExpiresAt = end };
            if (_state.Tables.IsSuspended(id)) answer = answer with { IsSuspended = true, IsNodeSuspended = true };
            if (selection is not null)
            {
                answer = answer with { PublicKey = node.PublicKey, ExternalId = node.ExternalId };
                answer = WithNameAndAddress(answer) with { RenewedAt = _state.RenewedAt(id), LastSeen = _state.LastSeen(id) };
            }

            if (!page.TryAdd(answer, new(id))) break;
        }

        return QueryResult<Page<MemberAnswer, MemberCursor>>.Ok(page.Build());
    }

    private IEnumerable<KeyValuePair<NodeId, Node>> CandidatesOf(NodeSelection? selection, SortedSet<NodeId>? matches, NodeId first)
    {
        var nodes = _state.Tables.Nodes;
        if (selection?.PublicKey is { } key)
        {
            if (_state.Tables.KeyHolders.TryGetValue(key, out var holder) && holder.Node >= first && nodes.TryGetValue(holder.Node, out var node))
                yield return new(holder.Node, node);
        }
        else if (matches is not null)
        {
            foreach (var id in matches)
            {
                if (id >= first && nodes.TryGetValue(id, out var node)) yield return new(id, node);
            }
        }
        else if (selection?.ExternalId is { Length: > 0 } externalId)
        {
            var from = ExternalIdKey.Of(externalId, first);
            foreach (var (found, _) in _state.Tables.NodesByExternalId.From(from))
            {
                if (found.Hash != from.Hash) break;
                if (nodes.TryGetValue(found.Node, out var node)) yield return new(found.Node, node);
            }
        }
        else if (selection is { LeaseOverdue: true })
        {
            foreach (var id in _state.OverdueNodes(first))
            {
                if (nodes.TryGetValue(id, out var node)) yield return new(id, node);
            }
        }
        else
        {
            foreach (var node in nodes.From(first)) yield return node;
        }
    }

    // The highest number is never a node id, so adding 1 to a valid id cannot overflow.
    private static NodeId FirstAfter(NodeId? node) => new(node is { } last && last.Number < uint.MaxValue ? last.Number + 1 : 0);

    private ImmutableArray<NetworkId> VisibleNetworksOf(NodeId id)
    {
        var networks = ImmutableArray.CreateBuilder<NetworkId>();
        foreach (var network in _state.Tables.Members.NetworksOf(id))
        {
            if (TrySee(network, out _) && !_state.Tables.Ends.IsExpired(network, id)) networks.Add(network);
        }

        return networks.DrainToImmutable();
    }
}
