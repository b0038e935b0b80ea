using System.Text.Json;
using Membership.Protocol.Json;

namespace Membership.Protocol.Requests;

/// <summary>
/// Reads and checks the two documents that a request can contain: the rules and the expression policy of a network. Each is a JSON object, or a string that
/// contains one. An empty string counts as a missing field.
/// </summary>
internal static class PolicyDocuments
{
    /// <summary>Reads the rules.</summary>
    public static (RuleSet? Rules, Code Verdict) ReadRules(RequestFields f)
    {
        if (ReadDocument(f, FieldNames.Rules) is not { } document) return (null, Code.Ok);
        if (document.Length <= Limits.Production.RulesBytesMax && JsonObject.TryParse(document, out var json))
            f.CheckKeys(RulesJson.Keys, json, $"{FieldNames.Rules}.");
        return RulesJson.TryParse(document, out var rules) ? (rules, Code.Ok) : (null, Code.RulesInvalid);
    }

    /// <summary>Reads an expression policy, and copies its bytes. Stock clients may send the text <c>null</c> to remove the present policy.</summary>
    public static (ReadOnlyMemory<byte> Document, Code Verdict) ReadExprPolicy(RequestFields f, bool needsRules)
    {
        if (ReadDocument(f, FieldNames.ExprPolicy) is not { } document || document.Span.SequenceEqual("null"u8)) return (default, Code.Ok);
        return ExprPolicyJson.IsValid(document, needsRules) ? (document.ToArray(), Code.Ok) : (default, Code.ExprPolicyInvalid);
    }

    // The text of a string may come from a file, so white space at its ends is not part of the document.
    private static ReadOnlyMemory<byte>? ReadDocument(RequestFields f, string name)
    {
        var value = f.Document(name);
        if (value.IsAbsent || value is { Token: JsonTokenType.String, Raw.Length: 2 }) return null;
        if (value.Token == JsonTokenType.StartObject) return value.Raw;
        if (value.Token == JsonTokenType.String) return value.ToUtf8().Trim(" \t\r\n"u8).ToArray();
        f.Refuse(name);
        return null;
    }
}
