using System.Globalization;
using System.Text.Json;

namespace Membership.Client;

/// <summary>Reads JSON whose shape and naming policy are the host's choice.</summary>
internal static class HostJson
{
    /// <summary>Parses a body. One that is not JSON becomes a JSON string.</summary>
    public static JsonElement Parse(string body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(body, MachineJson.Default.String);
        }
    }

    /// <summary>Returns a property, ignoring the case of its name; null if it is missing.</summary>
    public static JsonElement? Find(JsonElement? json, string name)
    {
        if (json is not { ValueKind: JsonValueKind.Object } found) return null;
        if (found.TryGetProperty(name, out var exact)) return exact;
        foreach (var property in found.EnumerateObject())
        {
            if (name.Equals(property.Name, StringComparison.OrdinalIgnoreCase)) return property.Value;
        }

        return null;
    }

    public static string? FindText(JsonElement? json, string name) => Find(json, name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    public static bool IsSet(JsonElement? json, string name) => Find(json, name)?.ValueKind is JsonValueKind.True;

    /// <summary>Returns a whole number, which may be quoted. A bare number counts as the property <c>node</c>.</summary>
    public static uint? FindId(JsonElement? json, string name)
    {
        var id = name is "node" && json?.ValueKind is JsonValueKind.Number ? json : Find(json, name);
        return uint.TryParse(id?.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Returns the rejection in problem details or in a stream's last event; null without a code.</summary>
    public static Rejection? FindRejection(JsonElement json) => FindText(json, "code") is { } name
        ? new(CodeText.TryParse(name, out var code) ? code : null, name, FindText(json, "field")) { Detail = FindText(json, "detail") }
        : null;
}
