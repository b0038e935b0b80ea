using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Client;

namespace Membership.Benchmarks.Cluster;

/// <summary>Measures joins in transactions beside single joins, and the time for which a transaction at the limit delays another caller.</summary>
internal static class TransactionsBenchmark
{
    private const int Callers = 256;
    private const int Nodes = 400;
    private const int StepsMax = 1000;

    // With this size, the values of one transaction nearly fill a request.
    private const int LargeValueBytes = 4000;

    // Four processes compile their code on the same cores. This takes several rounds.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(45);

    private static readonly Figure Gain = new("transaction_joins_vs_single", "x", "5");

    // The first node owns all networks.
    private static readonly (NodeId Node, NetworkId Network)[] Pairs =
        [.. from node in Enumerable.Range(2, Nodes) from network in Enumerable.Range(1, LoadedCluster.Networks) select (new NodeId((uint)node), new NetworkId((ushort)network))];

    public static async Task<int> RunAsync(Options options)
    {
        await using var cluster = await LoadedCluster.StartAsync(options);
        var port = await cluster.LeaderPortAsync();
        MembershipClient[] clients = [.. Enumerable.Range(0, 4).Select(_ => LoadProcess.Connect(port))];
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < WarmUp;) await RunRoundAsync(clients);
        if (options.Wants("joins")) await CompareJoinsAsync(clients, options.Rounds(full: 5, quick: 2));
        if (options.Wants("delay"))
        {
            var (rounds, text) = (options.Rounds(full: 20, quick: 5), new string('x', LargeValueBytes));
            await MeasureDelayAsync("joins", clients, rounds, (all, pair, round) =>
                round % 2 == 0 ? all.JoinNetwork(pair.Node, pair.Network) : all.LeaveNetwork(pair.Node, pair.Network));
            await MeasureDelayAsync("4_mb", clients, rounds, (all, pair, round) => all.SetValue(pair.Network, $"of-{pair.Node}", text + round));
        }

        foreach (var client in clients) await client.DisposeAsync();
        return 0;
    }

    private static async Task CompareJoinsAsync(MembershipClient[] clients, int rounds)
    {
        List<(double Single, double Together)> rates = [];
        while (rates.Count < rounds) rates.Add(await RunRoundAsync(clients));
        Console.WriteLine($"single joins a second, {Callers} callers: {new Spread(rates.Select(rate => rate.Single)).ToText()}");
        Console.WriteLine($"joins a second in transactions of 100, {Callers} callers: {new Spread(rates.Select(rate => rate.Together)).ToText()}");
        Gain.Print(new Spread(rates.Select(rate => rate.Together / rate.Single)));
    }

    // Returns the joins a second of both kinds. The members leave again, which is not timed.
    private static async Task<(double Single, double Together)> RunRoundAsync(MembershipClient[] clients)
    {
        var single = await TimeAsync(Pairs, async (pair, i) => (await clients[i % clients.Length].JoinNetworkAsync(pair.Node, pair.Network)).Require());
        await LeaveAsync(clients);
        var together = await InTransactionsAsync(clients, (all, pair) => all.JoinNetwork(pair.Node, pair.Network));
        await LeaveAsync(clients);
        return (Pairs.Length / single.TotalSeconds, Pairs.Length / together.TotalSeconds);
    }

    private static Task<TimeSpan> LeaveAsync(MembershipClient[] clients) => InTransactionsAsync(clients, (all, pair) => all.LeaveNetwork(pair.Node, pair.Network));

    private static Task<TimeSpan> InTransactionsAsync(MembershipClient[] clients, Func<Transaction, (NodeId Node, NetworkId Network), Transaction> add) => TimeAsync(
        [.. Pairs.Chunk(100)], async (some, i) => (await clients[i % clients.Length].RunTransactionAsync(some.Aggregate(new Transaction(), add))).Require());

    private static async Task<TimeSpan> TimeAsync<T>(T[] items, Func<T, int, Task> send)
    {
        var (start, next) = (Stopwatch.GetTimestamp(), -1);
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(caller => Task.Run(async () =>
        {
            while (Interlocked.Increment(ref next) is var place && place < items.Length) await send(items[place], caller);
        })));
        return Stopwatch.GetElapsedTime(start);
    }

    // Another caller makes one change after another. Its longest change during a transaction counts. The first four rounds warm the processes up.
    private static async Task MeasureDelayAsync(
        string name, MembershipClient[] clients, int rounds, Func<Transaction, (NodeId Node, NetworkId Network), int, Transaction> add)
    {
        List<double> longest = [];
        for (var round = 0; round < 4 + rounds + (rounds % 2); round++)
        {
            var transaction = Pairs.Take(StepsMax).Aggregate(new Transaction(), (all, pair) => add(all, pair, round));
            var running = Task.Run(() => clients[0].RunTransactionAsync(transaction));
            var max = TimeSpan.Zero;
            do
            {
                var start = Stopwatch.GetTimestamp();
                (await clients[1].SetMemberTagsAsync(new(1), new(1), [$"t{start}"])).Require();
                max = TimeSpan.FromTicks(Math.Max(max.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
            }
            while (!running.IsCompleted);
            (await running).Require();
            if (round >= 4) longest.Add(max.TotalMilliseconds);
        }

        new Figure($"delay_by_1000_steps_{name}", "ms", "<=20").Print(new Spread(longest));
    }
}
