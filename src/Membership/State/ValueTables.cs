using Membership.Audit;
using Membership.Collections;

namespace Membership.State;

/// <summary>The maps of the application's values.</summary>
internal struct ValueTables
{
    public OrderedMap<TextKey, ValueDeclaration> Declarations;

    public OrderedMap<ValueKey, ValueRow> Rows;

    /// <summary>The latest events of values, as of the last published state. They have a trail of their own, so that they displace no audit record.</summary>
    public AuditTrail Events;

    /// <summary>The pools from which a number was allocated. A record ends with its network.</summary>
    public OrderedMap<PoolKey, PoolHistory> Pools;

    // The fields below are derived.

    /// <summary>The names in use. All values with one name share its string.</summary>
    public OrderedMap<TextKey, NameUse> Names;

    /// <summary>The scopes of the values with unique names, by their content.</summary>
    public OrderedMap<UniqueKey, ulong> Unique;

    /// <summary>The sum of <see cref="ValueRow.SizeOf"/> over all values.</summary>
    public long Bytes;

    /// <summary>The same sum for each <see cref="ValueRow.Writer"/> other than 0.</summary>
    public OrderedMap<ulong, long> BytesByWriter;

    public readonly long BytesOf(ulong writer) => BytesByWriter.TryGetValue(writer, out var bytes) ? bytes : 0;

    /// <summary>Returns the declaration of a name; null when it has the default rules.</summary>
    public readonly ValueDeclaration? DeclarationOf(string name) => Declarations.TryGetValue(new(name), out var declaration) ? declaration : null;
}

/// <summary>Orders values by network, then by node, then by name. The values of a network are followed by those of its members.</summary>
/// <param name="Place">The scope as one number. The ids of a missing network and of a missing node are 0.</param>
/// <param name="Name">The name.</param>
internal readonly record struct ValueKey(ulong Place, string Name) : IComparable<ValueKey>
{
    public ValueKey(Scope scope, string name)
        : this((ulong)(scope.Network?.Value ?? 0) << 32 | (scope.Node?.Number ?? 0), name)
    {
    }

    public Scope Scope => new(Place >> 32 is > 0 and var network ? new((ushort)network) : null, (uint)Place is > 0 and var node ? new(node) : null);

    /// <summary>Returns the range of the values of one scope.</summary>
    public static (ValueKey From, ValueKey To) RangeOf(Scope scope)
    {
        var first = new ValueKey(scope, "");
        return (first, new(first.Place + 1, ""));
    }

    /// <summary>Returns the range of the values of a scope and of all scopes within it. A network contains its members, and the cluster contains all.</summary>
    public static (ValueKey From, ValueKey To) RangeWithin(Scope scope)
    {
        var (from, to) = RangeOf(scope);
        return scope.Node is not null ? (from, to) : (from, new(scope.IsCluster ? ulong.MaxValue : from.Place + (1UL << 32), ""));
    }

    public int CompareTo(ValueKey other) => Place != other.Place ? Place.CompareTo(other.Place) : string.CompareOrdinal(Name, other.Name);
}

/// <summary>The content of a value and the revision that set it. Kind and revision share 64 bits to save memory.</summary>
internal readonly struct ValueRow(ValueKind kind, byte[] bytes, ulong revision)
{
    private readonly ulong _packed = revision << 2 | (byte)kind;

    public byte[] Bytes { get; } = bytes;

    public ValueKind Kind => (ValueKind)(_packed & 3);

    public ulong Revision => _packed >> 2;

    public ValueContent Content => new(Kind, Bytes);

    /// <summary>The node or the network's admin token that has set the value, as a <see cref="ValueKey.Place"/>; 0 for an admin and before state version 9.</summary>
    public ulong Writer { get; init; }

    /// <summary>Returns the number of bytes with which a value counts towards <see cref="Limits.ValuesBytesMax"/>.</summary>
    public static long SizeOf(string name, int contentBytes) => Limits.ValueOverheadBytes + name.Length + contentBytes;
}

/// <summary>A name, and the number of values that have it.</summary>
internal readonly record struct NameUse(string Name, int Count);

/// <summary>Orders unique values by name, then by network, then by content. Numbers come last, in numerical order.</summary>
/// <param name="Name">The name.</param>
/// <param name="Network">The network of a member's value; the backbone for other values.</param>
/// <param name="Bytes">The content.</param>
internal readonly record struct UniqueKey(string Name, NetworkId Network, byte[] Bytes) : IComparable<UniqueKey>
{
    // The two fields fit into the padding of the key.
    private readonly uint _number = ValueContent.ReadNumber(Bytes) ?? 0;
    private readonly bool _isNumber = ValueContent.ReadNumber(Bytes) is not null;

    private UniqueKey(PoolKey pool, uint number)
        : this(pool.Name, pool.Network, [])
    {
        _number = number;
        _isNumber = true;
    }

    /// <summary>The content as a number; null for any other content.</summary>
    public uint? Number => _isNumber ? _number : null;

    /// <summary>Returns a key by which to search for a number.</summary>
    public static UniqueKey Of(PoolKey pool, uint number) => new(pool, number);

    public static UniqueKey Of(in ValueKey key, byte[] bytes) => new(key.Name, key.Scope is { Network: { } network, Node: not null } ? network : default, bytes);

    public int CompareTo(UniqueKey other)
    {
        if (string.CompareOrdinal(Name, other.Name) is not 0 and var byName) return byName;
        if (Network != other.Network) return Network.CompareTo(other.Network);
        return _isNumber || other._isNumber ? Nullable.Compare(Number, other.Number) : Bytes.AsSpan().SequenceCompareTo(other.Bytes);
    }
}
