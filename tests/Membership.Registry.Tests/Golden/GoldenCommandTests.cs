using System.Text;
using System.Text.Json.Nodes;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Golden;

/// <summary>
/// The client writes the requests of the releases, and a replica gives their answers and computes their hashes. Each member of an answer has its own row, so a
/// later release can add members.
/// </summary>
public sealed class GoldenCommandTests
{
    // These requests name a join key, whose id is random. ArchivedKeyTests covers their hashes.
    private static readonly string[] WithJoinKey = ["revoke_join_key", "join_with_key", "enrol_node", "enrol_node.approval"];

    // Only in state version 11 does a member inherit the expiry of its inviter's node.
    private static readonly string[] Withdrawn = ["list_nodes answer.nodes[2].expires_at", "list_nodes answer.nodes[2].temporary"];

    [Fact]
    public async Task Each_command_has_the_request_the_answer_and_the_hash_of_the_releases()
    {
        var exchanges = await StoryRecording.InProcessAsync();
        GoldenRows.Demand("commands", exchanges.SelectMany(exchange => RequestRows(exchange).Concat(exchange.ResponseRows)), Withdrawn);
        foreach (var exchange in exchanges)
            DocumentedSchemas.CheckAnswer((string)JsonNode.Parse(exchange.Response)!["type"]!, Encoding.UTF8.GetBytes(exchange.Response));
    }

    private static IEnumerable<(string, string)> RequestRows(StoryExchange exchange)
    {
        var (step, namesJoinKey) = (exchange.Step, WithJoinKey.Contains(exchange.Step));
        yield return ($"{step} request", StoryExchange.Masked(namesJoinKey ? exchange.Request.Fields.GetRawText() : exchange.Request.Text));

        var request = exchange.Request.Read();
        if (request.RequestId is null || namesJoinKey) yield break;
        using var secret = CommandStory.NewSecret();
        yield return ($"{step} hash", secret.FingerprintOf(request.Content).ToString());
    }
}
