using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>A throttled call delays no other caller of its client, and a timeout includes the wait for a request id.</summary>
[Trait("Category", "Extended")]
public sealed class HeadOfLineTests
{
    private const int Calls = ClientSession.WindowMax + 100;

    private static readonly ClientIdentity[] RemoteCallers =
    [
        ClientIdentity.Node(new(1), Clients.Key), ClientIdentity.Node(new(2), Clients.Key), ClientIdentity.AdminToken("first"),
        ClientIdentity.NetworkAdminToken("second"),
    ];

    private static readonly ClientIdentity[] EmbeddedCallers =
        [Actor.Admin(), Actor.ForNode(new(1)), Actor.ForNode(new(2)), Actor.NetworkAdmin(new(1), 1), ClientIdentity.AdminToken("first")];

    // The clock stands still, so a throttled call stays in its first pause.
    private readonly FakeTimeProvider _time = new();
    private readonly Lock _gate = new();
    private ulong _newestAttempt;

    [Theory]
    [InlineData(Code.RateLimited)]
    [InlineData(Code.Overloaded)]
    public async Task Other_callers_of_a_host_pass_a_throttled_one(Code throttling)
    {
        foreach (var slow in EmbeddedCallers)
        {
            var host = Embedded(throttling);
            var throttled = host.As(slow).DeleteNetworkAsync(Clients.Ops);
            foreach (var other in EmbeddedCallers.Except([slow])) await PassAsync(host.As(other));
            Assert.False(throttled.IsCompleted);
        }
    }

    [Theory]
    [InlineData(0, 1, false)]
    [InlineData(0, 2, true)]
    [InlineData(3, 2, false)]
    public async Task Other_callers_of_a_remote_client_pass_a_throttled_one(int slow, int other, bool anyOrder)
    {
        await using var replica = ScriptedReplica.Start(sent => ScriptedRequest.Error(sent.Type == "delete_network" ? Code.RateLimited : Code.NodeNotFound));
        await using var client = new MembershipClient(Clients.Options(replica) with { TimeProvider = _time, AnyOrder = anyOrder }, RemoteCallers[slow]);
        var throttled = client.DeleteNetworkAsync(Clients.Ops);
        await PassAsync(client.As(RemoteCallers[other]));
        Assert.False(throttled.IsCompleted);
    }

    [Fact]
    public async Task A_timeout_includes_the_wait_for_a_request_id()
    {
        var host = Embedded(Code.Overloaded);
        var throttled = Enumerable.Range(0, ClientSession.WindowMax).Select(_ => host.Within(TimeSpan.FromSeconds(10)).DeleteNetworkAsync(Clients.Ops));
        var window = Task.WhenAll(throttled);
        var neverSent = host.Within(TimeSpan.FromSeconds(5)).DeregisterNodeAsync(new(9));
        var sentLate = host.Within(TimeSpan.FromSeconds(15)).DeleteNetworkAsync(Clients.Ops);

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(Code.Unavailable, (await neverSent.WaitAsync(Wait.Limit)).Code);
        _time.Advance(TimeSpan.FromSeconds(5));
        _ = await window.WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => _newestAttempt > ClientSession.WindowMax, "the first attempt of the call that has waited");
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(Code.Overloaded, (await sentLate.WaitAsync(Wait.Limit)).Code);
        Assert.Equal(Code.NodeNotFound, (await host.RepeatAsync(await neverSent)).Code);
    }

    private static async Task PassAsync(MembershipClient caller)
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(0, Calls).Select(_ => caller.DeregisterNodeAsync(new(9)))).WaitAsync(Wait.Limit);
        Assert.All(outcomes, outcome => Assert.Equal(Code.NodeNotFound, outcome.Code));
    }

    private MembershipClient Embedded(Code throttling) => MembershipClient.InProcess("alpha", _time, (request, answer, _) =>
    {
        lock (_gate) _newestAttempt = Math.Max(_newestAttempt, request.Valid!.RequestId!.Value.Sequence);
        answer.WriteError(new(request.Valid.Definition.Name == "delete_network" ? throttling : Code.NodeNotFound));
        return default;
    });
}
