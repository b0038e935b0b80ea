using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Registry.Tests.Client;
using Membership.Replication;

namespace Membership.Registry.Tests.Golden;

/// <summary>
/// The client writes the requests of the releases, and a replica gives their answers and computes their hashes. Each member of an answer has its own row, so a
/// later release can add members.
/// </summary>
public sealed partial class GoldenCommandTests
{
    // These answers describe the replica. The rows hold only the kinds of their values.
    private static readonly string[] AboutTheReplica = ["status", "cluster_status", "snapshot_read"];

    // The same holds for members that depend on the duration of the test, or on chance.
    private static readonly string[] Unsteady =
    [
        "created", "registered_at", "joined_at", "timestamp", "time", "expires_at", "hash", "previous_hash", "certificate", "request_id", "age_ms", "cursor",
        "removed_at", "key_ids",
    ];

    // These requests name a join key, whose id is random. ArchivedKeyTests covers their hashes.
    private static readonly string[] WithJoinKey = ["revoke_join_key", "join_with_key", "enrol_node"];

    // Only in state version 11 does a member inherit the expiry of its inviter's node.
    private static readonly string[] Withdrawn = ["list_nodes answer.nodes[2].expires_at", "list_nodes answer.nodes[2].temporary"];

    [Fact]
    public async Task Each_command_has_the_request_the_answer_and_the_hash_of_the_releases()
    {
        var time = new StoppedWallClock();
        var address = new ReplicaAddress("r1", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2));
        await using var group = new ReplicaGroup(null, 0, Real.Timeouts, CommandStory.ClusterId);
        group.Add(address);
        await using var replica = new MembershipReplica(group.OptionsOf(address.Id), null, time);
        await replica.StartAsync();
        await Wait.UntilAsync(() => replica.Status is var status && status.StateVersion == status.NewestStateVersion, "the state version");
        using var secret = CommandStory.NewSecret();
        var handlers = new RegistryHandlers(replica, new() { AdminTokens = { CommandStory.AdminToken } }, secret, time);

        var (rows, types) = (new Dictionary<string, (string, string)[]>(), new HashSet<string>());
        CommandStory story = null!;
        await using var recorder = ScriptedReplica.Start(RecordAsync);
        await using var client = new MembershipClient(
            Clients.Options(recorder) with { Cluster = CommandStory.ClusterId, LearnsReplicas = false, AnyOrder = true, NamesCluster = false, TimeProvider = time },
            ClientIdentity.AdminToken(CommandStory.AdminToken));
        story = new(client, signs: true);
        await story.ChangeAsync();
        await story.AskAsync();
        await story.OperateAsync(address.Id, address.RaftAddress, address.PeerAddress);
        await story.ChangeMoreAsync();
        await story.AskMoreAsync();

        Assert.Empty(RequestParser.Types.Except(types));
        GoldenRows.Demand("commands", rows.Values.SelectMany(step => step), Withdrawn);

        async Task<string> RecordAsync(ScriptedRequest received)
        {
            ReadOnlyMemory<byte> content = Encoding.UTF8.GetBytes(received.Text);
            var (step, request) = (story.Step, received.Read());
            var answer = (await handlers.HandleAsync(content, RequestSource.InProcess)).Content;
            types.Add(request.Type);
            rows[step] =
            [
                ($"{step} request", Masked(WithJoinKey.Contains(step) ? request.Claims?.Envelope.Payload ?? content : content)),
                .. request.RequestId is null || WithJoinKey.Contains(step) ? [] : new[] { ($"{step} hash", secret.FingerprintOf(request.Content).ToString()) },
                .. RowsOf($"{step} answer", JsonElement.Parse(Masked(answer)), AboutTheReplica.Contains(step)),
            ];
            return Encoding.UTF8.GetString(answer.Span);
        }
    }

    // All clients of a process share the numbers of calls, and join keys are random.
    private static string Masked(ReadOnlyMemory<byte> json) => Varying().Replace(Encoding.UTF8.GetString(json.Span), "0");

    [GeneratedRegex("""(?<="(call|key_id)":)\d+|(?<=mjk_\d+_)\w+""")]
    private static partial Regex Varying();

    private static IEnumerable<(string, string)> RowsOf(string name, JsonElement value, bool onlyKinds) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => RowsOf($"{name}.{member.Name}", member.Value, onlyKinds || Unsteady.Contains(member.Name))),
        JsonValueKind.Array when value.EnumerateArray().Any(item => item.ValueKind == JsonValueKind.Object) =>
            value.EnumerateArray().SelectMany((item, i) => RowsOf($"{name}[{i}]", item, onlyKinds)),
        _ => [(name, onlyKinds ? value.ValueKind.ToString() : value.GetRawText())],
    };

    private sealed class StoppedWallClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => CommandStory.Time;
    }
}
