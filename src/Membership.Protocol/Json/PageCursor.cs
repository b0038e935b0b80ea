using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Serialization;
using Membership.Protocol.Json;

namespace Membership.Client;

/// <summary>Marks the end of a page, so that a query can request the next page. A cursor is valid for the same list on any replica.</summary>
[JsonConverter(typeof(MembershipJsonConverter))]
[TypeConverter(typeof(FromText))]
public readonly record struct PageCursor
{
    internal PageCursor(string json) => Json = json;

    internal string? Json { get; }

    /// <summary>Returns the JSON of the cursor.</summary>
    public override string ToString() => Json ?? "";

    /// <summary>Reads the result of <see cref="ToString"/>. The string becomes a part of a request, so it must be one JSON value.</summary>
    internal static bool TryParse([NotNullWhen(true)] string? text, out PageCursor cursor)
    {
        var isJson = text is not null && ValueJson.IsValid(Encoding.UTF8.GetBytes(text));
        cursor = isJson ? new(text!) : default;
        return isJson;
    }

    private sealed class FromText() : TextTypeConverter(text => TryParse(text, out var cursor) ? cursor : throw new FormatException("A cursor is JSON."));
}
