using System.Text;
using Membership.Client;
using Membership.Protocol.Answers;

namespace Membership.Registry.Tests.Client;

/// <summary>A client with one configured replica learns the addresses of the others.</summary>
public sealed class LearnedReplicaTests
{
    [Fact]
    public async Task Client_learns_other_replicas_from_the_first_answer()
    {
        await using var other = ScriptedReplica.Start(request => request.Ok("\"network_id\":7"));
        var named = ScriptedReplica.Start(request => request.Ok($"\"network_id\":7,{EndPoints(other)}"));
        await using var client = Clients.Admin(named);
        Assert.True((await client.DeleteNetworkAsync(Clients.Ops)).Code is Code.Ok);
        Assert.True((await client.DeleteNetworkAsync(Clients.Ops)).Code is Code.Ok);
        Assert.Equal((true, false), (Asks(named.Requests[0]), Asks(named.Requests[1])));
        Assert.Equal(0, other.ConnectionCount);

        await named.DisposeAsync();
        Assert.Equal(Code.Ok, (await RepeatUntilAsync(client, () => other.Requests.Count > 0)).Code);
    }

    [Fact]
    public async Task Status_request_to_a_dead_replica_does_not_affect_the_others()
    {
        ScriptedReplica? self = null;
        await using var other = ScriptedReplica.Start(request => request.Ok($"\"network_id\":7,{EndPoints(self!)}"));
        self = other;
        var named = ScriptedReplica.Start(request => request.Ok($"\"network_id\":7,{EndPoints(other)}"));
        var time = new AttemptClock(int.MaxValue);
        await using var client = time.Connect(Clients.Options(named));
        Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
        await named.DisposeAsync();
        _ = await RepeatUntilAsync(client, () => other.Requests.Count > 0);

        // The client asks for the addresses again after a minute. The other replica reports them, too.
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
        Assert.Equal(Code.Unavailable, (await time.RunOutAsync(client, limited => limited.GetStatusAsync())).Code);
        Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
    }

    [Fact]
    public async Task Client_learns_other_replicas_from_a_refusal()
    {
        await using var voter = ScriptedReplica.Start(request => request.Ok("\"network_id\":7"));
        await using var waiting = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.Unavailable, $",\"reason\":\"no_vote\",{EndPoints(voter)}"));
        await using var client = Clients.Signing(waiting);
        Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
        Assert.Single(voter.Requests);
    }

    [Fact]
    public async Task Unreachable_address_does_not_delay_requests()
    {
        using var closed = new ClosedPort();
        var refusals = 3;
        await using var named = ScriptedReplica.Start(request => Interlocked.Decrement(ref refusals) >= 0
            ? ScriptedRequest.Error(Code.Unavailable, $",\"endpoints\":[\"{closed.EndPoint}\",\"nonsense\",7]")
            : request.Ok("\"network_id\":7"));
        await using var client = new MembershipClient(Clients.Options(named), ClientIdentity.AdminToken("secret"));
        Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
        Assert.Equal(4, named.Requests.Count);
    }

    [Fact]
    public async Task Status_stays_with_one_replica_and_learning_can_be_disabled()
    {
        await using var other = ScriptedReplica.Start(request => request.Ok("\"network_id\":7"));
        foreach (var learns in new[] { true, false })
        {
            var named = ScriptedReplica.Start(request => request.Ok($"\"network_id\":7,{EndPoints(other)}"));
            var time = new AttemptClock(int.MaxValue);
            await using var client = time.Connect(Clients.Options(named) with { LearnsReplicas = learns });
            Assert.Equal(Code.Ok, (await client.DeleteNetworkAsync(Clients.Ops)).Code);
            Assert.Equal(learns, Asks(named.Requests[0]));
            await named.DisposeAsync();
            _ = await time.RunOutAsync(client, limited => limited.GetStatusAsync());
            Assert.Equal(Code.Unavailable, (await time.RunOutAsync(client, limited => limited.GetStatusAsync())).Code);
            if (!learns) Assert.Equal(Code.Unavailable, (await time.RunOutAsync(client, limited => limited.ListNetworksAsync())).Code);
        }

        Assert.Empty(other.Requests);
    }

    [Fact]
    public async Task Replica_without_a_vote_is_reported_early()
    {
        var time = new ShiftedTime();
        await using var waiting = ScriptedReplica.Start(_ =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return ScriptedRequest.Error(Code.Unavailable, ",\"reason\":\"no_vote\",\"endpoints\":[]");
        });
        var options = Clients.Options(waiting) with { RequestLimit = TimeSpan.FromMinutes(2), TimeProvider = time };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken("secret"));
        var rejected = Assert.IsType<Rejected<NetworkId>>(await client.DeleteNetworkAsync(Clients.Ops).WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal((ConnectionFault.NoVote, $"{waiting.EndPoint} has no vote in its cluster"), Assert.Single(rejected.Failures) is var failure ? (failure.Fault, failure.Text) : default);
        Assert.InRange(waiting.Requests.Count, 1, 10);
    }

    [Fact]
    public void Learned_loopback_addresses_and_plain_text_tokens_are_restricted()
    {
        var options = Clients.Options() with { Replicas = [new("10.0.0.1", 7001)] };
        Assert.True(Answer.TryParse(Encoding.UTF8.GetBytes("""{"type":"x_ok","endpoints":["10.0.0.1:7001","10.0.0.2:7001","127.0.0.1:7001","localhost:7001","[::1]:7001"]}"""), out var answer));
        var elsewhere = Learn(isWithinMachine: false);
        Assert.Equal([new ReplicaEndPoint("10.0.0.2", 7001)], elsewhere.All);
        Assert.False(elsewhere.NeedPrivacy);
        var here = Learn(isWithinMachine: true);
        Assert.Equal((4, true), (here.All.Count, here.NeedPrivacy));

        LearnedReplicas Learn(bool isWithinMachine)
        {
            var learned = new LearnedReplicas(options);
            learned.Update(answer, isWithinMachine);
            Assert.Empty(learned.All);
            Assert.True(learned.ShouldAsk());
            Assert.False(learned.ShouldAsk());
            learned.Update(answer, isWithinMachine);
            return learned;
        }
    }

    private static string EndPoints(ScriptedReplica replica) => $"\"endpoints\":[\"{replica.EndPoint}\"]";

    private static bool Asks(ScriptedRequest request) => request.Fields.TryGetProperty("endpoints", out var wanted) && wanted.GetBoolean();

    // A request that was in transit to the dead replica can end as unknown, so it is repeated.
    private static async Task<ClientOutcome<NetworkId>> RepeatUntilAsync(MembershipClient client, Func<bool> isThere)
    {
        while (true)
        {
            var outcome = await client.DeleteNetworkAsync(Clients.Ops);
            if (isThere()) return outcome;
        }
    }
}
