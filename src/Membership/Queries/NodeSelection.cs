#pragma warning disable RS0030 // Callers pass a date, and this type reads no clock.

namespace Membership.Queries;

/// <summary>Selects nodes from the list of all nodes, with their keys and external ids, or members of one <see cref="Network"/>.</summary>
/// <remarks>In the list of all nodes, each has the name and IP address from its network with the lowest id.</remarks>
/// <remarks>A null or empty external id throws, so that a missing claim cannot select other people's nodes. <see cref="All"/> is the whole fleet.</remarks>
public sealed record NodeSelection
{
    /// <summary>Selects the node that has or had a key.</summary>
    public NodeSelection(PublicKey PublicKey) => this.PublicKey = PublicKey;

    /// <summary>Selects the nodes with an external id.</summary>
    /// <exception cref="ArgumentException">The id is null or empty.</exception>
    public NodeSelection(string ExternalId)
    {
        ArgumentException.ThrowIfNullOrEmpty(ExternalId);
        this.ExternalId = ExternalId;
    }

    /// <summary>Selects the node that has or had a key, if it also has the external id.</summary>
    /// <exception cref="ArgumentException">The id is null or empty.</exception>
    public NodeSelection(PublicKey PublicKey, string ExternalId)
        : this(ExternalId) => this.PublicKey = PublicKey;

    private NodeSelection()
    {
    }

    /// <summary>Selects every node.</summary>
    public static NodeSelection All { get; } = new();

    /// <summary>The key that the node has or had; null for any key.</summary>
    public PublicKey? PublicKey { get; internal init; }

    /// <summary>The external id of the nodes; null for any.</summary>
    public string? ExternalId { get; internal init; }

    /// <summary>False to ignore the case of ASCII letters in <see cref="ExternalId"/>, as for email addresses. Default true.</summary>
    public bool Exact { get; init; } = true;

    /// <summary>True to select only the nodes that have not renewed their lease for half its lifetime.</summary>
    public bool LeaseOverdue { get; init; }

    /// <summary>Selects the members of this network instead of nodes. Then a key, an external id and <see cref="LeaseOverdue"/> are not allowed.</summary>
    public NetworkId Network { get; init; }

    /// <summary>Selects only this node; null for any.</summary>
    public NodeId? Node { get; init; }

    /// <summary>Selects the member with this name. Without a <see cref="Network"/>, it selects every node that has the name somewhere.</summary>
    public string? Name { get; init; }

    /// <summary>Selects the member with this IP address. Without a <see cref="Network"/>, it selects every node that has the address somewhere.</summary>
    public string? IpAddress { get; init; }

    /// <summary>Selects the nodes that were last seen before this time, to the second.</summary>
    /// <remarks>A node that was never seen counts from its registration, or from the upgrade to state version 15 if that was later.</remarks>
    public DateTimeOffset? NotSeenSince { get; init; }

    /// <summary><see cref="NotSeenSince"/> in Unix ms.</summary>
    internal long? NotSeenSinceMs => NotSeenSince?.ToUnixTimeMilliseconds();

    internal bool Selects(string externalId) =>
        ExternalId is null || externalId == ExternalId || (!Exact && ExternalIdFolding.Fold(externalId) == ExternalIdFolding.Fold(ExternalId));
}
