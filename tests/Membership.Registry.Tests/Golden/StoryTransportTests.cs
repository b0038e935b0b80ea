using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Membership.Protocol.Tokens;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Endpoint;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Golden;

/// <summary>The responses to the <see cref="CommandStory"/> do not depend on the transport, the replica or pipelining.</summary>
[Trait("Category", "Extended")]
public sealed class StoryTransportTests
{
    private const string Leader = "r1";
    private const string LaggingFollower = "r2";

    // Without these fields, any replica answers a request once, from the latest state.
    private static readonly Regex ReadOptions = new(""","(follow|consistency|max_lag_ms)":[^,}]+""");

    // Without these fields, requests are applied and answered in order.
    private static readonly Regex CallFields = new(""","(call|any_order)":[^,}]+""");

    [Theory]
    [InlineData(Leader)]
    [InlineData(LaggingFollower)]
    public async Task Every_command_has_the_same_response_over_TCP(string replica)
    {
        await using var cluster = new StoryCluster();
        await cluster.StartAsync(replica);
        using var socket = await cluster.ConnectAsync();
        var actual = await StoryRecording.RunAsync(
            cluster.Replicas.AddressOf(Leader), async request => (await socket.AskAsync(ForAnyReplica(request))).Fields.GetRawText());
        AssertSameResponses(await StoryRecording.InProcessAsync(), actual);
        await cluster.Replicas.AgreeAsync(cluster.Replicas[Leader].Status.Revision);
    }

    [Fact]
    public async Task Every_command_has_the_same_response_over_HTTP()
    {
        await using var cluster = new StoryCluster();
        await cluster.StartAsync(Leader);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = cluster.Url };
        var actual = await StoryRecording.RunAsync(cluster.Replicas.AddressOf(Leader), async request =>
        {
            using var body = new StringContent(ForAnyReplica(request), Encoding.UTF8, "application/json");
            using var response = await http.PostAsync($"/v1/{request.Type}", body);
            return await response.Content.ReadAsStringAsync();
        });
        AssertSameResponses(await StoryRecording.InProcessAsync(), actual);
    }

    // Join keys are random, so a new cluster rejects the recorded requests that name one. The expected responses therefore also come from a replay.
    [Fact]
    public async Task Pipelining_changes_no_response()
    {
        var recorded = await StoryRecording.InProcessAsync();
        recorded.RemoveAll(exchange => exchange.Step.StartsWith("cluster_", StringComparison.Ordinal));
        var expected = await ReplayAsync(recorded, Leader, window: 1);
        AssertSameResponses(expected, await ReplayAsync(recorded, Leader, recorded.Count));
        AssertSameResponses(expected, await ReplayAsync(recorded, LaggingFollower, recorded.Count));
    }

    private static async Task<List<StoryExchange>> ReplayAsync(List<StoryExchange> recorded, string replica, int window)
    {
        await using var cluster = new StoryCluster();
        await cluster.StartAsync(replica);
        using var socket = await cluster.ConnectAsync();
        List<StoryExchange> replayed = [];
        foreach (var batch in recorded.Chunk(window))
        {
            await socket.SendTogetherAsync([.. batch.Select(exchange => CallFields.Replace(ForAnyReplica(exchange.Request), ""))]);
            foreach (var exchange in batch) replayed.Add(exchange with { Response = (await socket.AnswerAsync()).Fields.GetRawText() });
        }

        var succeeded = replayed.Where(exchange => exchange.Response.Contains($"\"{exchange.Request.Type}_ok\"", StringComparison.Ordinal));
        Assert.Equal(["revoke_join_key", "join_with_key", "enrol_node"], TypesOf(recorded).Except(TypesOf(succeeded)));
        return replayed;
    }

    private static string ForAnyReplica(ScriptedRequest request) => ReadOptions.Replace(request.Text, "");

    private static IEnumerable<string> TypesOf(IEnumerable<StoryExchange> exchanges) => exchanges.Select(exchange => exchange.Request.Type);

    private static void AssertSameResponses(List<StoryExchange> expected, List<StoryExchange> actual)
    {
        var (left, right) = (RowsOf(expected), RowsOf(actual));
        Assert.True(left.SetEquals(right), $"Missing: {string.Join('\n', left.Except(right))}\nExtra: {string.Join('\n', right.Except(left))}");

        // The status lists the voters, and the reference run has only one.
        static HashSet<(string, string)> RowsOf(List<StoryExchange> exchanges) =>
            [.. exchanges.Where(exchange => exchange.Step != "cluster_status").SelectMany(exchange => exchange.ResponseRows)];
    }

    /// <summary>Three replicas at the time of the story. One of them serves TCP and HTTP.</summary>
    private sealed class StoryCluster : IAsyncDisposable
    {
        private readonly ClusterSecret _secret = CommandStory.NewSecret();
        private WebApplication? _web;

        public ReplicaGroup Replicas { get; } = new(null, 0, clusterId: CommandStory.ClusterId);

        public Uri Url => new(_web!.Urls.Single());

        public async Task StartAsync(string served)
        {
            // The network is in memory. Its default addresses could collide with that of the story's reader.
            for (var i = 1; i <= 3; i++) Replicas.Add(new($"r{i}", new IPEndPoint(IPAddress.Loopback, 10 + i), new IPEndPoint(IPAddress.Loopback, 20 + i)));
            var offset = CommandStory.Time - DateTimeOffset.UtcNow;
            foreach (var clock in Replicas.Clocks.Values) clock.Offset = offset;
            await Replicas.FoundAsync();
            Replicas.Links.Delay(TimeSpan.FromMilliseconds(20), Traffic.Raft, to: LaggingFollower);

            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            builder.Services.AddSingleton(Replicas[served]).AddSingleton<TimeProvider>(Replicas.Clocks[served]);
            builder.Services.AddMembershipRegistry(
                new() { EndPoint = new(IPAddress.Loopback, 0) }, _secret, options => options.AdminTokens.Add(CommandStory.AdminToken));
            _web = builder.Build();
            _web.MapMembershipApi();
            await _web.StartAsync();
        }

        public Task<RawClient> ConnectAsync() => RawClient.ConnectAsync(_web!.Services.GetRequiredService<RegistryServer>().EndPoint);

        public async ValueTask DisposeAsync()
        {
            if (_web is not null) await _web.DisposeAsync();
            await Replicas.DisposeAsync();
            _secret.Dispose();
        }
    }
}
