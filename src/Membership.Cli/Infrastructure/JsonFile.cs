using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Membership.Cli.Errors;
using Membership.Protocol.Json;

namespace Membership.Cli.Infrastructure;

/// <summary>A JSON file that a person has written. Comments and trailing commas are allowed, and every error names the file and the line.</summary>
internal sealed class JsonFile
{
    private readonly string _name;

    // Strict JSON. Spaces replace comments and trailing commas, so that every value keeps its line.
    private readonly byte[] _json;

    /// <summary>Reads a file; <c>-</c> is the standard input.</summary>
    /// <exception cref="ToolException">The file cannot be read, or is not JSON.</exception>
    public JsonFile(string name, int mebibytesMax = InputFile.MebibytesMax)
    {
        _name = name;
        _json = Encoding.UTF8.GetBytes(InputFile.ReadText(name, mebibytesMax));
        try
        {
            Root = MakeStrict();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            var reason = e.Message.Split(" LineNumber:")[0].TrimEnd('.');
            throw ToolException.WrongArgument($"{name}, line {(e as JsonException)?.LineNumber + 1 ?? 1}: this is not JSON ({reason}), correct it");
        }
    }

    /// <summary>The whole document.</summary>
    public JsonValue Root { get; }

    /// <summary>Returns the document, or its field with this name if the file is the JSON output of this tool.</summary>
    public JsonValue ContentOf(string field) =>
        JsonObject.TryParse(Root.Raw, out var output) && output.RangeOf("network_id") is not null && output.RangeOf(field) is not null && output["version"].IsAbsent
            ? output[field]
            : Root;

    /// <summary>Returns the fields of a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="keys">The known keys; null when any key is allowed.</param>
    /// <param name="example">An example of the object, for the error.</param>
    /// <exception cref="ToolException">The value is not an object, or has an unknown key.</exception>
    public JsonObject ObjectOf(JsonValue value, KnownKeys? keys, string example)
    {
        if (!JsonObject.TryParse(value.Raw, out var fields)) throw Wrong(value, $"this must be an object such as {example}");
        return keys?.Check(fields) is { } problem ? throw Wrong(fields, problem) : fields;
    }

    /// <summary>Returns the error for a field of an object.</summary>
    public ToolException Wrong(JsonObject fields, FieldProblem problem) =>
        WrongAt(OffsetOf(fields, problem.Field), $"{problem}");

    /// <summary>Returns the error for a value.</summary>
    public ToolException Wrong(JsonValue value, string problem) => WrongAt(OffsetOf(value.Raw), problem);

    /// <summary>Returns the name of the file and the line of a value.</summary>
    public string PlaceOf(JsonValue value) => PlaceOf(OffsetOf(value.Raw));

    /// <summary>Returns the name of the file and the line of a field. For a missing field, the line is that of the object.</summary>
    public string PlaceOf(JsonObject fields, string field) => PlaceOf(OffsetOf(fields, field));

    private static int OffsetOf(JsonObject fields, string field) => OffsetOf(fields.Raw) + (fields.RangeOf(field)?.Start.Value ?? 0);

    private static int OffsetOf(ReadOnlyMemory<byte> part) => MemoryMarshal.TryGetArray(part, out var segment) ? segment.Offset : 0;

    private string PlaceOf(int offset) => $"{_name}, line {_json.AsSpan(0, offset).Count((byte)'\n') + 1}";

    private ToolException WrongAt(int offset, string problem) => ToolException.WrongArgument($"{PlaceOf(offset)}: {problem}, correct it");

    private JsonValue MakeStrict()
    {
        var reader = new Utf8JsonReader([.. _json], new() { CommentHandling = JsonCommentHandling.Allow, AllowTrailingCommas = true });
        var keys = new Stack<HashSet<string>>();
        (JsonTokenType Token, int Start)? first = null;
        var end = 0;
        while (reader.Read())
        {
            var start = (int)reader.TokenStartIndex;
            switch (reader.TokenType)
            {
                case JsonTokenType.Comment:
                    foreach (ref var c in _json.AsSpan(start..(int)reader.BytesConsumed)) c = c == '\n' ? c : (byte)' ';
                    continue;
                case JsonTokenType.StartObject:
                    keys.Push(new(StringComparer.Ordinal));
                    break;
                case JsonTokenType.PropertyName when !keys.Peek().Add(reader.GetString()!):
                    throw WrongAt(start, $"{reader.GetString()} is given twice");
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    if (reader.TokenType == JsonTokenType.EndObject) keys.Pop();
                    _json.AsSpan(end..start).Replace((byte)',', (byte)' ');
                    break;
            }

            first ??= (reader.TokenType, start);
            end = (int)reader.BytesConsumed;
        }

        return first is var (token, from) ? new(token, _json.AsMemory(from..end)) : throw WrongAt(0, "the file has no JSON value");
    }
}
