namespace Membership.Registry.Tests.Endpoint;

public sealed class OrderTests
{
    [Fact]
    public async Task Answers_have_the_order_of_the_requests()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        var random = new Random(17);
        var frames = new List<byte>();
        for (var i = 0; i < 1_000; i++)
        {
            frames.AddRange(RawClient.Frame(random.Next(3) switch
            {
                0 => Json.Rename(i),
                1 => Json.ListNetworks(i),
                _ => Json.Status(i),
            }));
        }

        var sending = client.SendAsync(frames.ToArray());
        for (var i = 0u; i < 1_000; i++) Assert.Equal(i, (await client.AnswerAsync()).Revision);
        await sending;
        Assert.Equal(1_000, server.Handlers.Begun.Count);
    }

    [Fact]
    public async Task Queries_and_mutations_wait_for_each_other()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        server.Handlers.Hold("list_networks");
        await client.SendTogetherAsync(Json.Rename(1), Json.ListNetworks(2));
        await client.SendTogetherAsync(Json.ListNetworks(3), Json.Rename(4));
        await Wait.UntilAsync(() => server.Handlers.Running > 0, "the first request");
        using var other = await server.ConnectAsync();
        await other.AskAsync(Json.Status(9));
        Assert.Equal([Json.Rename(1), Json.Status(9)], server.Handlers.Begun.Order());

        server.Handlers.Release("rename_network");
        await Wait.UntilAsync(() => server.Handlers.Running == 2, "both queries side by side");
        await other.AskAsync(Json.Status(9));
        Assert.Equal(4, server.Handlers.Begun.Count(text => text != Json.Status(9)) + 1);

        server.Handlers.Release("list_networks");
        for (var i = 1u; i <= 4; i++) Assert.Equal(i, (await client.AnswerAsync()).Revision);
    }

    [Fact]
    public async Task A_mutation_waits_until_the_previous_one_is_proposed()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        for (var i = 0; i < 50; i++) await client.SendAsync(Json.Rename(i));
        for (var i = 0u; i < 50; i++) Assert.Equal(i, (await client.AnswerAsync()).Revision);
        Assert.Equal(1, server.Handlers.RunningMax);
        Assert.Equal(Enumerable.Range(0, 50).Select(Json.Rename), server.Handlers.Begun);
    }

    [Fact]
    public async Task Mutations_do_not_wait_for_outcomes_but_queries_do()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.ProposesAtOnce = true;
        server.Handlers.Hold("rename_network");
        for (var i = 0; i < 50; i++) await client.SendAsync(Json.Rename(i));
        await client.SendAsync(Json.Status(50));
        await Wait.UntilAsync(() => server.Handlers.Running == 50, "all of them");
        await server.AssertServesAsync();
        Assert.Equal(Enumerable.Range(0, 50).Select(Json.Rename), server.Handlers.Begun.Take(50));
        Assert.DoesNotContain(Json.Status(50), server.Handlers.Begun);
        server.Handlers.Release("rename_network");
        for (var i = 0u; i <= 50; i++) Assert.Equal(i, (await client.AnswerAsync()).Revision);
    }

    [Fact]
    public async Task A_fast_answer_waits_for_a_slow_earlier_one()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("list_networks");
        await client.SendTogetherAsync(Json.ListNetworks(1), Json.Status(2));
        await Wait.UntilAsync(() => server.Handlers.Begun.Count == 2, "both");
        var first = client.AnswerAsync();
        Assert.False(first.IsCompleted);
        server.Handlers.Release("list_networks");
        Assert.Equal(1u, (await first).Revision);
        Assert.Equal(2u, (await client.AnswerAsync()).Revision);
    }

    [Fact]
    public async Task Numbered_queries_and_mutations_do_not_wait_for_each_other()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        await client.SendTogetherAsync(Json.Call(7, Json.Rename(1)), Json.Call(8, Json.Status(2)), Json.Call(6, Json.ListNetworks(3)));
        var answers = new[] { await client.AnswerAsync(), await client.AnswerAsync() }.OrderBy(answer => answer.Revision).ToArray();
        Assert.Equal([(2ul, 8ul), (3ul, 6ul)], answers.Select(answer => (answer.Revision, answer.Call)));
        server.Handlers.Release("rename_network");
        var last = await client.AnswerAsync();
        Assert.Equal((1ul, 7ul), (last.Revision, last.Call));

        server.Handlers.Hold("list_networks");
        await client.SendTogetherAsync(Json.Call(9, Json.ListNetworks(4)), Json.Call(10, Json.Rename(5)));
        Assert.Equal(10ul, (await client.AnswerAsync()).Call);
        server.Handlers.Release("list_networks");
        Assert.Equal(9ul, (await client.AnswerAsync()).Call);
    }

    [Fact]
    public async Task A_numbered_mutation_overtakes_an_earlier_one_only_if_it_asks_for_any_order()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        const string leave = """{"type":"leave_network","network_id":1,"node_id":1}""";
        await client.SendTogetherAsync(Json.Call(1, Json.Rename(1)), Json.Call(2, leave), Json.Call(3, $"{leave[..^1]},\"any_order\":true}}"));
        Assert.Equal(3ul, (await client.AnswerAsync()).Call);
        Assert.Equal(2, server.Handlers.Begun.Count);
        server.Handlers.Release("rename_network");
        Assert.Equal((1ul, 2ul), ((await client.AnswerAsync()).Call, (await client.AnswerAsync()).Call));
    }

    [Fact]
    public async Task An_answer_without_a_call_number_belongs_to_the_oldest_request()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        await client.SendTogetherAsync(Json.Call(1, Json.Rename(1)), Json.Call(2, Json.Status(2)), """{"type":"none","call":3}""", "{");
        Assert.Equal(2ul, (await client.AnswerAsync()).Call);
        Assert.Equal((Code.UnknownCommand, 3ul), await client.AnswerAsync() is var unknown ? (unknown.Code!.Value, unknown.Call!.Value) : default);
        var next = client.AnswerAsync();
        await server.AssertServesAsync();
        Assert.False(next.IsCompleted);
        server.Handlers.Release("rename_network");
        Assert.Equal(1ul, (await next).Call);
        var refused = await client.AnswerAsync();
        Assert.Equal((Code.InvalidJson, null), (refused.Code, refused.Call));
    }

    [Fact]
    public async Task A_connection_has_at_most_64_queries_in_flight()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("list_networks");
        for (var i = 0; i < 200; i++) await client.SendAsync(Json.ListNetworks(i));
        await Wait.UntilAsync(() => server.Handlers.Running == 64, "64 of them");
        await server.AssertServesAsync();
        Assert.Equal(64, server.Handlers.Running);
        server.Handlers.Release("list_networks");
        for (var i = 0u; i < 200; i++) Assert.Equal(i, (await client.AnswerAsync()).Revision);
        Assert.InRange(server.Handlers.RunningMax, 64, 65);
    }

    [Fact]
    public async Task A_connection_that_waits_for_events_starts_no_other_request()
    {
        await using var server = await TestServer.StartAsync();
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("watch");
        await client.SendTogetherAsync(Json.Watch(1), Json.Status(2));
        await Wait.UntilAsync(() => server.Handlers.Running == 1, "the watch");
        await server.AssertServesAsync();
        Assert.DoesNotContain(Json.Status(2), server.Handlers.Begun);
        server.Handlers.Release("watch");
        Assert.Equal(1u, (await client.AnswerAsync()).Revision);
        Assert.Equal(2u, (await client.AnswerAsync()).Revision);
    }

    [Fact]
    public async Task A_stop_answers_running_requests_and_cancels_waits_for_events()
    {
        await using var server = await TestServer.StartAsync();
        using var changing = await server.ConnectAsync();
        using var watching = await server.ConnectAsync();
        using var idle = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        server.Handlers.Hold("watch");
        await changing.SendAsync(Json.Rename(1));
        await watching.SendAsync(Json.Watch(1));
        await Wait.UntilAsync(() => server.Handlers.Running == 2, "both");

        // Closing the listener resets a connection that has not been accepted yet.
        await Wait.UntilAsync(() => server.Server.ConnectionCount == 3, "the idle connection");
        var stopping = server.Server.StopAsync();
        Assert.Null(await idle.ReceiveAsync());
        Assert.Equal(0, await watching.DrainAsync());
        Assert.Equal(1, server.Handlers.GivenUp);
        server.Handlers.Release("rename_network");
        Assert.Equal(1u, (await changing.AnswerAsync()).Revision);
        Assert.Null(await changing.ReceiveAsync());
        await stopping;
        await Assert.ThrowsAnyAsync<System.Net.Sockets.SocketException>(() => server.ConnectAsync());
    }
}
