using Membership.Cluster.Tests.Faults.Histories;
using Membership.Simulator.Cluster;

namespace Membership.Simulator.Actors;

/// <summary>The clients of a run, and their history.</summary>
internal sealed class Users(SimulatedCluster cluster)
{
    private const int ClientCount = 3;

    private readonly Keys _keys = new();
    private readonly EventUsers _events = new(cluster);
    private readonly List<Operation> _operations = [];
    private int _clients;
    private long _lastStamp;

    public Workload Workload { get; private set; } = null!;

    public IReadOnlyList<Operation> Operations => _operations;

    /// <summary>Creates the nodes and the network that the clients compete for.</summary>
    public async Task PrepareAsync()
    {
        var client = NewClient();
        var nodes = new List<uint>();
        while (nodes.Count < 5) nodes.Add((await client.ChangeAsync(new RegisterNode(_keys.Next()))).Node.Value);

        // The workload expects a token for the first network, so the clients use the second one.
        await client.ChangeAsync(new CreateNetwork { Creator = new(nodes[0]), Name = "first", JoinRule = JoinRule.Open, Enterprise = false });
        var network = await client.ChangeAsync(new CreateNetwork { Creator = new(nodes[0]), Name = "second", Enterprise = true, JoinRule = JoinRule.Open });
        Workload = new(new Dictionary<uint, uint> { [network.Network.Value] = nodes[0] }, nodes[..^1], nodes[^1..]);
    }

    /// <summary>Sends requests until the given time.</summary>
    public Task RunAsync(TimeSpan until)
    {
        var ballast = cluster.Setting.HasLargeEntries ? NewClient().WriteBallastAsync(until) : Task.CompletedTask;
        var guests = _events.RunAsync(NewClient(), _keys, until);
        return Task.WhenAll([ballast, guests, .. Enumerable.Range(0, ClientCount).Select(number => RunAsync(NewClient(), number, until))]);
    }

    /// <summary>Lets nodes race for a join key.</summary>
    public Task RaceAsync() => new KeyRace(cluster, NewClient, _keys).RunAsync();

    /// <summary>Makes one more change, reads every object, and waits for the last events. Repeats each request until it is answered.</summary>
    public async Task FinishAsync()
    {
        var client = NewClient();
        await client.ChangeAsync(new RegisterNode(_keys.Next()));
        foreach (var request in Workload.ReadAll())
        {
            while (await AskAsync(client, ClientCount, request) == ReplyKind.NothingHappened) await cluster.WaitAsync(10, 100);
        }

        await _events.FinishAsync(client);
    }

    private Client NewClient() => new(cluster, _clients++, _keys);

    // A client that waits for a cut-off replica would miss the moments after a change of leader. So reads do not wait for each other.
    private async Task RunAsync(Client client, int number, TimeSpan until)
    {
        var reads = new List<Task>();
        while (cluster.Time.Now < until)
        {
            var request = Workload.Draw(cluster.Chance);
            if (request.IsRead) reads.Add(AskAsync(client, number, request));
            else await AskAsync(client, number, request);
            await cluster.WaitAsync(0, 150);
        }

        await Task.WhenAll(reads);
    }

    private async Task<ReplyKind> AskAsync(Client client, int number, Request request)
    {
        var start = Stamp();
        var reply = await client.AskAsync(request);
        _operations.Add(new(number, request, reply, start, Stamp()));
        cluster.Trace.Count(reply.Kind switch { ReplyKind.Unknown => "unknown outcomes", ReplyKind.NothingHappened => "failed requests", _ => "answers" });
        if (cluster.Trace.IsOn) cluster.Trace.Write($"client {number}", $"{request} -> {reply.Kind} {reply.Text} {reply.RequestId}");
        return reply.Kind;
    }

    // The time in the unit of a history. Events of one step get different times, so that their order is kept.
    private long Stamp() => _lastStamp = long.Max(_lastStamp + 1, (long)(cluster.Time.Now.TotalSeconds * System.Diagnostics.Stopwatch.Frequency));
}
