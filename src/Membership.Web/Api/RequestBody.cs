using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Registry;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Api;

/// <summary>Reads the body of an HTTP request, and converts it to the content of a frame, the message format of the registry's own endpoint.</summary>
/// <param name="request">The request.</param>
/// <param name="limits">The limits of the registry's endpoint.</param>
/// <param name="buffers">Counts the memory of the request.</param>
internal sealed class RequestBody(HttpRequest request, ClientLimits limits, BufferedBytes.Account buffers) : IDisposable
{
    private const int PieceBytes = 16 * 1024;
    private const string Scheme = "Bearer ";
    private const string UseConditions = "is not supported: use the conditions of run_transaction";

    /// <summary>The header with the idempotency key of a change.</summary>
    public const string KeyHeader = "Idempotency-Key";

    private readonly MemoryStream _content = new();
    private long _held;

    /// <summary>True when the body was rejected for its media type or its encoding.</summary>
    public bool IsUnsupported { get; private set; }

    /// <summary>A limit of the route below that of the endpoint.</summary>
    public int BytesMax { get; init; } = int.MaxValue;

    /// <summary>The bytes that were read.</summary>
    public ReadOnlyMemory<byte> Content => _content.GetBuffer().AsMemory(0, (int)_content.Length);

    /// <summary>
    /// Returns the admin token in the header. Null when the header has no token, and when the application authenticates the request itself.
    /// </summary>
    public static string? ReadToken(HttpContext context)
    {
        var header = context.Request.Headers.Authorization.ToString();
        return !EndpointPolicy.Applies(context) && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? header[Scheme.Length..].Trim() : null;
    }

    /// <summary>Returns the content of a small request. Its response shows whether a token is valid.</summary>
    public static byte[] ComposeStatus(string token) =>
        Encoding.UTF8.GetBytes($"{{{Field(FieldNames.Type, "status")},{Field("consistency", "stale")},{Field(FieldNames.AdminToken, token)}}}");

    /// <summary>Reads the whole body. Aborts the connection when the body is not complete within the idle timeout.</summary>
    /// <param name="prove">Returns the caller, if the request has a valid token. The body of such a request may be larger.</param>
    /// <param name="token">Cancels the read.</param>
    /// <returns>Null for a valid body; otherwise the error.</returns>
    public async ValueTask<RegistryAnswer?> ReadAsync(Func<ValueTask<Payer?>> prove, CancellationToken token)
    {
        var piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
        (Payer? Caller, bool IsKnown) proof = default;
        try
        {
            await using var idle = limits.Time.CreateTimer(_ => request.HttpContext.Abort(), null, limits.IdleTimeout, Timeout.InfiniteTimeSpan);
            while (await request.Body.ReadAsync(piece, token) is var read and > 0)
            {
                var refusal = TryHold(_held + read, proof.Caller);
                if (refusal is not null && !proof.IsKnown && (proof = (await prove(), true)).Caller is not null) refusal = TryHold(_held + read, proof.Caller);
                if (refusal is { } final) return Report(final, proof.Caller);
                _content.Write(piece, 0, read);
            }
        }
        catch (BadHttpRequestException e)
        {
            // The body exceeds the server's own limit, or does not have the announced length.
            return e.StatusCode == StatusCodes.Status413PayloadTooLarge ? limits.TooLarge : ErrorContent.Of(new(Code.InvalidJson));
        }
        catch (IOException)
        {
            // The connection was reset or aborted, so no client reads this error.
            return ErrorContent.Of(new(Code.InvalidJson));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece, clearArray: true);
        }

        if (_content.Length == 0) return null;
        var isEncoded = request.Headers.ContentEncoding.Any(coding => !"identity".Equals(coding, StringComparison.OrdinalIgnoreCase));
        var isJson = request.HasJsonContentType();

        // Some clients name a character set as the encoding. Their body is still JSON.
        IsUnsupported = !isJson || (isEncoded && _content.GetBuffer().AsSpan().TrimStart(" \t\r\n"u8) is not [(byte)'{', ..]);
        return IsUnsupported ? ErrorContent.Of(new(Code.InvalidArgument) { Field = isJson ? "Content-Encoding" : "Content-Type" }) : null;
    }

    /// <summary>Parses the body as the content of a frame. Adds the command if the body lacks it, and adds the token and the idempotency key from the headers.</summary>
    /// <remarks>Equal requests have equal contents, so that the registry recognizes a retry.</remarks>
    /// <param name="command">The command in the URL.</param>
    /// <param name="token">The token in the header; null for none.</param>
    /// <param name="parser">The parser.</param>
    public ValueTask<ReadRequest> ParseAsync(string command, string? token, RequestParser parser) =>
        limits.Large.ParseAsync(_content.Length, (Body: this, command, token, parser), static of => of.Body.Parse(of.command, of.token, of.parser));

    public void Dispose()
    {
        buffers.Release(_held);
        _content.Dispose();
    }

    private ReadRequest Parse(string command, string? token, RequestParser parser)
    {
        ReadOnlyMemory<byte> body = _content.Length == 0 ? "{}"u8.ToArray() : Content;
        if (!JsonObject.TryParse(body, out var fields)) return ReadRequest.Of(body, parser);
        if (token is not null && !fields[FieldNames.AdminToken].IsAbsent)
            return new(body, Request: null, ErrorAnswer.From(RequestFault.Argument(FieldNames.AdminToken)), Call: null);
        if ((FindHeaderFault(fields) ?? FindAddressFault()) is { } fault) return new(body, Request: null, ErrorAnswer.From(fault), Call: null);

        // An empty last item adds a comma before the fields of the body.
        List<string> added = [];
        if (fields.RangeOf(FieldNames.Type) is null) added.Add(Field(FieldNames.Type, command));
        if (token is not null) Add(FieldNames.AdminToken, token);
        if (request.Headers[KeyHeader] is [{ } key]) Add(FieldNames.IdempotencyKey, key is ['"', .. var quoted, '"'] ? quoted : key);
        var rest = body.Span[(body.Span.IndexOf((byte)'{') + 1)..];
        if (rest.TrimStart(" \t\r\n"u8)[0] != (byte)'}') added.Add("");
        return ReadRequest.Of((byte[])[.. Encoding.UTF8.GetBytes("{" + string.Join(',', added)), .. rest], parser);

        // Generated clients send null for a field that is not set. The header's value then takes its place.
        void Add(string name, string value)
        {
            if (fields.RangeOf(name) is not null && JsonObject.TryParse(body, out var present) && present.RangeOf(name) is { } unset)
                body = (byte[])[.. body.Span[..unset.Start], .. Encoding.UTF8.GetBytes(Field(name, value)), .. body.Span[unset.End..]];
            else added.Add(Field(name, value));
        }
    }

    // A caller relies on these headers to prevent a change. So a header that can have no effect is rejected.
    private RequestFault? FindHeaderFault(JsonObject fields) => request.Headers switch
    {
        { IfMatch.Count: > 0 } => RequestFault.Argument("If-Match") with { Problem = UseConditions },
        { IfNoneMatch.Count: > 0 } => RequestFault.Argument("If-None-Match") with { Problem = UseConditions },
        { IfUnmodifiedSince.Count: > 0 } => RequestFault.Argument("If-Unmodified-Since") with { Problem = UseConditions },
        var all when all[KeyHeader].Count == 0 => null,
        var all when all[KeyHeader].Count > 1 || !fields[FieldNames.IdempotencyKey].IsAbsent =>
            RequestFault.Argument(KeyHeader) with { Problem = "must be given only once" },
        _ when fields.RangeOf("payload") is not null =>
            RequestFault.Argument(KeyHeader) with { Problem = "is not covered by the signature: put idempotency_key into the payload" },
        _ => null,
    };

    // Commands read no query parameters, so ?dry_run=true must not look as if it worked.
    private RequestFault? FindAddressFault() => request.QueryString.HasValue && request.Query.Keys.FirstOrDefault() is { } name
        ? RequestFault.Argument(name[..Math.Min(name.Length, KnownKeys.LengthMax)]) with { Problem = "has no effect in the address: send fields in the body" }
        : null;

    private RegistryAnswer? TryHold(long bytes, Payer? caller)
    {
        if (bytes > Math.Min(BytesMax, limits.RequestBytesMax(caller is not null))) return limits.TooLarge;
        if (!buffers.TryHoldRequest(_held, bytes, caller, isOnly: true)) return ErrorContent.Overloaded;
        _held = bytes;
        return null;
    }

    private RegistryAnswer Report(RegistryAnswer refusal, Payer? caller)
    {
        if (refusal.Code == Code.Overloaded) buffers.ReportRefusal();
        else if (limits.RequestBytesMax(caller is not null) < BytesMax) limits.ReportTooLarge(caller is not null, buffers.Address);
        return refusal;
    }

    private static string Field(string name, string value) => $"\"{name}\":\"{JsonEncodedText.Encode(value)}\"";
}
