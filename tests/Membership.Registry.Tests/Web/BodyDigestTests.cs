using System.IO.Pipelines;
using System.Security.Cryptography;
using FsCheck;
using FsCheck.Fluent;
using Membership.Web.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Membership.Registry.Tests.Web;

/// <summary>The buffer that lets a route read a signed body again.</summary>
public sealed class BodyDigestTests
{
    private const int InMemoryMax = 30 << 10;

    private static readonly Arbitrary<int> Lengths = Gen.Choose(0, 2 * InMemoryMax).ToArbitrary();

    // The two lengths differ behind middleware that decompresses the body.
    [Fact]
    public void The_buffer_fits_the_body_whatever_its_Content_Length() => Check.QuickThrowOnFailure(Prop.ForAll(
        Lengths, Lengths, (length, stated) => Task.Run(() => CheckBufferAsync(length, stated)).GetAwaiter().GetResult()));

    [Fact]
    public Task A_peer_stream_holds_no_buffer() => CheckBufferAsync(length: 0, stated: null);

    [Theory]
    [InlineData(1000, 100)]
    [InlineData(InMemoryMax, null)]
    [InlineData(InMemoryMax, InMemoryMax)]
    [InlineData(InMemoryMax + 1, null)]
    [InlineData(InMemoryMax + 1, InMemoryMax + 1)]
    public Task Only_a_long_body_goes_to_a_file(int length, int? stated) => CheckBufferAsync(length, stated);

    [Fact]
    public async Task A_body_without_a_Content_Length_still_needs_a_digest()
    {
        var request = CreateRequest([1]);
        request.Headers.Remove("Content-Digest");
        var refusal = await BodyDigest.CheckAsync(request, int.MaxValue);
        await request.Body.DisposeAsync();
        Assert.Equal(Code.SignatureInvalid, refusal?.Code);
    }

    [Fact]
    public async Task The_buffer_of_earlier_middleware_stays_in_place()
    {
        var request = CreateRequest([7]);
        request.EnableBuffering();
        await using var buffer = request.Body;
        Assert.Null(await BodyDigest.CheckAsync(request, int.MaxValue));
        Assert.Same(buffer, request.Body);
        Assert.Equal(7, buffer.ReadByte());
    }

    private static async Task CheckBufferAsync(int length, int? stated)
    {
        var body = RandomNumberGenerator.GetBytes(length);
        var request = CreateRequest(body);
        request.ContentLength = stated;

        Assert.Null(await BodyDigest.CheckAsync(request, int.MaxValue));

        await using var buffer = request.Body;
        Assert.Equal(length > InMemoryMax, buffer is FileBufferingReadStream { InMemory: false });
        var capacity = buffer is FileBufferingReadStream pooled ? pooled.MemoryThreshold : Assert.IsType<MemoryStream>(buffer).Capacity;
        Assert.InRange(capacity, 0, Math.Min(length, InMemoryMax));
        using var copy = new MemoryStream();
        await buffer.CopyToAsync(copy);
        Assert.Equal(body, copy.ToArray());
    }

    // Like a server's stream, the body cannot seek.
    private static HttpRequest CreateRequest(byte[] body)
    {
        var request = new DefaultHttpContext().Request;
        request.Body = PipeReader.Create(new MemoryStream(body)).AsStream();
        request.Headers["Content-Digest"] = $"sha-256=:{Convert.ToBase64String(SHA256.HashData(body))}:";
        return request;
    }
}
