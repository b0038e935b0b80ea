namespace Membership;

/// <summary>Orders join keys by network, then by id. The highest number is not an id, so that a range can end after the last key.</summary>
internal readonly record struct JoinKeyName(NetworkId Network, uint Id) : IComparable<JoinKeyName>
{
    public static (JoinKeyName From, JoinKeyName To) RangeOf(NetworkId network) => (new(network, 0), new(network, uint.MaxValue));

    public int CompareTo(JoinKeyName other) => Network != other.Network ? Network.CompareTo(other.Network) : Id.CompareTo(other.Id);
}
