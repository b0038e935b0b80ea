using System.Security.Cryptography;
using Membership.Audit;
using Xunit;

namespace Membership.Tests.Audit;

public sealed class AuditHasherTests
{
    [Fact]
    public void Hashes_match_the_framework_for_every_length()
    {
        var hasher = new AuditHasher();
        var bytes = new byte[5_000];
        new Random(1).NextBytes(bytes);
        var sum = new byte[32];
        foreach (var length in Enumerable.Range(0, 300).Append(bytes.Length))
        {
            hasher.Hash(bytes.AsSpan(0, length), sum);
            Assert.Equal(SHA256.HashData(bytes.AsSpan(0, length)), sum);
        }
    }

    [Fact]
    public void The_framework_is_used_without_the_library()
    {
        var hasher = new AuditHasher(native: null);
        var sum = new byte[32];
        foreach (var record in new[] { "", "abc", "abc" })
        {
            hasher.Hash(System.Text.Encoding.UTF8.GetBytes(record), sum);
            Assert.Equal(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(record)), sum);
        }
    }

    [OpenSslFact]
    public void A_buffer_that_is_too_small_is_rejected()
    {
        var native = OpenSslSha256.TryLoad()!;
        Assert.Throws<ArgumentOutOfRangeException>(() => native.Hash(new byte[8], [], new byte[32]));
        Assert.Throws<ArgumentOutOfRangeException>(() => native.Hash(new byte[OpenSslSha256.ContextBytesMax], [], new byte[31]));
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class OpenSslFactAttribute : FactAttribute
    {
        public OpenSslFactAttribute()
        {
            if (OpenSslSha256.TryLoad() is null) Skip = "This system has no library of OpenSSL.";
        }
    }
}
