using System.Globalization;
using System.Text.Json;

namespace Membership.Pilot.StateFiles;

/// <summary>
/// Reads the values of a state file. The reader must have reached the value. The registry writes <c>null</c> for empty lists, so a missing value and
/// <c>null</c> mean the same.
/// </summary>
internal static class JsonReading
{
    /// <summary>The registry accepts policies with up to 10 000 levels. The translation then leaves out a policy that has too many.</summary>
    public static JsonReaderOptions Options { get; } = new() { MaxDepth = 10_100 };

    /// <summary>Moves to the name of the next field of an object. Returns false at the end of the object.</summary>
    public static bool TryReadName(ref this Utf8JsonReader json) => json.Read() && json.TokenType == JsonTokenType.PropertyName;

    /// <summary>Moves to the next value of a list. Returns false at the end of the list.</summary>
    public static bool TryReadItem(ref this Utf8JsonReader json) => json.Read() && json.TokenType != JsonTokenType.EndArray;

    /// <summary>Enters an object. Returns false for <c>null</c>.</summary>
    public static bool TryEnterObject(ref this Utf8JsonReader json) => TryEnter(ref json, JsonTokenType.StartObject, "an object");

    /// <summary>Enters a list. Returns false for <c>null</c>.</summary>
    public static bool TryEnterList(ref this Utf8JsonReader json) => TryEnter(ref json, JsonTokenType.StartArray, "a list");

    public static string ReadText(ref this Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.String => json.GetString()!,
        JsonTokenType.Null => "",
        _ => throw Unexpected(json, "a string"),
    };

    public static bool ReadFlag(ref this Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.True => true,
        JsonTokenType.False or JsonTokenType.Null => false,
        _ => throw Unexpected(json, "true or false"),
    };

    public static uint ReadUInt32(ref this Utf8JsonReader json)
    {
        if (json.TokenType == JsonTokenType.Null) return 0;
        return json.TokenType == JsonTokenType.Number && json.TryGetUInt32(out var number) ? number : throw Unexpected(json, "a number from 0 to 4294967295");
    }

    public static ushort ReadUInt16(ref this Utf8JsonReader json)
    {
        if (json.TokenType == JsonTokenType.Null) return 0;
        return json.TokenType == JsonTokenType.Number && json.TryGetUInt16(out var number) ? number : throw Unexpected(json, "a number from 0 to 65535");
    }

    public static long ReadInt64(ref this Utf8JsonReader json)
    {
        if (json.TokenType == JsonTokenType.Null) return 0;
        return json.TokenType == JsonTokenType.Number && json.TryGetInt64(out var number) ? number : throw Unexpected(json, "a whole number");
    }

    /// <summary>Reads a date in the form of RFC 3339 as Unix ms. Returns 0 when the date is missing, unreadable or before 1970.</summary>
    public static long ReadDate(ref this Utf8JsonReader json)
    {
        const int SecondsLength = 19;
        const int FractionMax = 8;
        var text = json.ReadText();
        var zone = text.Length > SecondsLength ? text.AsSpan(SecondsLength).IndexOfAny('Z', '+', '-') : -1;
        if (zone < 0) return 0;

        // .NET reads at most seven digits after the point, but the registry writes up to nine.
        var readable = string.Concat(text.AsSpan(0, SecondsLength + Math.Min(zone, FractionMax)), text.AsSpan(SecondsLength + zone));
        var isDate = DateTimeOffset.TryParseExact(
            readable, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", DateTimeFormatInfo.InvariantInfo, DateTimeStyles.AssumeUniversal, out var date);
        return isDate ? Math.Max(0, date.ToUnixTimeMilliseconds()) : 0;
    }

    /// <summary>Returns the error for a value of the wrong type. It names the position, and nothing of the file's text.</summary>
    public static PilotStateException Unexpected(in Utf8JsonReader json, string expected) =>
        new(PilotStateProblem.Damaged, $"The file is damaged: byte {json.TokenStartIndex} should begin {expected}.");

    private static bool TryEnter(ref Utf8JsonReader json, JsonTokenType start, string expected)
    {
        if (json.TokenType == JsonTokenType.Null) return false;
        return json.TokenType == start ? true : throw Unexpected(json, expected);
    }
}
