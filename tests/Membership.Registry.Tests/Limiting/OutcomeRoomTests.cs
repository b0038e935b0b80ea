using System.Net;
using System.Net.Http.Json;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.State;
using Microsoft.AspNetCore.Builder;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A caller without room for outcomes learns how long to wait, and the operator is warned before the room is full.</summary>
[Trait("Category", "Extended")]
public sealed class OutcomeRoomTests
{
    private const string Token = "the-token-of-the-network";

    [Theory]
    [InlineData(Token, true, HttpStatusCode.TooManyRequests)]
    [InlineData(AdminToken, false, HttpStatusCode.ServiceUnavailable)]
    public async Task A_refused_script_passes_after_four_minutes_in_an_idle_cluster(string token, bool hasKeys, HttpStatusCode refusal)
    {
        await using var host = await StartAsync();
        var admin = host.Client();
        var owner = await admin.RegisterAsync();
        var network = await admin.CreateAsync(owner, ("network_admin_token", Token));
        await using var web = await ServedApplication.StartAsync(host, web => web.MapMembershipApi());
        var calls = 0;

        var answer = await CallAsync();
        while (answer.IsSuccessStatusCode) answer = await CallAsync();
        Assert.Equal(refusal, answer.StatusCode);

        // Only a caller at its own share is told the whole wait, because clients must keep retrying for the room of others.
        var wait = TimeSpan.FromSeconds(241);
        Assert.Equal(refusal == HttpStatusCode.TooManyRequests ? wait : TimeSpan.FromSeconds(1), answer.Headers.RetryAfter?.Delta);

        // The leader must keep up by itself, because a longer gap between two entries would not count.
        for (var left = wait; left > TimeSpan.Zero; left -= TimeSpan.FromSeconds(9))
        {
            host.Time.Advance(TimeSpan.FromSeconds(9));
            var now = host.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await Wait.UntilAsync(() => Summary(host) is var state && (state.ClusterTime >= now || state.OutcomeBytes < 32 << 10), "an entry");
        }

        Assert.Equal(HttpStatusCode.OK, (await CallAsync()).StatusCode);

        async Task<HttpResponseMessage> CallAsync()
        {
            var id = hasKeys ? ("idempotency_key", $"{++calls}") : ("request_id", $"{new RequestId((ulong)++calls, 1)}");
            var body = Fields("set_member_tags", ("network_id", network), ("target_node_id", owner.Id), ("tags", new List<string> { "a" }), id);
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/set_member_tags") { Content = JsonContent.Create(body) };
            request.Headers.Authorization = new("Bearer", token);
            return await web.Http.SendAsync(request);
        }
    }

    [Fact]
    public async Task The_status_names_a_room_before_it_is_full()
    {
        await using var host = await StartAsync();
        await using var served = await ServedReplica.StartAsync(host);
        var node = await served.RegisterAsync();
        for (var key = 0; StateWarnings.OfRoom(Summary(host).FullestRoom) is null; key += 50)
        {
            var changes = Enumerable.Range(key, 50).Select(i => served.Admin.WithIdempotencyKey($"{i}").SetTaskExecAsync(node.Id, true));
            Assert.All(await Task.WhenAll(changes), outcome => Assert.True(outcome.IsDone));
        }

        var replica = Assert.Single((await served.Admin.GetClusterStatusAsync()).Require());
        Assert.Equal("admin_outcomes", replica.FullestRoom);
        Assert.InRange(replica.FullestRoomPercent!.Value, 80, 85);
    }

    private static StateSummary Summary(ReplicaHost host) => host.Replica.Engine.Store.Summary;

    private static async Task<ReplicaHost> StartAsync()
    {
        var host = await ReplicaHost.StartAsync(configure: options => options.StateBytesMax = 1 << 20);
        await Wait.UntilAsync(() => Summary(host).Limit.BytesMax > 0, "the limit of the state");
        return host;
    }
}
