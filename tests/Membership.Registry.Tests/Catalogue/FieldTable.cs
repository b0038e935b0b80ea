using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.TestSupport.Catalogue;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>Lists the fields of a request or an answer, from the forms in the table of commands.</summary>
internal sealed class FieldTable(bool isRequest)
{
    // The page of common checks names these fields.
    private static readonly string[] CommonFields = ["audit_reason", "on_behalf_of", "consistency", "max_lag_ms", "min_revision", "at_revision"];

    // The table of commands has one description for each name. These names have a narrower meaning on most pages.
    private static readonly Dictionary<string, string> UsualMeanings = new()
    {
        ["network_id"] = "The network.",
        ["node_id"] = "The node.",
        ["target_node_id"] = "The member.",
        ["name"] = "The network name.",
        ["key_id"] = "The join key's id.",
        ["join_rule"] = "`open`, `token`, `invite` or `approval`.",
        ["role"] = "`owner`, `admin` or `member`.",
        ["rules"] = "The [rules](../data.md) of a managed network.",
        ["expires_at"] = "The expiry, in Unix seconds.",
        ["after"] = "The `next` of the previous page.",
        ["next"] = "Present when another page follows. Send it as `after`.",
        ["revision"] = "The revision of the change.",
        ["request_id"] = "The id of the request that made the change.",
        ["on_behalf_of"] = "The person that the caller acted for. Visible only to registry admins.",
    };

    private static readonly Dictionary<string, string> UsualInRequests = new()
    {
        ["requester_id"] = "The caller's own id, needed only with a legacy signature.",
        ["token"] = "The join token, up to 256 bytes. Sending it with the `open` rule gets `invalid_argument`, except from stock clients. The `invite` and "
            + "`approval` rules ignore it.",
        ["key"] = "The full join key string. A malformed one gets `invalid_argument`.",
        ["tags"] = $"Up to 10 tags, counting duplicates. Each is {SharedRejections.TagRule}.",
        ["expires_in_s"] = "The expiry in seconds from the time of the write, up to 3 653 days, or 0 for no expiry.",
        ["expires_at"] = "The expiry in Unix seconds, or 0 for no expiry. An alternative to `expires_in_s`.",
        ["limit"] = "The maximum number of items per page. If omitted, the whole list is returned.",
    };

    private readonly SchemaCatalog _shapes = new();

    /// <summary>Returns a row for each field: its path, its type, whether it is required, and its meaning.</summary>
    public static List<string[]> OfRequest(CommandEntry entry, CommandDefinition definition)
    {
        var meanings = new Dictionary<string, string>(entry.Fields);
        if (entry.Rejections.Contains(SharedRejections.ActsForOther))
            meanings["node_id"] = "The caller's own id, needed only with a legacy signature. 0 is treated as omitted.";
        return new FieldTable(isRequest: true).RowsOf(entry, message => definition.Receive(message), meanings);
    }

    /// <inheritdoc cref="OfRequest"/>
    public static List<string[]> OfAnswer(CommandEntry entry, CommandDefinition definition) =>
        new FieldTable(isRequest: false).RowsOf(entry, message => definition.ReceiveAnswer(message), entry.Answer);

    private static string NumberType(JsonNode schema)
    {
        if (schema["minimum"] is not { } minimum) return "integer";
        return schema["maximum"]?.ToJsonString() switch
        {
            null => "uint64",
            "9223372036854775807" => "int64",
            "4294967295" => $"uint32{(minimum.ToJsonString() == "0" ? "" : ", not 0")}",
            "65535" => "uint16",
            var maximum => $"integer, {minimum} to {maximum}",
        };
    }

    private static string TypeOf(JsonNode schema)
    {
        if (Schemas.NameOf(schema) is not null) return "object";
        if (schema["oneOf"] is JsonArray kinds) return string.Join(" or ", kinds.Select(kind => TypeOf(kind!)));
        return (string?)schema["type"] switch
        {
            null => "any",
            "integer" => NumberType(schema),
            "array" => $"list of {TypeOf(schema["items"]!)}",
            var type => type,
        };
    }

    private List<string[]> RowsOf(CommandEntry entry, Action<Message> describe, Dictionary<string, string> meanings)
    {
        var schema = new MessageSchema(isRequest, _shapes);
        describe(Message.Describing(schema));
        var fields = Flatten(schema.ToJson(), path: "").Where(field => !isRequest || !CommonFields.Contains(field.Path)).ToList();
        var unknown = meanings.Keys.Except(fields.Select(field => field.Path)).ToList();
        Assert.True(unknown.Count == 0, $"The entry of {entry.Name} describes fields that the command lacks: {string.Join(", ", unknown)}");
        return [.. fields.Select(field => new[] { $"`{field.Path}`", TypeOf(field.Schema), PresenceOf(field), MeaningOf(field, meanings) })];
    }

    private string PresenceOf(Described field)
    {
        if (isRequest) return field.IsRequired ? "yes" : "no";
        return field.IsRequired ? "always" : "optional";
    }

    private string MeaningOf(Described field, Dictionary<string, string> meanings)
    {
        if (meanings.TryGetValue(field.Path, out var meaning)) return meaning;
        if (isRequest && UsualInRequests.TryGetValue(field.Name, out meaning)) return meaning;
        return UsualMeanings.GetValueOrDefault(field.Name) ?? (string?)field.Schema["description"] ?? $"The {field.Name}.";
    }

    private IEnumerable<Described> Flatten(JsonNode schema, string path)
    {
        if (Schemas.NameOf(schema) is { } name) schema = _shapes.Named[name] ?? schema;
        foreach (var (key, field) in schema["properties"]?.AsObject() ?? [])
        {
            var isRequired = schema["required"]?.AsArray().Any(required => (string?)required == key) is true;
            yield return new(key, path + key, field!, isRequired);
            var parts = field!["items"] is { } item ? Flatten(item, $"{path}{key}[].") : Flatten(field, $"{path}{key}.");
            foreach (var part in parts) yield return part;
        }
    }

    private sealed record Described(string Name, string Path, JsonNode Schema, bool IsRequired);
}
