using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Membership.Protocol.Tokens;

namespace Membership.Registry.Authentication;

/// <summary>A token with its length, padded to the largest size. A comparison takes the same time for all tokens, so it reveals neither bytes nor lengths.</summary>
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

    // The loop has no branch that depends on the tokens. CryptographicOperations.FixedTimeEquals would take a microsecond for this size.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public readonly bool Matches(in PaddedToken other)
    {
        var differences = 0UL;
        for (var i = 0; i < Words; i++) differences |= this[i] ^ other[i];
        return differences == 0;
    }
}
