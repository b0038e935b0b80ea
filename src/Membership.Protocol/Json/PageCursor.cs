using System.Text;
using System.Text.Json;
using Membership.Protocol.Json;

namespace Membership.Client;

/// <summary>Marks the end of a page, so that a query can request the next page. A cursor is valid for the same list on any replica.</summary>
public readonly record struct PageCursor
{
    private readonly string? _json;

    internal PageCursor(string json) => _json = json;

    /// <summary>The cursor's opaque value, which lets you store it or pass it through your own API. Null for the default cursor.</summary>
    /// <exception cref="JsonException">The string is not one JSON value.</exception>
    public string? Json
    {
        get => _json;

        // The string becomes a part of a request.
        init => _json = value is null || ValueJson.IsValid(Encoding.UTF8.GetBytes(value)) ? value : throw new JsonException("A cursor is one JSON value.");
    }

    /// <summary>Returns the JSON of the cursor.</summary>
    public override string ToString() => Json ?? "";
}
