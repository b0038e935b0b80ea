using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Protocol.Json;

/// <summary>Reads and writes the rules of a managed network, such as <c>{"links":3,"cycle":"24h","prune":1,"prune_by":"score"}</c>.</summary>
/// <remarks>Source: reference/data.md. Unknown keys are ignored.</remarks>
internal static class RulesJson
{
    /// <summary>The keys of the rules.</summary>
    public static KnownKeys Keys { get; } = new(["links", "cycle", "prune", "fill", "prune_by", "fill_how", "grace"], "the rules");

    /// <summary>Reads and checks the rules.</summary>
    /// <param name="utf8">The rules as UTF-8 JSON, at most 16 KiB.</param>
    /// <param name="rules">The rules.</param>
    /// <returns>False when the rules are invalid.</returns>
    public static bool TryParse(ReadOnlyMemory<byte> utf8, [NotNullWhen(true)] out RuleSet? rules)
    {
        rules = null;
        return utf8.Length <= Limits.Production.RulesBytesMax && JsonObject.TryParse(utf8, out var json) && Read(json, out rules) is null;
    }

    /// <summary>Reads and checks the rules. Returns the first wrong field; null when the rules are valid.</summary>
    public static FieldProblem? Read(JsonObject json, out RuleSet? rules)
    {
        const string share = "must be a whole number from 0 to the value of links";
        rules = null;
        if (!json["links"].TryGetNumber(uint.MaxValue, out var links) || links == 0) return new("links", "must be a whole number, 1 or more");
        if (!TryReadDuration(json["cycle"], out var cycle) || cycle.Nanoseconds < Limits.Production.RulesCycleNsMin)
            return new("cycle", "must be a duration of a minute or more in the units h, m and s, such as \"24h\"");
        if (!TryReadShare(json["prune"], links, out var prune)) return new("prune", share);
        if (!TryReadShare(json["fill"], links, out var fill)) return new("fill", share);
        if (!TryReadPruneBy(json["prune_by"], out var pruneBy)) return new("prune_by", "must be \"score\", \"age\" or \"activity\"");
        if (!TryReadFillHow(json["fill_how"], out var fillHow)) return new("fill_how", "must be \"random\"");

        RuleDuration? grace = null;
        if (!json["grace"].IsAbsent)
        {
            if (!TryReadDuration(json["grace"], out var given) || given.Nanoseconds < 0)
                return new("grace", "must be a duration in the units h, m and s, such as \"1h30m\"");
            grace = given;
        }

        rules = new((uint)links, cycle, prune, fill, pruneBy, fillHow, grace);
        return null;
    }

    /// <summary>Writes the rules as a JSON object.</summary>
    public static void Write(Utf8JsonWriter json, RuleSet rules)
    {
        json.WriteStartObject();
        json.WriteNumber("links", rules.Links);
        json.WriteString("cycle", rules.Cycle.Text);
        json.WriteNumber("prune", rules.Prune);
        json.WriteNumber("fill", rules.Fill);
        if (rules.PruneBy != PruneBy.Unset) json.WriteString("prune_by", ToText(rules.PruneBy));
        if (rules.FillHow != FillHow.Unset) json.WriteString("fill_how", "random");
        if (rules.Grace is { } grace) json.WriteString("grace", grace.Text);
        json.WriteEndObject();
    }

    private static bool TryReadDuration(JsonValue value, out RuleDuration duration)
    {
        duration = default;
        if (value.Token != JsonTokenType.String) return false;
        var text = value.ToText();
        if (!GoDuration.TryParse(text, out var nanoseconds)) return false;
        duration = new(text, nanoseconds);
        return true;
    }

    private static bool TryReadShare(JsonValue value, ulong links, out uint share)
    {
        ulong number = 0;
        var isValid = value.IsAbsent || value.TryGetNumber(links, out number);
        share = (uint)number;
        return isValid;
    }

    private static bool TryReadPruneBy(JsonValue value, out PruneBy pruneBy)
    {
        pruneBy = PruneBy.Unset;
        if (value.IsAbsent) return true;
        if (value.Token != JsonTokenType.String) return false;
        pruneBy = value.ToText() switch
        {
            "score" => PruneBy.Score,
            "age" => PruneBy.Age,
            "activity" => PruneBy.Activity,
            _ => PruneBy.Unset,
        };
        return pruneBy != PruneBy.Unset;
    }

    private static bool TryReadFillHow(JsonValue value, out FillHow fillHow)
    {
        fillHow = FillHow.Unset;
        if (value.IsAbsent) return true;
        if (value.Token != JsonTokenType.String || value.ToText() != "random") return false;
        fillHow = FillHow.Random;
        return true;
    }

    private static string ToText(PruneBy pruneBy) => pruneBy switch
    {
        PruneBy.Score => "score",
        PruneBy.Age => "age",
        _ => "activity",
    };
}

/// <summary>Converts the rules of a managed network to and from the JSON format that requests use.</summary>
internal sealed class RuleSetConverter : JsonConverter<RuleSet>
{
    public override void Write(Utf8JsonWriter writer, RuleSet value, JsonSerializerOptions options) => RulesJson.Write(writer, value);

    public override RuleSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        RulesJson.TryParse(Encoding.UTF8.GetBytes(JsonElement.ParseValue(ref reader).GetRawText()), out var rules) ? rules : throw new JsonException();
}

/// <summary>Checks expression policies. The state keeps the document byte for byte.</summary>
/// <remarks>Source: reference/data.md.</remarks>
internal static class ExprPolicyJson
{
    // Answers contain the document one level down.
    private const int LevelsMax = JsonObject.LevelsMax - 1;

    /// <summary>Reads a document. Returns false when it is not a JSON object, or when it is longer or has more levels than the specification permits.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> utf8, [NotNullWhen(true)] out JsonObject? document)
    {
        document = null;
        return utf8.Length <= Limits.Production.ExprPolicyBytesMax && JsonObject.TryParse(utf8, out document, LevelsMax);
    }

    /// <summary>Returns true when the document can be read and its <c>version</c> is 1.</summary>
    /// <param name="utf8">The document as UTF-8 JSON.</param>
    /// <param name="needsRules">True when <c>rules</c> must be a list that is not empty.</param>
    public static bool IsValid(ReadOnlyMemory<byte> utf8, bool needsRules) =>
        TryRead(utf8, out var document)
        && document["version"].TryGetNumber(1, out var version)
        && version == 1
        && (!needsRules || IsFilledList(document["rules"]));

    private static bool IsFilledList(JsonValue value) => value.Token == JsonTokenType.StartArray && new JsonArray(value).TryRead(out _);
}
