using System.Text;
using System.Text.Json;
using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Client;

/// <summary>A request that a scripted replica has received.</summary>
internal sealed class ScriptedRequest
{
    public ScriptedRequest(int connection, string text)
    {
        (Connection, Text) = (connection, text);
        Fields = JsonElement.Parse(text);
        if (Word("type") == "signed") Fields = JsonElement.Parse(Fields.GetProperty("payload").GetBytesFromBase64());
    }

    /// <summary>The number of the connection, starting with 1.</summary>
    public int Connection { get; }

    /// <summary>The content of the frame.</summary>
    public string Text { get; }

    /// <summary>The fields of the request. For a signed request, the signed fields.</summary>
    public JsonElement Fields { get; }

    public string Type => Word("type")!;

    public string? Id => Word("request_id");

    public ulong Sequence => RequestId.TryParse(Id, out var id) ? id.Sequence : 0;

    /// <summary>Parses the request with the protocol's parser.</summary>
    public Request Read()
    {
        Assert.True(new RequestParser().TryParse(Encoding.UTF8.GetBytes(Text), out var request, out var fault), $"{Text}: {fault}");
        return request;
    }

    public string? Word(string name) => Fields.TryGetProperty(name, out var value) ? value.GetString() : null;

    /// <summary>Returns a successful answer with these fields.</summary>
    public string Ok(string fields = "") => $$"""{"type":"{{Type}}_ok","revision":7{{(fields.Length > 0 ? "," : "")}}{{fields}}}""";

    public static string Error(Code code, string more = "") =>
        $$"""{"type":"error","error":"{{code.ToText()}}","code":"{{code.ToName()}}"{{more}}}""";
}
