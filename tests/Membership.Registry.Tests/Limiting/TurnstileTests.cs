using System.Collections.Concurrent;
using System.Net;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Throttling;

namespace Membership.Registry.Tests.Limiting;

/// <summary>New connections begin one at a time, so that a crowd of them never fills the queue of the thread pool.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class TurnstileTests(SharedReplica shared)
{
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _pool = [];

    public static TheoryData<string> Entrances => LimitTableTests.Entrances;

    [Fact]
    public void A_crowd_has_one_place_in_the_queue_of_the_pool_and_passes_in_order()
    {
        const int Crowd = 5_000;
        var turnstile = new Turnstile { Schedule = _pool.Enqueue };
        var passed = new List<int>();
        foreach (var number in Enumerable.Range(0, Crowd)) turnstile.OnCompleted(() => passed.Add(number));

        for (var turn = 0; turn < Crowd; turn++)
        {
            Assert.Equal((turn, 1), (passed.Count, _pool.Count));
            RunTurn();
        }

        Assert.Equal(Enumerable.Range(0, Crowd), passed);
        Assert.Empty(_pool);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_passes_while_the_one_before_it_still_runs(bool arrivesEarly)
    {
        var turnstile = new Turnstile { Schedule = _pool.Enqueue };
        var steps = new List<string>();
        turnstile.OnCompleted(() =>
        {
            if (!arrivesEarly) Arrive();
            RunTurn();
            steps.Add("the first has ended");
        });
        if (arrivesEarly) Arrive();

        RunTurn();

        Assert.Equal(["the second has passed", "the first has ended"], steps);

        void Arrive() => turnstile.OnCompleted(() => steps.Add("the second has passed"));
    }

    [Theory]
    [MemberData(nameof(Entrances))]
    public async Task A_new_connection_waits_for_its_turn_at_every_entrance(string name)
    {
        await using var entrance = await Entrance.StartAsync(name, shared.Host, new() { EndPoint = new(IPAddress.Loopback, 0) });
        entrance.Server.Services.Limits.Sources.Arrivals.Schedule = _pool.Enqueue;
        using var client = await entrance.ConnectAsync();
        var answer = client.AskAsync(entrance.Small());
        await Wait.UntilAsync(() => answer.IsCompleted || !_pool.IsEmpty, "a turn or an answer");
        Assert.False(answer.IsCompleted);

        await Task.Run(RunTurn);

        Assert.Equal(Code.Ok, await answer);
    }

    private void RunTurn()
    {
        Assert.True(_pool.TryDequeue(out var turn));
        turn.Execute();
    }
}
