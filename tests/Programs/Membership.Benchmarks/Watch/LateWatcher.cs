using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Benchmarks.State;
using Membership.Client;

namespace Membership.Benchmarks.Watch;

/// <summary>
/// Measures how long a watcher takes to catch up with a network of a million members that changes 1 000 times per second, when its events are gone.
/// </summary>
internal static class LateWatcher
{
    private const int Members = 1_000_000;
    private const int ChangesPerTick = 10;

    private static readonly Figure Result = new("watch_present_s", "s", "<=8");
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan InStep = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static async Task MeasureAsync(Options options)
    {
        await using var group = new ReplicaGroup(options, count: 1);
        var sample = new SampleState();
        var (first, network) = Fill(sample);
        var before = sample.State;
        sample.Register(1);
        await PreparedReplica.PrepareAsync(group, [before, sample.State]);
        await PreparedReplica.StartAsync(group, sample.State.Revision);
        await using var client = WatchProcess.Connect(group.WirePortOf(0));
        using var stop = new CancellationTokenSource();
        var changing = ChangeAsync(client, first, network, stop.Token);
        var times = new List<double>();
        for (var round = 0; round < options.Rounds(full: 3, quick: 1); round++) times.Add((await FollowAsync(client, network)).TotalSeconds);
        await stop.CancelAsync();
        Console.WriteLine($"{await changing:N0} concurrent changes per second");
        if (times.Max() >= Limit.TotalSeconds) Console.WriteLine($"a watcher did not recover within {Limit.TotalSeconds} s");
        Result.Print(new Spread(times));
    }

    private static (NodeId First, NetworkId Network) Fill(SampleState sample)
    {
        var first = sample.Register(Members);
        var network = sample.Create(first, "large");
        sample.Apply(Enumerable.Range(1, Members - 1).Select(i => (Mutation)new JoinNetwork(new(first.Value + (uint)i), network)));
        return (first, network);
    }

    // Returns the rate that was reached.
    private static async Task<double> ChangeAsync(MembershipClient client, NodeId first, NetworkId network, CancellationToken stop)
    {
        var (count, clock) = (0, Stopwatch.StartNew());
        using var timer = new PeriodicTimer(Tick);
        while (!stop.IsCancellationRequested)
        {
            await timer.WaitForNextTickAsync(CancellationToken.None);
            for (var i = 0; i < ChangesPerTick; i++) _ = TagAsync();
        }

        return count / clock.Elapsed.TotalSeconds;

        async Task TagAsync()
        {
            var node = new NodeId(first.Value + (uint)Random.Shared.Next(Members));
            if ((await client.SetMemberTagsAsync(network, node, [$"t{Random.Shared.Next()}"], cancel: CancellationToken.None)).Code == Code.Ok) Interlocked.Increment(ref count);
        }
    }

    // Watches from a revision whose events are gone until an event is recent. A refused watch starts again.
    private static async Task<TimeSpan> FollowAsync(MembershipClient client, NetworkId network)
    {
        var clock = Stopwatch.StartNew();
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            try
            {
                await foreach (var item in client.WatchAsync(1, new() { Network = network }, limit.Token))
                {
                    if (item is WatchedEvent happened && DateTimeOffset.UtcNow - happened.Time < InStep) return clock.Elapsed;
                }
            }
            catch (MembershipRequestException e)
            {
                Console.WriteLine($"after {clock.Elapsed.TotalSeconds:0.0} s: {e.Message}");
            }
            catch (OperationCanceledException)
            {
                return Limit;
            }
        }
    }
}
