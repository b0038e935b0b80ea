using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Registry.Tests.Client;
using Membership.Replication;

namespace Membership.Registry.Tests.Golden;

/// <summary>Runs the <see cref="CommandStory"/> through any transport, and records its requests and responses.</summary>
internal static class StoryRecording
{
    private static readonly StoppedWallClock Time = new();

    /// <summary>Sends the story straight to the handlers of a single replica.</summary>
    public static async Task<List<StoryExchange>> InProcessAsync()
    {
        var address = new ReplicaAddress("r1", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2));
        await using var group = new ReplicaGroup(null, 0, Real.Timeouts, CommandStory.ClusterId);
        group.Add(address);
        await using var replica = new MembershipReplica(group.OptionsOf(address.Id), null, Time);
        await replica.StartAsync();
        await Wait.UntilAsync(() => replica.Status is var status && status.StateVersion == status.NewestStateVersion, "the state version");
        using var secret = CommandStory.NewSecret();
        var handlers = new RegistryHandlers(replica, new() { AdminTokens = { CommandStory.AdminToken } }, secret, Time);
        return await RunAsync(address, async request =>
        {
            var answer = await handlers.HandleAsync(Encoding.UTF8.GetBytes(request.Text), RequestSource.InProcess);
            return Encoding.UTF8.GetString(answer.Content.Span);
        });
    }

    /// <summary>Passes each request of the story to <paramref name="send"/>. Fails if the story lacks a command.</summary>
    public static async Task<List<StoryExchange>> RunAsync(ReplicaAddress leader, Func<ScriptedRequest, Task<string>> send)
    {
        OrderedDictionary<string, StoryExchange> exchanges = [];
        CommandStory story = null!;
        await using var relay = ScriptedReplica.Start(RecordAsync);
        var options = Clients.Options(relay) with
        {
            Cluster = CommandStory.ClusterId, LearnsReplicas = false, AnyOrder = true, NamesCluster = false, TimeProvider = Time,
        };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken(CommandStory.AdminToken));
        story = new(client, signs: true);
        await story.ChangeAsync();
        await story.AskAsync();
        await story.OperateAsync(leader.Id, leader.RaftAddress, leader.PeerAddress);
        await story.ChangeMoreAsync();
        await story.AskMoreAsync();
        await story.FinishAsync();
        await story.AskLastAsync();

        Assert.Empty(RequestParser.Types.Except(exchanges.Values.Select(exchange => exchange.Request.Type)));
        return [.. exchanges.Values];

        async Task<string> RecordAsync(ScriptedRequest request)
        {
            var exchange = new StoryExchange(story.Step, story.Calls[story.Step], request, await send(request));
            exchanges[exchange.Step] = exchange;
            return exchange.Response;
        }
    }

    private sealed class StoppedWallClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => CommandStory.Time;
    }
}

/// <summary>One call of the story, with the request that the client wrote and its response.</summary>
internal sealed record StoryExchange(string Step, Func<MembershipClient, Task> Call, ScriptedRequest Request, string Response)
{
    // These responses describe the replica. The rows hold only the kinds of their values.
    private static readonly string[] AboutTheReplica = ["status", "cluster_status", "snapshot_read"];

    // The same holds for members that depend on the duration of the test, or on chance.
    private static readonly string[] Unsteady =
    [
        "created", "registered_at", "joined_at", "timestamp", "time", "expires_at", "hash", "previous_hash", "certificate", "request_id", "age_ms", "cursor",
        "removed_at", "key_ids", "last_seen",
    ];

    // All clients of a process share the numbers of calls, and join keys are random.
    private static readonly Regex Varying = new("""(?<="(call|key_id)":)\d+|(?<=mjk_\d+_)\w+""");

    /// <summary>One row for each member of the response, without the values that differ between runs.</summary>
    public IEnumerable<(string Name, string Value)> ResponseRows =>
        RowsOf($"{Step} answer", JsonElement.Parse(Masked(Response)), AboutTheReplica.Contains(Step));

    public static string Masked(string json) => Varying.Replace(json, "0");

    private static IEnumerable<(string, string)> RowsOf(string name, JsonElement value, bool onlyKinds) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            value.EnumerateObject().SelectMany(member => RowsOf($"{name}.{member.Name}", member.Value, onlyKinds || Unsteady.Contains(member.Name))),
        JsonValueKind.Array when value.EnumerateArray().Any(item => item.ValueKind == JsonValueKind.Object) =>
            value.EnumerateArray().SelectMany((item, i) => RowsOf($"{name}[{i}]", item, onlyKinds)),
        _ => [(name, onlyKinds ? value.ValueKind.ToString() : value.GetRawText())],
    };
}
