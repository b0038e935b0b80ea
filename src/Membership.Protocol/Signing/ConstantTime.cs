using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;

namespace Membership.Protocol.Signing;

/// <summary>Compares secrets in a time that does not depend on the position of the first difference.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConstantTime
{
    /// <summary>
    /// Returns true when two texts are equal. The method compares hashes of the texts, so that the time does not reveal the length of the expected text. The
    /// result is false for an empty text.
    /// </summary>
    public static bool AreEqual(string given, string expected)
    {
        ArgumentNullException.ThrowIfNull(given);
        ArgumentNullException.ThrowIfNull(expected);
        Span<byte> hashes = stackalloc byte[2 * SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(given), hashes);
        SHA256.HashData(Encoding.UTF8.GetBytes(expected), hashes[SHA256.HashSizeInBytes..]);
        var areEqual = CryptographicOperations.FixedTimeEquals(hashes[..SHA256.HashSizeInBytes], hashes[SHA256.HashSizeInBytes..]);
        return areEqual & given.Length > 0;
    }
}
