using System.Numerics;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Signing;

[Trait("Category", "Extended")]
public sealed class KeyValidityTests
{
    private static readonly BigInteger Prime = EdwardsPoint.Prime;

    [Fact]
    public void Keys_made_from_seeds_are_valid()
    {
        for (byte seed = 0; seed < 50; seed++)
        {
            using var key = NodeKey.FromSeed(Enumerable.Repeat(seed, 32).ToArray());
            Assert.True(KeyValidity.IsValid(key.PublicKey));
        }
    }

    [Fact]
    public void A_key_is_valid_when_it_is_on_the_curve_and_not_of_small_order()
    {
        var random = new Random(Seed);
        var (valid, invalid) = (0, 0);
        for (var i = 0; i < 400; i++)
        {
            var bytes = new byte[32];
            random.NextBytes(bytes);
            var point = EdwardsPoint.Decode(bytes);
            var expected = point is { } on && !on.Double().Double().Double().IsIdentity;
            Assert.True(expected == KeyValidity.IsValid(bytes), $"seed {Seed}: {Convert.ToHexString(bytes)}");
            if (expected) valid++;
            else invalid++;
        }

        Assert.InRange(valid, 100, 300);
        Assert.InRange(invalid, 100, 300);
    }

    [Fact]
    public void Coordinates_near_a_power_of_two_or_near_the_prime_follow_the_same_rule()
    {
        var coordinates = Enumerable.Range(2, 253).SelectMany(bits => new[] { BigInteger.One << bits, (BigInteger.One << bits) - 1, Prime - bits });

        Assert.All(coordinates, y => Assert.Equal(EdwardsPoint.Decode(Encode(y)) is not null, KeyValidity.IsValid(Encode(y))));
    }

    [Fact]
    public void Every_point_of_small_order_is_refused()
    {
        // Any point of order 8 generates all points of small order. A random point times the order of the base point gives such a point.
        var order = BigInteger.Pow(2, 252) + BigInteger.Parse("27742317777372353535851937790883648493", System.Globalization.CultureInfo.InvariantCulture);
        var generator = Enumerable.Range(2, 100)
            .Select(y => EdwardsPoint.FromY(y, isOdd: false))
            .OfType<EdwardsPoint>()
            .Select(point => point.Times(order))
            .First(point => !point.Double().Double().IsIdentity);
        var encodings = new HashSet<string>();
        for (var i = 0; i < 8; i++)
        {
            var point = generator.Times(i);
            Assert.True(point.Double().Double().Double().IsIdentity);
            Assert.True(encodings.Add(Convert.ToHexString(point.Encode())));
            foreach (var sign in new byte[] { 0x00, 0x80 })
            {
                var bytes = point.Encode();
                bytes[31] = (byte)(bytes[31] & 0x7F | sign);
                Assert.False(KeyValidity.IsValid(bytes), Convert.ToHexString(bytes));
            }
        }
    }

    [Fact]
    public void Only_the_canonical_encoding_is_valid()
    {
        for (var above = 0; above < 19; above++)
        {
            foreach (var sign in new byte[] { 0x00, 0x80 })
            {
                var bytes = Encode(Prime + above);
                bytes[31] |= sign;
                Assert.False(KeyValidity.IsValid(bytes), Convert.ToHexString(bytes));
            }
        }

        // Some of these numbers are the y coordinate of a point. Only the encoding of the number itself is valid, not that of the number plus the prime.
        Assert.Contains(Enumerable.Range(2, 17), y => KeyValidity.IsValid(Encode(y)));
    }

    [Fact]
    public void A_key_has_32_bytes()
    {
        using var key = NodeKey.FromSeed(new byte[32]);
        var bytes = key.PublicKey.ToArray();
        Assert.False(KeyValidity.IsValid([]));
        Assert.False(KeyValidity.IsValid(bytes.AsSpan(..31)));
        Assert.False(KeyValidity.IsValid([.. bytes, 0]));
    }

    private const int Seed = 20_261;

    private static byte[] Encode(BigInteger y)
    {
        var bytes = new byte[32];
        y.ToByteArray(isUnsigned: true).CopyTo(bytes, 0);
        return bytes;
    }
}
