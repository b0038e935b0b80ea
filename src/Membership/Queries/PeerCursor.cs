using System.Buffers.Binary;
using System.Buffers.Text;

namespace Membership.Queries;

/// <summary>Describes the list that the consumer of a stream of peers has. So a replica keeps no list for a stream, and any replica can continue it.</summary>
/// <param name="NextRevision">The first revision whose changes the consumer lacks.</param>
/// <param name="Basis">A hash of the facts on which the whole list depends, such as the cluster and the node's own memberships.</param>
/// <param name="Now">The time by which leases had expired.</param>
/// <param name="FixedNow">The time by which fixed expiries had passed.</param>
/// <param name="ListedUntil">The last listed peer while further pages of the list follow; otherwise node 0.</param>
internal readonly record struct PeerCursor(ulong NextRevision, ulong Basis, long Now, long FixedNow, NodeId ListedUntil)
{
    private const int Length = 36;

    public static bool TryParse(string text, out PeerCursor cursor)
    {
        cursor = default;
        if (!Base64Url.IsValid(text, out var length) || length != Length) return false;
        var bytes = Base64Url.DecodeFromChars(text).AsSpan();
        cursor = new(
            BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]), BinaryPrimitives.ReadInt64BigEndian(bytes[16..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[24..]), new(BinaryPrimitives.ReadUInt32BigEndian(bytes[32..])));
        return cursor.FixedNow < long.MaxValue;
    }

    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Length];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, NextRevision);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], Basis);
        BinaryPrimitives.WriteInt64BigEndian(bytes[16..], Now);
        BinaryPrimitives.WriteInt64BigEndian(bytes[24..], FixedNow);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[32..], ListedUntil.Value);
        return Base64Url.EncodeToString(bytes);
    }
}
