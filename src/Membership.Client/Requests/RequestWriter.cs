using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Protocol.Frames;
using Membership.Protocol.Requests;
using Membership.Protocol.Json;

namespace Membership.Client;

/// <summary>A command before it is signed.</summary>
/// <param name="Type">The name of the command.</param>
/// <param name="Write">Writes the fields of the command. Called each time the command is written into a request.</param>
internal sealed record WireCommand(string Type, Action<RequestWriter> Write)
{
    /// <summary>True when the fields have a join key, which needs the same protection as a token.</summary>
    public bool ShowsKey { get; init; }

    /// <summary>True when the answer has the text of a new join key. Anyone who can guess the request id could get the text by a repetition.</summary>
    public bool CreatesKey { get; init; }

    /// <summary>True for a query that a node may ask without a signature, on a connection that remembers the node.</summary>
    public bool IsPlainQuery { get; init; }

    /// <summary>Returns the command with further fields.</summary>
    public WireCommand With(Action<RequestWriter> more) => this with { Write = Write + more };
}

/// <summary>Writes the fields of a request. Omits fields whose value is null.</summary>
internal sealed partial class RequestWriter : IDisposable
{
    // A thread writes only one request at a time, so it can reuse its writer.
    [ThreadStatic]
    private static RequestWriter? _spare;

    private readonly FrameBuffer _frame = new();
    private readonly Utf8JsonWriter _json;

    private RequestWriter() => _json = new(_frame, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <summary>Writes a whole request: the fields of the command, and then the fields of the client's identity.</summary>
    /// <param name="command">The command.</param>
    /// <param name="more">Writes the fields of the identity.</param>
    /// <param name="make">Creates the result from the JSON. The memory is valid only during this call.</param>
    public static T Write<T>(WireCommand command, Action<RequestWriter> more, Func<ReadOnlyMemory<byte>, T> make)
    {
        // The cached writer is removed from the field while it is in use. After an exception, the writer can contain half a request, so it is not put back.
        var writer = _spare ?? new();
        _spare = null;
        writer._json.WriteStartObject();
        writer._json.WriteString(FieldNames.Type, command.Type);
        command.Write(writer);
        more(writer);
        writer._json.WriteEndObject();
        writer._json.Flush();
        var made = make(writer._frame.Content);
        writer._frame.Clear();
        writer._json.Reset();
        _spare = writer;
        return made;
    }

    public void Dispose()
    {
        _json.Dispose();
        _frame.Dispose();
    }

    public RequestWriter Write(string name, NodeId node) =>
        _isInStep && TransactionStep.StepOf(node) is { } step ? WriteLink(name, step) : Write(name, (ulong)node.Value);

    public RequestWriter Write(string name, NodeId? node) => node is { } some ? Write(name, some) : this;

    public RequestWriter Write(string name, NetworkId network) => Write(name, (ulong)network.Value);

    public RequestWriter Write(string name, NetworkId? network) => network is { } some ? Write(name, some) : this;

    public RequestWriter Write(string name, ulong? number)
    {
        if (number is { } some) _json.WriteNumber(name, some);
        return this;
    }

    public RequestWriter Write(string name, string? text)
    {
        if (text is not null) _json.WriteString(name, text);
        return this;
    }

    public RequestWriter Write(string name, bool flag)
    {
        _json.WriteBoolean(name, flag);
        return this;
    }

    public RequestWriter Write(string name, bool? flag) => flag is { } some ? Write(name, some) : this;

    public RequestWriter Write(Expiry expiry) => Write(expiry.IsDate ? FieldNames.ExpiresAt : FieldNames.ExpiresIn, (ulong)expiry.Seconds);

    public RequestWriter Write(string name, RuleSet? rules)
    {
        if (rules is null) return this;
        _json.WritePropertyName(name);
        RulesJson.Write(_json, rules);
        return this;
    }

    public RequestWriter Write(string name, IEnumerable<string>? texts) => WriteList(name, texts, _json.WriteStringValue);

    public RequestWriter Write(string name, IEnumerable<uint>? numbers) => WriteList(name, numbers, _json.WriteNumberValue);

    public RequestWriter Write(string name, IEnumerable<PreAssignment> assignments) => WriteList(name, assignments, assignment =>
    {
        _json.WriteStartObject();
        _json.WriteString(FieldNames.ExternalId, assignment.ExternalId);
        _json.WriteString("role", assignment.Role.ToText());
        _json.WriteEndObject();
    });

    public RequestWriter Write(string name, PageCursor? cursor)
    {
        if (cursor is not { Json: { } json }) return this;
        _json.WritePropertyName(name);
        _json.WriteRawValue(json);
        return this;
    }

    /// <summary>Writes a JSON document unchanged. An invalid document is sent as a string, so that the registry refuses it with the right code.</summary>
    public RequestWriter WriteDocument(string name, string? document)
    {
        if (document is null) return this;
        _json.WritePropertyName(name);
        if (IsJson(document)) _json.WriteRawValue(document);
        else _json.WriteStringValue(document);
        return this;
    }

    public RequestWriter WriteNull(string name)
    {
        _json.WriteNull(name);
        return this;
    }

    private RequestWriter WriteList<T>(string name, IEnumerable<T>? items, Action<T> write)
    {
        if (items is null) return this;
        _json.WriteStartArray(name);
        foreach (var item in items) write(item);
        _json.WriteEndArray();
        return this;
    }

    private static bool IsJson(string document)
    {
        try
        {
            using var parsed = JsonDocument.Parse(document);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
