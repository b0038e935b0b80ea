using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Membership.Cli.Output;

/// <summary>Writes results as JSON.</summary>
internal static class JsonFormat
{
    // Keeps characters such as the plus signs in public keys readable. SafeText escapes the characters that could control a terminal.
    private static readonly JavaScriptEncoder Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    private static readonly JsonWriterOptions DocumentOptions = new() { Indented = true, NewLine = "\n", Encoder = Encoder };

    /// <summary>Returns an indented document.</summary>
    public static string Document(Fields fields) => Write(fields, DocumentOptions) + "\n";

    /// <summary>Returns an indented document that contains a list. The document is returned in parts.</summary>
    public static async IAsyncEnumerable<string> DocumentAsync(Listing listing)
    {
        var bytes = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(bytes, DocumentOptions);
        json.WriteStartObject();
        WriteNames(json, listing.Header);
        json.WriteStartArray(listing.Name);
        await foreach (var rows in listing.PartsAsync())
        {
            foreach (var row in rows) Write(json, row);
            yield return Take();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        yield return Take() + "\n";

        string Take()
        {
            json.Flush();
            var text = Encoding.UTF8.GetString(bytes.WrittenSpan);
            bytes.ResetWrittenCount();
            return SafeText.OfJson(text);
        }
    }

    /// <summary>Returns a document on one line, without a line end.</summary>
    public static string Line(Fields fields) => Write(fields, new() { Encoder = Encoder });

    private static string Write(Fields fields, JsonWriterOptions options)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, options)) Write(json, fields);
        return SafeText.OfJson(Encoding.UTF8.GetString(bytes.WrittenSpan));
    }

    private static void Write(Utf8JsonWriter json, object? value)
    {
        switch (value)
        {
            case null:
                json.WriteNullValue();
                break;
            case string text:
                json.WriteStringValue(text);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case RawJson raw:
                json.WriteRawValue(raw.Text);
                break;
            case Timestamp time:
                json.WriteNumberValue(time.Number);
                break;
            case PeerRules rules:
                Write(json, rules.Pairs);
                break;
            case NodeId or NetworkId or int or uint or long or ulong or ushort:
                json.WriteRawValue(string.Create(CultureInfo.InvariantCulture, $"{value}"));
                break;
            case IEnumerable<KeyValuePair<string, object?>> names:
                WriteObject(json, names);
                break;
            case IEnumerable list:
                json.WriteStartArray();
                foreach (var item in list) Write(json, item);
                json.WriteEndArray();
                break;
            default:
                json.WriteStringValue(value.ToString());
                break;
        }
    }

    private static void WriteObject(Utf8JsonWriter json, IEnumerable<KeyValuePair<string, object?>> names)
    {
        json.WriteStartObject();
        WriteNames(json, names);
        json.WriteEndObject();
    }

    private static void WriteNames(Utf8JsonWriter json, IEnumerable<KeyValuePair<string, object?>> names)
    {
        foreach (var (name, value) in names)
        {
            json.WritePropertyName(name);
            Write(json, value);
        }
    }
}
