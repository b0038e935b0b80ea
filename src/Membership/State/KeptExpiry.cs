namespace Membership.State;

/// <summary>An expiry that a caller had set for a machine that has departed. It is stored by key pair and network; the backbone stands for the node.</summary>
/// <param name="End">The expiry. The record has no effect once it has passed.</param>
/// <param name="Setter">The caller that set it.</param>
internal readonly record struct KeptExpiry(long End, Setter Setter)
{
    public static KeptExpiry None => new(ExpiryTables.Never, default);

    /// <summary>Returns the record for a node's fixed expiry, which only registry admins can set.</summary>
    public static KeptExpiry OfNode(long end) => new(end, new(SetterKind.Admin));
}

/// <summary>Orders the kept expiries of each network by date.</summary>
internal readonly record struct KeptExpiryKey(int NetworkNumber, long End, PublicKey Pair) : IComparable<KeptExpiryKey>
{
    public static (KeptExpiryKey From, KeptExpiryKey To) RangeOf(NetworkId network) => (new(network.Value, 0, default), new(network.Value + 1, 0, default));

    public int CompareTo(KeptExpiryKey other)
    {
        if (NetworkNumber != other.NetworkNumber) return NetworkNumber.CompareTo(other.NetworkNumber);
        return End != other.End ? End.CompareTo(other.End) : Pair.CompareTo(other.Pair);
    }
}
