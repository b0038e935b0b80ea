namespace Membership;

/// <summary>The cluster, a node, a network or a member. A value belongs to a scope, and a condition is about one. The default is the cluster.</summary>
/// <param name="Network">The network; null for a node and for the cluster.</param>
/// <param name="Node">The node; null for a network and for the cluster.</param>
public readonly record struct Scope(NetworkId? Network, NodeId? Node)
{
    /// <summary>The cluster as a whole.</summary>
    public static Scope Cluster => default;

    /// <summary>True for the cluster as a whole.</summary>
    public bool IsCluster => Network is null && Node is null;

    /// <summary>Returns the scope of a node.</summary>
    public static Scope Of(NodeId node) => new(null, node);

    /// <summary>Returns the scope of a network.</summary>
    public static Scope Of(NetworkId network) => new(network, null);

    /// <summary>Returns the scope of a node's membership of a network.</summary>
    public static Scope Of(NetworkId network, NodeId node) => new(network, node);

    /// <inheritdoc cref="Of(NodeId)"/>
    public static implicit operator Scope(NodeId node) => Of(node);

    /// <inheritdoc cref="Of(NetworkId)"/>
    public static implicit operator Scope(NetworkId network) => Of(network);

    /// <summary>Returns a string such as <c>node 5</c>.</summary>
    public override string ToString() => (Network, Node) switch
    {
        (null, null) => "cluster",
        (null, { } node) => $"node {node}",
        ({ } network, null) => $"network {network}",
        var (network, node) => $"member {node} of network {network}",
    };
}
