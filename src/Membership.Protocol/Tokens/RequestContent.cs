using System.ComponentModel;
using System.Globalization;
using System.Text;
using Membership.Protocol.Json;

namespace Membership.Protocol.Requests;

/// <summary>
/// The part of a request by which a replica recognizes a repetition. For a signed request it is the payload. For any other request it is the received bytes
/// without the fields <c>admin_token</c> and <c>signature</c>. For a request with an idempotency key, it is the command with its own fields. Since state
/// version 9, this last form only recognizes keys that an earlier version has stored.
/// </summary>
/// <remarks>Source: reference/retries.md. The object refers to the received bytes, which must not change while the object is used.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RequestContent
{
    private RequestContent(IReadOnlyList<ReadOnlyMemory<byte>> parts) => Parts = parts;

    /// <summary>The content of a typed request. It needs no hash, because a client within the process uses each id of its session for one request.</summary>
    internal static RequestContent OfOneProcess { get; } = new([]);

    /// <summary>The parts of the content, in order.</summary>
    internal IReadOnlyList<ReadOnlyMemory<byte>> Parts { get; }

    internal static RequestContent Signed(ReadOnlyMemory<byte> payload) => new([payload]);

    /// <summary>Returns the content of a request without an envelope.</summary>
    /// <param name="json">The received bytes.</param>
    /// <param name="token">The position of the admin token; null when there is none.</param>
    /// <param name="signature">The position of the legacy signature; null when there is none.</param>
    internal static RequestContent Plain(ReadOnlyMemory<byte> json, Range? token, Range? signature)
    {
        if (token is null && signature is null) return new([json]);
        if (token is null || signature is null) return new(Without(json, (token ?? signature)!.Value));
        var isSwapped = signature.Value.Start.Value < token.Value.Start.Value;
        var (first, second) = isSwapped ? (signature.Value, token.Value) : (token.Value, signature.Value);
        return new([json[..first.Start], json[first.End..second.Start], json[second.End..]]);
    }

    /// <summary>Returns the content of a request with an idempotency key: its fields in a fixed order, except those that may differ between attempts.</summary>
    internal static RequestContent OfFields(JsonObject json, IReadOnlySet<string> ignored)
    {
        var names = Enumerable.Range(0, json.Count).Select(place => Encoding.UTF8.GetString(json.KeyAt(place))).Where(name => !ignored.Contains(name));
        return new([.. names.Order(StringComparer.Ordinal).SelectMany(name => PartsOf(name, json[name].Raw))]);

        static ReadOnlyMemory<byte>[] PartsOf(string name, ReadOnlyMemory<byte> value) =>
            [Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{name.Length}:{name}{value.Length}:")), value];
    }

    /// <summary>Returns a content that consists of texts.</summary>
    internal static RequestContent OfTexts(IEnumerable<string> texts) =>
        new([.. texts.Select(static text => Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"text {text.Length}:{text}")))]);

    /// <summary>Copies all parts. Returns false when they do not fit.</summary>
    internal bool TryCopyTo(Span<byte> destination, out int length)
    {
        length = 0;
        for (var i = 0; i < Parts.Count; length += Parts[i++].Length)
        {
            if (!Parts[i].Span.TryCopyTo(destination[length..])) return false;
        }

        return true;
    }

    private static ReadOnlyMemory<byte>[] Without(ReadOnlyMemory<byte> json, Range field) => [json[..field.Start], json[field.End..]];
}
