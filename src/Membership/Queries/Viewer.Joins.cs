using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>A join key in a query result. It contains neither the secret nor its verifier.</summary>
/// <param name="Id">The id of the key.</param>
/// <param name="Label">The label.</param>
/// <param name="Creator">The member that created the key; null when a token did.</param>
/// <param name="CreatedAt">The time of creation, in Unix ms.</param>
/// <param name="ExpiresAt">The expiry, in Unix ms; null for none.</param>
/// <param name="Uses">The number of nodes that the key admits in all; 0 for any number.</param>
/// <param name="Used">The number of nodes that the key has admitted.</param>
/// <param name="Tags">The tags of the new members.</param>
/// <param name="MemberLifetimeS">The seconds after which each new membership expires; 0 for no expiry.</param>
public sealed record JoinKeyAnswer(
    uint Id, string Label, NodeId? Creator, long CreatedAt, long? ExpiresAt, uint Uses, uint Used, ImmutableArray<string> Tags, uint MemberLifetimeS)
{
    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait for approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The lifetime of the nodes that the key registers, in seconds; 0 for permanent nodes.</summary>
    public uint NodeLifetimeS { get; init; }

    /// <summary>For admins: the external id of the nodes that the key registers; null for none.</summary>
    public string? ExternalId { get; init; }

    /// <summary>True during the last week of an enrolling key that lasts a month or more and has been used. Replace it before machines are rejected.</summary>
    public bool ExpiresSoon { get; init; }
}

/// <summary>A join request that waits for a decision.</summary>
/// <param name="Network">The network.</param>
/// <param name="Node">The node that asks.</param>
/// <param name="CreatedAt">The time of the request, in Unix ms.</param>
public sealed record JoinRequestAnswer(NetworkId Network, NodeId Node, long CreatedAt);

/// <summary>A key pair that was removed from a network.</summary>
/// <param name="PublicKey">The public key of the pair.</param>
/// <param name="Node">The node that had the pair; null when a record from before state version 12 does not show it.</param>
/// <param name="Cause">The reason.</param>
/// <param name="RemovedAt">The time of the departure, in Unix ms; null for a record from before state version 12.</param>
/// <param name="KeyIds">The live join keys that reject the pair, now or from <see cref="RefusedFrom"/> on.</param>
public sealed record RemovalAnswer(PublicKey PublicKey, NodeId? Node, RemovalCause Cause, long? RemovedAt, ImmutableArray<uint> KeyIds)
{
    /// <summary>The expiry that the machine had, in Unix ms, if it has not passed; otherwise null. A machine that returns before this time keeps it.</summary>
    public long? RefusedFrom { get; init; }
}

public sealed partial class Viewer
{
    /// <summary><c>list_removals</c>: returns the removals of a network, ordered by public key. Requires the owner or an admin of the network.</summary>
    /// <param name="network">The network.</param>
    /// <param name="publicKey">Selects the removal of one key pair; null for all.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The last public key on the previous page.</param>
    public QueryResult<Page<RemovalAnswer, PublicKey>> ListRemovals(NetworkId network, PublicKey? publicKey = null, int? limit = null, PublicKey? after = null)
    {
        if (FindManaged(network) is var code and not Code.Ok) return QueryResult<Page<RemovalAnswer, PublicKey>>.Rejected(code);
        var page = new PageBuilder<RemovalAnswer, PublicKey>(limit);
        foreach (var (key, removal) in _state.Tables.Joins.Removals.Between(new(network, publicKey ?? after ?? default), RemovalKey.RangeOf(network).To))
        {
            if (publicKey is { } selected && key.Pair != selected) break;
            if (removal.CauseAt(_state.ClusterTime) == RemovalCause.None || key.Pair <= after) continue;
            if (!page.TryAdd(Describe(key.Pair, removal), key.Pair)) break;
        }

        return QueryResult<Page<RemovalAnswer, PublicKey>>.Ok(page.Build());
    }

    /// <summary><c>list_join_keys</c>: returns the live keys of a network, the oldest first. Requires the owner or an admin of the network.</summary>
    public QueryResult<IReadOnlyList<JoinKeyAnswer>> ListJoinKeys(NetworkId network)
    {
        if (FindManaged(network) is var code and not Code.Ok) return QueryResult<IReadOnlyList<JoinKeyAnswer>>.Rejected(code);
        return QueryResult<IReadOnlyList<JoinKeyAnswer>>.Ok(
        [
            .. from held in _state.Tables.Joins.Keys.CopyRange(JoinKeyName.RangeOf(network))
               let key = held.Value
               where _state.Tables.IsLive(network, key, _state.ClusterTime)
               orderby key.Revision
               select new JoinKeyAnswer(
                   held.Key.Id, key.Label, key.Creator.IsNobody ? null : key.Creator, key.CreatedAt, key.End == ExpiryTables.Never ? null : key.End,
                   key.UsesMax, key.Used, key.Tags, key.MemberLifetimeS)
               {
                   Enrols = key.Enrols,
                   RequiresApproval = key.RequiresApproval,
                   NodeLifetimeS = key.NodeLifetimeS,
                   ExternalId = IsAdmin && key.ExternalId.Length > 0 ? key.ExternalId : null,
                   ExpiresSoon = key.ExpiresSoon(_state.ClusterTime),
               },
        ]);
    }

    /// <summary><c>list_join_requests</c>: returns the live requests to a network, the oldest first. Requires the owner or an admin of the network.</summary>
    public QueryResult<IReadOnlyList<JoinRequestAnswer>> ListJoinRequests(NetworkId network)
    {
        if (FindManaged(network) is var code and not Code.Ok) return QueryResult<IReadOnlyList<JoinRequestAnswer>>.Rejected(code);
        var held = _state.Tables.Joins.RequestsByNetwork.CopyRange(Ranges.Members(network));
        return LiveOf(held.Select(request => new JoinRequestAnswer(network, request.Key.Node, request.Value)));
    }

    /// <summary><c>list_join_requests</c>: returns the live requests of a node, the oldest first. Requires this node or an admin.</summary>
    public QueryResult<IReadOnlyList<JoinRequestAnswer>> ListJoinRequests(NodeId node)
    {
        if (!IsAdmin && !Is(node)) return QueryResult<IReadOnlyList<JoinRequestAnswer>>.Rejected(Code.NotAuthorized);
        if (!_state.Tables.HasNode(node)) return QueryResult<IReadOnlyList<JoinRequestAnswer>>.Rejected(Code.NodeNotFound);
        var held = _state.Tables.Joins.Requests.CopyRange(Ranges.OfNode(node));
        return LiveOf(held.Select(request => new JoinRequestAnswer(request.Key.Network, node, request.Value)));
    }

    private RemovalAnswer Describe(PublicKey pair, Removal removal)
    {
        var refusing = removal.Keys.Where(used => removal.RefusesFrom(used) != ExpiryTables.Never && IsLive(used.Name)).Select(static used => used.Name.Id);
        return new(pair, removal.Node.IsNobody ? null : removal.Node, removal.CauseAt(_state.ClusterTime), removal.At == 0 ? null : removal.At, [.. refusing])
        {
            RefusedFrom = removal.End > _state.ClusterTime ? DateOf(removal.End) : null,
        };
    }

    private bool IsLive(JoinKeyName name) =>
        _state.Tables.Joins.Keys.TryGetValue(name, out var key) && _state.Tables.IsLive(name.Network, key, _state.ClusterTime);

    private Code FindManaged(NetworkId network) => TrySee(network, out _) ? CheckManages(network) : Code.NetworkNotFound;

    private QueryResult<IReadOnlyList<JoinRequestAnswer>> LiveOf(IEnumerable<JoinRequestAnswer> requests) => QueryResult<IReadOnlyList<JoinRequestAnswer>>.Ok(
        [.. requests.Where(request => request.CreatedAt >= LiveSince && !_state.Tables.Ends.IsExpired(request.Node)).OrderBy(request => request.CreatedAt)]);
}
