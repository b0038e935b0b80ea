using System.Buffers.Binary;
using System.Buffers.Text;
using System.IO.Hashing;
using Membership.State;

namespace Membership.Queries;

/// <summary>Describes the list that the consumer of a stream of peers has. So a replica keeps no list for a stream, and any replica can continue it.</summary>
/// <param name="NextRevision">The first revision whose changes the consumer lacks.</param>
/// <param name="Basis">A hash of the facts on which the whole list depends, such as the cluster and the node's own memberships. The text has 32 bits.</param>
/// <param name="Now">The time by which leases had expired.</param>
/// <param name="FixedNow">The time by which fixed expiries had passed.</param>
/// <param name="ListedUntil">The last listed peer while further pages of the list follow; otherwise node 0.</param>
internal readonly record struct PeerCursor(ulong NextRevision, ulong Basis, long Now, long FixedNow, NodeId ListedUntil)
{
    // Releases up to 0.7.0 refuse any other length, and their agents would repeat such a cursor without end. Each layout gets a new list from the other.
    private const int Length = 36;

    // The first byte of the former layout is 0.
    private const byte Layout = 8;

    private const int OriginBytes = 3;
    private const int WideBytes = 6;

    // A cursor of the former layout has its time at this place. Before state version 9, that time need not be a date.
    private const int FormerTimeAt = 24;
    private const long Year2020 = 1_577_836_800_000;

    /// <summary>The result of <see cref="OriginOf"/> for the registry that has sent the list; null for a cursor of the former layout.</summary>
    public uint? Origin { get; init; }

    /// <summary>The hashes of a <see cref="PeerSample"/>; 0 for a stream without a host's rendering.</summary>
    public ulong Sample { get; init; }

    /// <summary>Returns a hash of the time at which a registry began with an empty state.</summary>
    /// <remarks>A restore keeps this time, but changes the cluster id and the founding id.</remarks>
    public static uint OriginOf(MembershipState state)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, state.Header.FoundedAt);
        return XxHash32.HashToUInt32(bytes) >> (8 * (sizeof(uint) - OriginBytes));
    }

    public static bool TryParse(string text, out PeerCursor cursor)
    {
        cursor = default;
        if (!Base64Url.IsValid(text, out var length) || length != Length) return false;
        var bytes = Base64Url.DecodeFromChars(text).AsSpan();
        if (bytes[0] != Layout)
        {
            // No list has this basis, because it has more than 32 bits.
            cursor = new() { Basis = ulong.MaxValue, FixedNow = BinaryPrimitives.ReadInt64BigEndian(bytes[FormerTimeAt..]) };
            return true;
        }

        bytes = bytes[1..];
        cursor = new()
        {
            Origin = (uint)Take(ref bytes, OriginBytes),
            NextRevision = Take(ref bytes, WideBytes),
            Basis = Take(ref bytes, sizeof(uint)),
            Now = (long)Take(ref bytes, WideBytes),
            FixedNow = (long)Take(ref bytes, WideBytes),
            ListedUntil = new((uint)Take(ref bytes, sizeof(uint))),
            Sample = Take(ref bytes, WideBytes),
        };
        return true;
    }

    /// <summary>Returns true when the list is from a registry that has no history in common with this state.</summary>
    /// <remarks>A cursor of the former layout is foreign if it is older than the registry, unless cluster time was set back to before the founding.</remarks>
    public bool IsForeignTo(MembershipState state) => Origin is { } origin
        ? origin != OriginOf(state)
        : FixedNow > Year2020 && FixedNow < state.Header.FoundedAt && state.Header.FoundedAt <= state.Header.Time;

    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Length];
        var rest = bytes;
        Put(ref rest, 1, Layout);
        Put(ref rest, OriginBytes, Origin ?? 0);
        Put(ref rest, WideBytes, NextRevision);
        Put(ref rest, sizeof(uint), Basis);
        Put(ref rest, WideBytes, (ulong)Now);
        Put(ref rest, WideBytes, (ulong)FixedNow);
        Put(ref rest, sizeof(uint), ListedUntil.Value);
        Put(ref rest, WideBytes, Sample);
        return Base64Url.EncodeToString(bytes);
    }

    private static ulong Take(ref Span<byte> bytes, int count)
    {
        var number = 0UL;
        foreach (var next in bytes[..count]) number = (number << 8) | next;
        bytes = bytes[count..];
        return number;
    }

    private static void Put(ref Span<byte> bytes, int count, ulong number)
    {
        for (var i = 0; i < count; i++) bytes[i] = (byte)(number >> (8 * (count - 1 - i)));
        bytes = bytes[count..];
    }
}
