using System.IO.Pipelines;
using System.Security.Cryptography;
using FsCheck;
using FsCheck.Fluent;
using Membership.Web.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Membership.Registry.Tests.Web;

/// <summary>The buffer that lets a route read a signed body again.</summary>
public sealed class BodyDigestTests
{
    private const int InMemoryMax = 30 << 10;

    [Fact]
    public void A_body_of_known_length_holds_no_more_memory_than_it_needs() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Choose(0, 2 * InMemoryMax).ToArbitrary(),
        length => Task.Run(() => CheckBufferAsync(length, stated: length, bufferMax: length)).GetAwaiter().GetResult()));

    [Fact]
    public Task A_peer_stream_holds_no_buffer() => CheckBufferAsync(length: 0, stated: null, bufferMax: 0);

    [Theory]
    [InlineData(InMemoryMax, null)]
    [InlineData(InMemoryMax, InMemoryMax)]
    [InlineData(InMemoryMax + 1, null)]
    [InlineData(InMemoryMax + 1, InMemoryMax + 1)]
    public Task Only_a_long_body_goes_to_a_file(int length, int? stated) => CheckBufferAsync(length, stated, InMemoryMax);

    [Fact]
    public async Task A_body_that_the_server_did_not_announce_still_needs_a_digest()
    {
        var request = CreateRequest([1], canHaveBody: false);
        var refusal = await BodyDigest.CheckAsync(request, int.MaxValue);
        await request.Body.DisposeAsync();
        Assert.Equal(Code.SignatureInvalid, refusal?.Code);
    }

    private static async Task CheckBufferAsync(int length, int? stated, int bufferMax)
    {
        var body = RandomNumberGenerator.GetBytes(length);
        var request = CreateRequest(body, canHaveBody: length > 0);
        request.ContentLength = stated;
        request.Headers["Content-Digest"] = $"sha-256=:{Convert.ToBase64String(SHA256.HashData(body))}:";

        Assert.Null(await BodyDigest.CheckAsync(request, int.MaxValue));

        await using var buffer = Assert.IsType<FileBufferingReadStream>(request.Body);
        Assert.InRange(buffer.MemoryThreshold, 0, bufferMax);
        Assert.Equal(length <= InMemoryMax, buffer.InMemory);
        using var copy = new MemoryStream();
        await buffer.CopyToAsync(copy);
        Assert.Equal(body, copy.ToArray());
    }

    // Like a server's stream, the body cannot seek.
    private static HttpRequest CreateRequest(byte[] body, bool canHaveBody)
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IHttpRequestBodyDetectionFeature>(new BodyDetection(canHaveBody));
        context.Request.Body = PipeReader.Create(new MemoryStream(body)).AsStream();
        return context.Request;
    }

    private sealed record BodyDetection(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;
}
