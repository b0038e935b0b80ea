using System.Collections.Immutable;
using Membership.Audit;

namespace Membership.Queries;

/// <summary>A network in a query result. It never contains a token or a verifier.</summary>
/// <param name="Id">The network; 0 for the backbone.</param>
/// <param name="Name">The name.</param>
/// <param name="JoinRule">The join rule.</param>
/// <param name="Enterprise">The enterprise flag.</param>
/// <param name="CreatedAt">The time of creation, in Unix ms. For the backbone, this is the time when the cluster was bootstrapped.</param>
/// <param name="Members">
/// The number of members. For the backbone it is null, unless the requester is an admin or the access is <see cref="DirectoryAccess.Open"/>.
/// </param>
/// <param name="Policy">The policy.</param>
/// <param name="Rules">The rules of a managed network; null for other networks.</param>
/// <param name="HasExprPolicy">True when the network has an expression policy.</param>
public sealed record NetworkAnswer(
    NetworkId Id,
    string Name,
    JoinRule JoinRule,
    bool Enterprise,
    long CreatedAt,
    int? Members,
    NetworkPolicy Policy,
    RuleSet? Rules,
    bool HasExprPolicy)
{
    /// <summary>The node that has set the join token. Null if an admin has set it, and unless the requester manages the network.</summary>
    public NodeId? JoinTokenSetBy { get; init; }

    /// <summary>The node that has set the admin token. Null if an admin has set it, and unless the requester manages the network.</summary>
    public NodeId? AdminTokenSetBy { get; init; }

    /// <summary>Determines which members are peers.</summary>
    public PeerRules PeerRules { get; init; } = PeerRules.Everybody;

    /// <summary>True when the registry owns the network, so that no member has the role <see cref="Role.Owner"/>.</summary>
    public bool IsOwnedByRegistry { get; init; }
}

/// <summary>A member in a query result.</summary>
/// <param name="Address">The address, which contains the network and the node.</param>
/// <param name="Role">The role; <see cref="Role.None"/> on the backbone.</param>
/// <param name="Tags">The tags of the member.</param>
/// <param name="TaskExec">The node's task-exec flag.</param>
/// <param name="JoinedAt">The time of joining, in Unix ms. On the backbone, this is the time of registration.</param>
public sealed record MemberAnswer(NodeAddress Address, Role Role, ImmutableArray<string> Tags, bool TaskExec, long JoinedAt)
{
    /// <summary>The name in this network; null for none, and unless the requester is the member, its peer or a manager.</summary>
    public string? Name { get; init; }

    /// <summary>The IP address in this network; null for none, and unless the requester may read the value that holds it.</summary>
    public string? IpAddress { get; init; }

    /// <summary>The node's <see cref="NodeAnswer.LastSeen"/>; null unless the requester may see the node.</summary>
    public long? LastSeen { get; init; }

    /// <summary>For managers, while the member waits for approval: the host name that its machine claims; null for none.</summary>
    public string? ClaimedName { get; init; }

    /// <summary>For managers, while the member waits for approval or for its enrolment steps: the join key that has admitted it.</summary>
    public AdmittingKey? AdmittedBy { get; init; }

    /// <summary>For managers, while the member waits for approval: the removal of its key pair from this network; null for none.</summary>
    public RemovalAnswer? EarlierRemoval { get; init; }

    /// <summary>True while the member has no peers, because a host has yet to run its enrolment steps.</summary>
    public bool AwaitsSteps { get; init; }

    /// <summary>The current key of the node; null unless the query selects nodes, or a manager sees a member that waits for approval.</summary>
    public PublicKey? PublicKey { get; init; }

    /// <summary>The external id, for admins and the node itself. For none, it is empty if the query selects nodes, and otherwise null.</summary>
    public string? ExternalId { get; init; }

    /// <summary>The node's <see cref="NodeAnswer.RenewedAt"/>; null unless the query has a <see cref="NodeSelection"/>.</summary>
    public long? RenewedAt { get; init; }

    /// <summary>The time at which the membership or its node expires, in Unix ms; null when neither has an expiry.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>True when the membership has an expiry of its own.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>The expiry of the membership itself, in Unix ms; null for none. Its node may expire earlier.</summary>
    public long? OwnExpiresAt { get; init; }

    /// <summary>The origin of the tags. Null if it is unknown or there is none, and unless the requester manages the network.</summary>
    public Setter? TagsSetBy { get; init; }

    /// <summary>The origin of the membership's expiry, or the caller that has removed it. Null as for <see cref="TagsSetBy"/>.</summary>
    public Setter? ExpirySetBy { get; init; }

    /// <summary>True when the member is suspended, in this network or with its node. It then has no peers and no rights.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsNodeSuspended { get; init; }

    /// <summary>True when the member waits for the approval that its join key requires. It is suspended until a manager approves it.</summary>
    public bool AwaitsApproval { get; init; }
}

/// <summary>A node in a query result.</summary>
/// <param name="Id">The node.</param>
/// <param name="PublicKey">The current key.</param>
/// <param name="KeyVersion">The version of the key.</param>
/// <param name="TaskExec">The task-exec flag.</param>
/// <param name="RegisteredAt">The time of registration, in Unix ms.</param>
/// <param name="Networks">
/// The networks to which the node belongs, in ascending order. Contains neither the backbone nor networks that the requester cannot see.
/// </param>
/// <param name="ExternalId">The external id; null unless the requester is the node itself or an admin.</param>
public sealed record NodeAnswer(
    NodeId Id,
    PublicKey PublicKey,
    uint KeyVersion,
    bool TaskExec,
    long RegisteredAt,
    ImmutableArray<NetworkId> Networks,
    string? ExternalId)
{
    /// <summary>For admins: the former keys that the state keeps, the newest first. Empty for other callers.</summary>
    public ImmutableArray<PublicKey> FormerKeys { get; init; } = [];

    /// <summary>The time at which the node expires, in Unix ms; null when it has no expiry.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>The seconds for which a renewal keeps an ephemeral node; 0 for other nodes.</summary>
    public uint LifetimeS { get; init; }

    /// <summary>The last renewal of an ephemeral node in Unix ms; null for other nodes, and until the first renewal.</summary>
    public long? RenewedAt { get; init; }

    /// <summary>The last renewal in Unix ms, with or without a lease; null until the first one.</summary>
    public long? LastSeen { get; init; }

    /// <summary>For admins: the origin of the lifetime, or the caller that has removed it. Null if it is unknown or there is none.</summary>
    public Setter? LifetimeSetBy { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>The role of a member.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Role">The role of the member.</param>
public sealed record RoleAnswer(NetworkId Network, NodeId Target, Role Role)
{
    /// <summary>True when the member is suspended, so that its role gives it no rights.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>The tags of a member.</summary>
/// <param name="Node">The member.</param>
/// <param name="Tags">The tags; empty for a node that is not a member.</param>
public sealed record TagsAnswer(NodeId Node, ImmutableArray<string> Tags);

/// <summary>A pending invite in an inbox.</summary>
/// <param name="Network">The network to which the node is invited.</param>
/// <param name="Inviter">The node that sent the invite.</param>
/// <param name="CreatedAt">The time when the invite was created, in Unix ms.</param>
public sealed record InboxAnswer(NetworkId Network, NodeId Inviter, long CreatedAt);

/// <summary>A pending invite of a network.</summary>
/// <param name="Target">The invited node.</param>
/// <param name="Inviter">The node that sent the invite.</param>
/// <param name="CreatedAt">The time when the invite was created, in Unix ms.</param>
public sealed record InviteAnswer(NodeId Target, NodeId Inviter, long CreatedAt);

/// <summary>An expression policy.</summary>
/// <param name="Document">The document as it was set; null when there is none.</param>
public sealed record ExprPolicyAnswer(ReadOnlyMemory<byte>? Document);

/// <summary>The pre-assigned roles of a network.</summary>
/// <param name="Roles">The roles, ordered by external id without regard to the case of ASCII letters.</param>
/// <param name="Next">The external id after which the next page starts; null on the last page.</param>
public sealed record PreAssignmentsAnswer(ImmutableArray<PreAssignment> Roles, string? Next);

/// <summary>Audit records.</summary>
/// <param name="Records">The records in ascending order of their numbers.</param>
/// <param name="Next">The record number after which the next page starts; null on the last page.</param>
/// <param name="OldestRevision">The oldest revision whose records are all stored; 0 when there are no records.</param>
public sealed record AuditAnswer(ImmutableArray<AuditEntry> Records, ulong? Next, ulong OldestRevision)
{
    /// <summary>True when the query begins before <see cref="OldestRevision"/>, and earlier records were dropped.</summary>
    public bool IsTruncated { get; init; }
}

/// <summary>One page of a list.</summary>
/// <typeparam name="TItem">The type of the items.</typeparam>
/// <typeparam name="TCursor">The type of the position in the list.</typeparam>
/// <param name="Items">The items, in the order of the list.</param>
/// <param name="Next">The position at which the next page starts; null on the last page.</param>
public sealed record Page<TItem, TCursor>(ImmutableArray<TItem> Items, TCursor? Next)
    where TCursor : struct;

/// <summary>Collects items until a page is full.</summary>
internal struct PageBuilder<TItem, TCursor>(int? limit)
    where TCursor : struct
{
    private readonly ImmutableArray<TItem>.Builder _items = ImmutableArray.CreateBuilder<TItem>();
    private TCursor? _last;
    private bool _cut;

    /// <summary>Adds an item. Returns false when the page is full.</summary>
    public bool TryAdd(TItem item, TCursor cursor)
    {
        if (_items.Count == limit)
        {
            _cut = true;
            return false;
        }

        _items.Add(item);
        _last = cursor;
        return true;
    }

    public readonly Page<TItem, TCursor> Build() => new(_items.DrainToImmutable(), _cut ? _last : null);
}

/// <summary>The result of a query, or the reason for its rejection.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="Code"><see cref="Code.Ok"/>, or the reason for the rejection.</param>
/// <param name="Answer">The result; null on a rejection unless the query documents a value.</param>
public readonly record struct QueryResult<T>(Code Code, T? Answer)
    where T : class
{
    /// <summary>True when the query was not rejected.</summary>
    public bool IsOk => Code == Code.Ok;

    internal static QueryResult<T> Rejected(Code code) => new(code, null);

    internal static QueryResult<T> Ok(T answer) => new(Code.Ok, answer);
}
