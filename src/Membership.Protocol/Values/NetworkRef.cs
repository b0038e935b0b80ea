using System.Text.Json.Serialization;

namespace Membership.Client;

/// <summary>A network in a transaction: an existing one, or one that an earlier step creates. A <see cref="NetworkId"/> converts to it.</summary>
public readonly record struct NetworkRef : IJsonOnDeserializing
{
    internal NetworkId Id { get; private init; }

    /// <summary>The index of the step that creates the network; null for an existing network.</summary>
    internal int? Step { get; init; }

    /// <summary>The tag of the transaction that has the step, see <see cref="StandIns"/>.</summary>
    internal int Tag { get; init; }

    /// <summary>Returns the reference to an existing network.</summary>
    public static implicit operator NetworkRef(NetworkId network) => new() { Id = network };

    /// <summary>Returns the scope of a member of this network.</summary>
    public ScopeRef Member(NodeId node) => new(this, node);

    /// <summary>Returns the id, or the step that creates the network.</summary>
    public override string ToString() => Step is { } step ? $"the network of step {step}" : Id.ToString();

    /// <inheritdoc/>
    void IJsonOnDeserializing.OnDeserializing() => throw new NotSupportedException("A NetworkRef cannot be read from JSON. Use a NetworkId.");
}

/// <summary>The scope of a value in a transaction. A <see cref="Scope"/>, a node and a network convert to it.</summary>
public readonly record struct ScopeRef : IJsonOnDeserializing
{
    internal ScopeRef(NetworkRef? network, NodeId? node) => (Network, Node) = (network, node);

    internal NetworkRef? Network { get; }

    internal NodeId? Node { get; }

    /// <summary>Returns the reference to a scope.</summary>
    public static implicit operator ScopeRef(Scope scope) => new(scope.Network, scope.Node);

    /// <summary>Returns the scope of a node.</summary>
    public static implicit operator ScopeRef(NodeId node) => new(null, node);

    /// <summary>Returns the scope of a network.</summary>
    public static implicit operator ScopeRef(NetworkId network) => new(network, null);

    /// <summary>Returns the scope of a network.</summary>
    public static implicit operator ScopeRef(NetworkRef network) => new(network, null);

    /// <inheritdoc/>
    void IJsonOnDeserializing.OnDeserializing() => throw new NotSupportedException("A ScopeRef cannot be read from JSON. Use a Scope.");
}
