using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Protocol.Forms;
using Membership.Protocol.Frames;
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

    /// <summary>Writes a whole request: the fields of the command, and then the fields of the client's identity.</summary>
    /// <param name="request">The request.</param>
    /// <param name="more">Writes the fields of the identity.</param>
    /// <param name="make">Creates the result from the JSON. The memory is valid only during this call.</param>
    public static T Write<T>(in Outgoing request, Action<RequestWriter> more, Func<ReadOnlyMemory<byte>, T> make)
    {
        // The cached writer is removed from the field while it is in use. After an exception, the writer can contain half a request, so it is not put back.
        var writer = _spare ?? new();
        _spare = null;
        writer._json.WriteStartObject();
        writer.Write(FieldNames.Type, request.Call.Definition.Name);
        request.Call.Send(Message.Sending(writer._json, request.Options, request.AuditReason));
        writer.Write(FieldNames.RememberedSigner, request.RememberedSigner?.Value).Write(FieldNames.RememberSigner, request.RememberOn);
        if (request.WantsEndPoints) writer._json.WriteBoolean(FieldNames.EndPoints, true);
        more(writer.Write(FieldNames.Cluster, request.Cluster));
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

    /// <summary>Writes a field unless its value is null.</summary>
    public RequestWriter Write(string name, ulong? number)
    {
        if (number is { } some) _json.WriteNumber(name, some);
        return this;
    }

    /// <inheritdoc cref="Write(string, ulong?)"/>
    public RequestWriter Write(string name, string? text)
    {
        if (text is not null) _json.WriteString(name, text);
        return this;
    }
}
