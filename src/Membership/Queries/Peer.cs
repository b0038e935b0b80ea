using System.Collections.Immutable;

namespace Membership.Queries;

/// <summary>Selects the peers of a node: the other members of its networks to which the peer rules connect it. The backbone does not count.</summary>
/// <param name="Node">The node.</param>
public sealed record PeerSelection(NodeId Node)
{
    /// <summary>The largest number of names in <see cref="Values"/>.</summary>
    internal const int ValuesMax = 16;

    /// <summary>As the only name, it selects all values that are not quiet. It is no valid name, so no request can have it.</summary>
    internal const string AllValues = "*";

    /// <summary>Selects the peers in this network, of which the node must be a member; null for all its networks.</summary>
    public NetworkId? Network { get; init; }

    /// <summary>Up to 16 names of values to include. A peer has only the values that <see cref="Node"/> may read, even when an admin asks.</summary>
    public IReadOnlyList<string> Values
    {
        get => Names;
        init => Names = value is null or ImmutableArray<string> { IsDefault: true } ? [] : [.. value];
    }

    /// <inheritdoc cref="Values"/>
    internal ImmutableArray<string> Names { get; init; } = [];

    /// <summary>
    /// True when a stream also reports the node itself, with its own selected values, so that a machine learns its address. Each change of the node
    /// begins a new list, whose first page has the node. A query ignores this property.
    /// </summary>
    public bool IncludeSelf { get; init; }

    /// <summary>True for the stream of the machine routes, whose peers have names and addresses.</summary>
    internal bool IsOfMachine => Names is [AllValues];

    /// <summary>The addresses that the machine routes of this host serve until the state has a range; null for none.</summary>
    internal AddressPlan? HostPlan { get; init; }

    internal bool Includes(string name) => IsOfMachine || Names.Contains(name);
}

/// <summary>A peer of a node. Two peers are equal when their contents are.</summary>
/// <param name="Node">The peer.</param>
/// <param name="PublicKey">Its current key.</param>
/// <param name="Networks">Its memberships of the networks in which it is a peer, in ascending order.</param>
/// <param name="Values">The selected values of the node and of these memberships, ordered by network and name.</param>
public sealed record Peer(NodeId Node, PublicKey PublicKey, ImmutableArray<SharedNetwork> Networks, ImmutableArray<StoredValue> Values)
{
    /// <summary>True when values are missing, because those of the peer have more than 160 KiB together.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>Returns the content of a value of the node, or with <paramref name="network"/> of its membership; null when there is none.</summary>
    public ValueContent? ValueOf(string name, NetworkId? network = null) =>
        Values.FirstOrDefault(value => value.Name == name && value.Scope.Network == network)?.Content;

    /// <inheritdoc/>
    public bool Equals(Peer? other) => other is not null && (Node, PublicKey, IsTruncated) == (other.Node, other.PublicKey, other.IsTruncated)
        && Networks.SequenceEqual(other.Networks) && Values.SequenceEqual(other.Values);

    /// <inheritdoc/>
    public override int GetHashCode() => Node.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => RecordContent<Peer>.Print(this);
}

/// <summary>A peer's membership of a shared network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Role">The peer's role.</param>
/// <param name="Tags">The peer's tags.</param>
public sealed record SharedNetwork(NetworkId Network, Role Role, ImmutableArray<string> Tags)
{
    /// <summary>On the machine routes: the peer's name; null for none.</summary>
    internal string? Name { get; init; }

    /// <summary>On the machine routes: the peer's offset in the <see cref="Plan"/>; null for none.</summary>
    internal uint? Number { get; init; }

    /// <summary>On the machine routes: the range that they serve; null for none.</summary>
    internal AddressPlan? Plan { get; init; }

    /// <inheritdoc/>
    public bool Equals(SharedNetwork? other) => other is not null && (Network, Role) == (other.Network, other.Role) && Tags.SequenceEqual(other.Tags);

    /// <inheritdoc/>
    public override int GetHashCode() => Network.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => RecordContent<SharedNetwork>.Print(this);
}
