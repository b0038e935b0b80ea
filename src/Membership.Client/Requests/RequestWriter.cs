using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Frames;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Writes a request as JSON. The form of its command writes the command's own fields.</summary>
internal sealed class RequestWriter : IDisposable
{
    // A thread writes only one request at a time, so it can reuse its writer.
    [ThreadStatic]
    private static RequestWriter? _spare;

    private readonly FrameBuffer _frame = new();
    private readonly Utf8JsonWriter _json;

    private RequestWriter() => _json = new(_frame, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true });

    /// <summary>True when the command's own fields have a token or a join key.</summary>
    public bool ShowsToken { get; private set; }

    /// <summary>Writes a request up to the fields of the client's identity.</summary>
    public static RequestWriter Begin(in Outgoing request)
    {
        // The cached writer is removed from the field while it is in use.
        var writer = _spare ?? new();
        _spare = null;
        writer._json.WriteStartObject();
        writer.Write(Field.Type, request.Call.Definition.Name);
        var message = Message.Sending(writer._json, request.Options, request.Notes);
        request.Call.Send(message);
        writer.ShowsToken = message.ShowsToken;
        writer.Write(Field.RememberedSigner, request.RememberedSigner?.Value).Write(Field.RememberSigner, request.RememberOn);
        if (request.WantsEndPoints) writer._json.WriteBoolean(FieldNames.EndPoints, true);
        return writer.Write(Field.Cluster, request.Cluster);
    }

    /// <summary>Ends the request, and returns its JSON. The memory is valid until the writer is disposed.</summary>
    public ReadOnlySpan<byte> End()
    {
        _json.WriteEndObject();
        _json.Flush();
        return _frame.Content.Span;
    }

    /// <summary>Keeps the writer for the thread's next request.</summary>
    public void Dispose()
    {
        _frame.Clear();
        _json.Reset();
        _spare = this;
    }

    /// <summary>Writes a field unless its value is null.</summary>
    public RequestWriter Write(NamedField field, ulong? number)
    {
        if (number is { } some) _json.WriteNumber(field.Key, some);
        return this;
    }

    /// <inheritdoc cref="Write(NamedField, ulong?)"/>
    public RequestWriter Write(NamedField field, string? text)
    {
        if (text is not null) _json.WriteString(field.Key, text);
        return this;
    }

    /// <inheritdoc cref="Write(NamedField, ulong?)"/>
    public RequestWriter WriteId(RequestId? id) => id is { } some ? WriteHex(Field.RequestId, some.Client, some.Sequence) : this;

    /// <inheritdoc cref="Write(NamedField, ulong?)"/>
    public RequestWriter WriteSettled(ulong? sequence) => sequence is { } some ? WriteHex(Field.Settled, some) : this;

    private RequestWriter WriteHex(NamedField field, params ReadOnlySpan<ulong> numbers)
    {
        HexNumbers.Write(_json, field.Key, numbers);
        return this;
    }
}
