using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;

namespace Membership.Cluster.Tests.ClientProtocol;

/// <summary>
/// Makes the answers of repeated runs comparable. Ids and revisions count from the beginning of a run, and values that differ in each run are
/// replaced.
/// </summary>
/// <param name="lastNode">The last node id before the run.</param>
/// <param name="lastNetwork">The last network id before the run.</param>
/// <param name="lastRevision">The revision before the run.</param>
internal sealed class ComparableAnswer(uint lastNode, int lastNetwork, ulong lastRevision)
{
    private static readonly HashSet<string> Nodes =
        ["node_id", "target_node_id", "inviter_id", "old_owner", "new_owner", "creator_node_id", "join_token_set_by", "admin_token_set_by"];

    private static readonly HashSet<string> Networks = ["network_id", "id", "networks"];

    private static readonly HashSet<string> Revisions = ["revision", "next_revision"];

    // Times, keys, hashes, and fields that describe a replica or its log.
    private static readonly HashSet<string> Varying =
    [
        "created", "joined_at", "registered_at", "timestamp", "time", "public_key", "address", "actor", "request_id", "number", "hash", "previous_hash",
        "replica", "leader", "term", "commit", "applied", "digest", "lag", "lag_ms", "cluster_time", "clock", "index", "size", "sha256", "data",
        "certificate", "expires_at",
    ];

    public string Of(JsonElement answer) => Of("", JsonNode.Parse(answer.GetRawText()))!.ToJsonString();

    // In an event, the field networks is a count. Elsewhere it is a list of ids.
    private static string KindOf(KeyValuePair<string, JsonNode?> field) => field is { Key: "networks", Value: JsonValue } ? "count" : field.Key;

    private JsonNode? Of(string name, JsonNode? value) => value switch
    {
        _ when Varying.Contains(name) => "*",
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(NameOf(field.Key), Of(KindOf(field), field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(item => Of(name, item))]),
        JsonValue number when number.GetValueKind() == JsonValueKind.Number => Of(name, number.GetValue<long>()),
        JsonValue text when name.EndsWith("_set_by", StringComparison.Ordinal) && Setter.FromText($"{text}") is { Kind: SetterKind.Node } setter =>
            $"node:{setter.Node.Value - lastNode}",
        _ => value?.DeepClone(),
    };

    private long Of(string name, long number)
    {
        if (Revisions.Contains(name)) return number - (long)lastRevision;
        if (number == 0) return 0;
        return Nodes.Contains(name) ? number - lastNode : Networks.Contains(name) ? number - lastNetwork : number;
    }

    // Tags are listed by node id.
    private string NameOf(string name) => uint.TryParse(name, out var node) ? $"{node - lastNode}" : name;
}

/// <summary>Compares an answer with the specification: it must have exactly the given fields. The text <c>*</c> matches any number or text.</summary>
internal static class Expected
{
    /// <summary>Asserts that the answer is a success of this command with a revision and exactly these fields.</summary>
    public static void Success(string type, string fields, JsonElement answer)
    {
        var expected = JsonElement.Parse($$"""{"type":"{{type}}_ok","revision":"*"{{(fields.Length > 0 ? "," : "")}}{{fields}}}""");
        Assert.True(Matches(expected, answer), $"expected {expected}\nanswered {answer}");
    }

    private static bool Matches(JsonElement expected, JsonElement actual) => expected.ValueKind switch
    {
        JsonValueKind.String when expected.GetString() == "*" => actual.ValueKind is JsonValueKind.Number or JsonValueKind.String,
        JsonValueKind.Object => actual.ValueKind == JsonValueKind.Object
            && expected.EnumerateObject().Select(p => p.Name).Order().SequenceEqual(actual.EnumerateObject().Select(p => p.Name).Order())
            && expected.EnumerateObject().All(p => Matches(p.Value, actual.GetProperty(p.Name))),
        JsonValueKind.Array => actual.ValueKind == JsonValueKind.Array
            && expected.GetArrayLength() == actual.GetArrayLength()
            && expected.EnumerateArray().Zip(actual.EnumerateArray()).All(pair => Matches(pair.First, pair.Second)),
        _ => JsonElement.DeepEquals(expected, actual),
    };
}
