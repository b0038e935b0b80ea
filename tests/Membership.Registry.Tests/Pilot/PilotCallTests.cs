using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Pilot;

/// <summary>Compares the answers for stock clients with those of the Pilot registry.</summary>
public sealed class PilotCallTests
{
    private const string AdminToken = "open-sesame-42";

    [Fact]
    public async Task Each_answer_is_the_same_or_differs_as_specified()
    {
        await using var host = await ReplicaHost.StartAsync();
        var handlers = host.Client(StockOptions.Create(), AdminToken).Handlers;
        await using var server = new RegistryServer(handlers, new WireOptions { EndPoint = TestServer.Loopback });
        await server.StartAsync();
        using var client = await RawClient.ConnectAsync(server.EndPoint);
        var faults = new List<string>();
        foreach (var call in PilotCall.All)
        {
            var differences = Compare(call, await client.AskAsync(call.ToJson())).ToHashSet();
            if (differences.SetEquals(call.Differs?.Keys.ToArray() ?? [])) continue;
            faults.AddRange(differences.DefaultIfEmpty("the same").Select(difference => $"{call.Step} | {difference}"));
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    /// <summary>Returns how the answer differs from that of the Pilot registry, as a client sees it.</summary>
    private static IEnumerable<string> Compare(PilotCall call, Answer answer)
    {
        if (!answer.IsError) return call.Answer is { } expected ? Compare("", expected, JsonNode.Parse(answer.Fields.GetRawText())) : ["answered"];
        var isRecognized = call.Refused is { } word && answer.Error!.Contains(word, StringComparison.Ordinal);
        return isRecognized ? [] : [$"refused with {answer.CodeName}"];
    }

    // Clients ignore unknown fields, so this registry's answer may have more fields.
    private static IEnumerable<string> Compare(string path, JsonNode? expected, JsonNode? actual) => (expected, actual) switch
    {
        (JsonObject fields, JsonObject found) => fields.SelectMany(field =>
        {
            var name = path.Length == 0 ? field.Key : $"{path}.{field.Key}";
            return found.ContainsKey(field.Key) ? Compare(name, field.Value, found[field.Key]) : [$"no {name}"];
        }),
        (JsonArray items, JsonArray found) when items.Count == found.Count => items.Zip(found).SelectMany(pair => Compare(path, pair.First, pair.Second)),
        _ => IsSame(expected, actual) ? [] : [$"{path} is {actual?.ToJsonString() ?? "null"}"],
    };

    private static bool IsSame(JsonNode? expected, JsonNode? actual) => expected is JsonValue value && value.TryGetValue<string>(out var text)
        ? text switch
        {
            "(number)" => actual?.GetValueKind() == JsonValueKind.Number,
            "(text)" => actual?.GetValueKind() == JsonValueKind.String,
            _ => JsonNode.DeepEquals(PilotCall.Fill(text), actual),
        }
        : JsonNode.DeepEquals(expected, actual);
}
