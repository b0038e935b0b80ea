using System.Globalization;
using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>Request ids and the settled sequence of a client's session.</summary>
public sealed class SessionTests
{
    [Fact]
    public async Task Request_ids_share_the_client_id_and_increase()
    {
        var session = new ClientSession(42, outcomesKept: 0);
        var first = await BeginAsync(session);
        var second = await BeginAsync(session);
        Assert.Equal((new RequestId(42, 1), new RequestId(42, 2)), (first.Id, second.Id));
    }

    [Fact]
    public async Task Settled_sequence_is_below_every_open_request()
    {
        var session = new ClientSession(42, outcomesKept: 0);
        var first = await BeginAsync(session);
        var second = await BeginAsync(session);
        Assert.Equal((null, null), (first.Settled, second.Settled));
        session.End(second);
        Assert.Null((await BeginAsync(session)).Settled);
        session.End(first);
        Assert.Equal(2ul, (await BeginAsync(session)).Settled);
    }

    [Fact]
    public async Task Outcomes_that_can_be_repeated_are_not_settled()
    {
        var session = new ClientSession(42, outcomesKept: 2);
        var settled = new List<ulong?>();
        for (var i = 0; i < 5; i++)
        {
            var stamp = await BeginAsync(session);
            session.End(stamp);
            settled.Add(stamp.Settled);
        }

        Assert.Equal([null, null, null, 1, 2], settled);
    }

    [Fact]
    public async Task Repeated_request_keeps_later_ones_unsettled()
    {
        var session = new ClientSession(42, outcomesKept: 2);
        var first = await BeginAsync(session);
        session.End(first);
        session.Reopen(first);
        for (var i = 0; i < 10; i++) session.End(await BeginAsync(session));
        Assert.Null((await BeginAsync(session)).Settled);
    }

    [Fact]
    public async Task Repetition_of_a_very_old_request_closes_the_window_until_it_ends()
    {
        var session = new ClientSession(42, outcomesKept: 0);
        for (var i = 0; i < 2 * ClientSession.WindowMax; i++) session.End(await BeginAsync(session));
        var open = await BeginAsync(session);
        session.Reopen(open with { Id = new(42, 1) });
        var next = BeginAsync(session).AsTask();
        Assert.False(next.IsCompleted);
        session.End(open with { Id = new(42, 1) });
        Assert.Equal(open.Id.Sequence - 1, (await next.WaitAsync(Wait.Limit)).Settled);
    }

    [Fact]
    public async Task New_request_waits_while_the_window_is_full()
    {
        var session = new ClientSession(42, outcomesKept: 0);
        var oldest = await BeginAsync(session);
        for (var i = 1; i < ClientSession.WindowMax; i++) session.End(await BeginAsync(session));
        var next = BeginAsync(session).AsTask();
        Assert.False(next.IsCompleted);
        session.End(oldest);
        var stamp = await next.WaitAsync(Wait.Limit);
        Assert.Equal((ClientSession.WindowMax + 1ul, (ulong)ClientSession.WindowMax), (stamp.Id.Sequence, stamp.Settled));
    }

    [Fact]
    public async Task Requests_contain_the_settled_sequence()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok("\"network_id\":7"));
        await using var client = new MembershipClient(
            Clients.Options(replica) with { OutcomesKept = 0 }, ClientIdentity.Node(Clients.Alice, Clients.Key));
        for (var i = 0; i < 3; i++) _ = await client.DeleteNetworkAsync(Clients.Ops);
        Assert.Equal([null, "0000000000000001", "0000000000000002"], replica.Requests.Select(r => r.Word("settled")));
        Assert.All(replica.Requests, r => Assert.Equal(r.Word("settled") is { } s ? ulong.Parse(s, NumberStyles.HexNumber, null) : null, r.Read().Settled));
    }

    [Fact]
    public async Task Repeated_request_has_the_same_bytes()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok("\"network_id\":7"));
        await using var client = Clients.Signing(replica);
        var first = await client.DeleteNetworkAsync(Clients.Ops);
        var again = await client.RepeatAsync(first);
        Assert.Equal((Code.Ok, first.RequestId), (again.Code, again.RequestId));
        Assert.Equal(replica.Requests[0].Text, replica.Requests[1].Text);
    }

    [Fact]
    public async Task Expired_request_is_repeated_only_if_it_is_signed()
    {
        var time = new ShiftedTime();
        await using var replica = ScriptedReplica.Start(
            r => r.Connection == 1 ? ScriptedReplica.Close : r.Ok("\"network_id\":7"));
        var options = Clients.Options(replica) with { TimeProvider = time };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken("secret"));
        var plain = await client.DeleteNetworkAsync(Clients.Ops);
        var signed = await client.As(ClientIdentity.Node(Clients.Alice, Clients.Key)).DeleteNetworkAsync(Clients.Ops);
        time.Advance(MembershipClientOptions.RepeatLimit);
        var sent = replica.Requests.Count;
        Assert.IsType<Unknown<NetworkId>>(await client.RepeatAsync(plain));
        Assert.Equal(sent, replica.Requests.Count);
        Assert.Equal(Code.Ok, (await client.RepeatAsync(signed)).Code);
        Assert.Equal(sent + 1, replica.Requests.Count);
    }

    [Fact]
    public async Task Queries_and_requests_of_other_clients_cannot_be_repeated()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok(
            r.Type == "get_expr_policy" ? "\"network_id\":7,\"expr_policy\":{ \"version\":1}" : "\"network_id\":7"));
        await using var client = Clients.Signing(replica);
        await using var other = Clients.Signing(replica);
        var query = await client.GetExprPolicyAsync(Clients.Ops);
        Assert.Equal("{ \"version\":1}", query.Require().Document);
        await Assert.ThrowsAsync<ArgumentException>(() => client.RepeatAsync(query));
        var mutation = await client.DeleteNetworkAsync(Clients.Ops);
        await Assert.ThrowsAsync<ArgumentException>(() => other.RepeatAsync(mutation));
    }

    // The model keeps every request, and checks each new stamp against all of them.
    [Fact]
    public async Task No_request_settles_an_open_one_of_its_caller_or_a_recent_unknown_one()
    {
        const int Kept = 8;
        var random = new Random(1);
        var session = new ClientSession(42, Kept);
        List<RequestStamp> open = [], unknown = [];
        for (var step = 0; step < 5_000; step++)
        {
            var stamp = await BeginAsync(session, CallerKey.Of(Actor.ForNode(new((uint)random.Next(1, 4)))));
            var releases = random.Next(4) == 0;
            if (releases) stamp = session.ReleaseOutcomes(stamp);
            open.Add(stamp);
            unknown.RemoveAll(request => request.Id.Sequence + Kept < stamp.Id.Sequence);
            var oldestNeeded = open.Where(request => request.Caller == stamp.Caller).Concat(unknown).Min(request => request.Id.Sequence);
            Assert.InRange(stamp.Settled ?? 0, releases ? oldestNeeded - 1 : 0, oldestNeeded - 1);

            foreach (var ended in open.Where(_ => random.Next(5) == 0).ToList())
            {
                var isUnknown = random.Next(10) == 0;
                session.End(ended, isUnknown);
                open.Remove(ended);
                if (isUnknown) unknown.Add(ended);
            }
        }
    }

    private static ValueTask<RequestStamp> BeginAsync(ClientSession session, CallerKey caller = default) =>
        session.BeginAsync(caller, new(TimeProvider.System, Wait.Limit, Restarts: false), default);
}
