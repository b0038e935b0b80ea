using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Membership.Protocol.Tokens;

namespace Membership.Registry.Authentication;

/// <summary>A token with its length, padded to the largest size so that a comparison reveals neither its bytes nor its length.</summary>
[InlineArray(Words)]
internal struct PaddedToken
{
    private const int Words = 1 + (ClusterSecret.TokenBytesMax / sizeof(ulong));

    private ulong _first;

    /// <summary>Returns false for a token that is empty or too long. Its result equals no valid token.</summary>
    public static bool TryCreate(string token, out PaddedToken padded)
    {
        padded = default;
        if (Encoding.UTF8.TryGetBytes(token, MemoryMarshal.AsBytes(padded[1..]), out var length)) padded[0] = (ulong)length;
        return padded[0] != 0;
    }

    /// <summary>Compares the lengths and as many bytes as the caller sent, so the time depends only on what the caller already knows.</summary>
    public readonly bool Matches(in PaddedToken given)
    {
        var length = sizeof(ulong) + (int)given[0];
        return CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(this[..])[..length], MemoryMarshal.AsBytes(given[..])[..length]);
    }
}
