using System.Buffers;
using System.Security.Cryptography;
using Membership.Client;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Authentication;

/// <summary>Compares the body of a request with its <c>Content-Digest</c> (RFC 9530).</summary>
internal static class BodyDigest
{
    private const int ChunkBytes = 16 << 10;

    // ASP.NET Core's default. A longer body goes to a temporary file.
    private const int BufferBytesMax = 30 << 10;

    /// <summary>Returns the reason to refuse the body; null when it matches. The route can read the body again, from memory or from a temporary file.</summary>
    /// <exception cref="MalformedHeaderException">The header is malformed.</exception>
    public static async Task<Refusal?> CheckAsync(HttpRequest request, int bytesMax)
    {
        if (request.ContentLength > bytesMax) return TooLarge(bytesMax);
        var digests = StructuredFields.Parse(request, SignatureBase.DigestHeader);
        var (name, algorithm) = digests.ContainsKey("sha-512") ? ("sha-512", HashAlgorithmName.SHA512) : ("sha-256", HashAlgorithmName.SHA256);
        using var hash = IncrementalHash.CreateHash(algorithm);
        using var chunk = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        var ownsBuffer = !request.Body.CanSeek;
        request.EnableBuffering(bufferThreshold: BufferBytesMax);
        request.Body.Position = 0;
        var length = 0L;
        try
        {
            while (length <= bytesMax && await request.Body.ReadAsync(chunk.Memory, request.HttpContext.RequestAborted) is > 0 and var read)
            {
                hash.AppendData(chunk.Memory.Span[..read]);
                length += read;
            }
        }
        catch (BadHttpRequestException e)
        {
            return new(e.StatusCode == StatusCodes.Status413PayloadTooLarge ? Code.InvalidFrame : Code.SignatureInvalid, e.Message);
        }

        request.Body.Position = 0;
        if (length > bytesMax) return TooLarge(bytesMax);
        if (ownsBuffer && length <= BufferBytesMax) await ShrinkBufferAsync(request, length);
        if (length == 0 && !request.Headers.ContainsKey(SignatureBase.DigestHeader)) return null;
        if (digests.GetValueOrDefault(name)?.Bytes is not { } stated)
            return new(Code.SignatureInvalid, "A body needs a signed Content-Digest with sha-256 or sha-512.");
        return stated.AsSpan().SequenceEqual(hash.GetHashAndReset()) ? null : new(Code.SignatureInvalid, "The body does not match its Content-Digest.");
    }

    // Otherwise the request holds the whole pooled buffer until its response ends, which can take days for a peer stream.
    private static async Task ShrinkBufferAsync(HttpRequest request, long length)
    {
        await using var pooled = request.Body;
        var body = new byte[length];
        await pooled.ReadExactlyAsync(body);
        request.Body = new MemoryStream(body, writable: false);
    }

    private static Refusal TooLarge(int bytesMax) => new(Code.InvalidFrame, $"The body of a signed request has at most {bytesMax} bytes.");
}
