using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Cluster.Tests.Faults.Histories;
using Membership.Protocol.Signing;
using Membership.Replication;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Starts a cluster, applies faults under load, and checks the history.</summary>
/// <param name="seed">Determines all faults and all requests.</param>
/// <param name="size">The numbers of replicas.</param>
/// <param name="folder">The folder for data, logs and the history.</param>
/// <param name="counts">Counts events.</param>
internal sealed class FaultRun(int seed, ClusterSize size, string folder, RunCounts counts) : IAsyncDisposable
{
    private const int ClientCount = 6;
    private const int NodeCount = 8;
    private const int NetworkCount = 3;
    private const int FaultsPerLongPause = 10;
    private const int ReaderSalt = 0x5EAD;

    // The number in the history for single requests. The clients of the two readers come before it.
    private const int Visitor = ClientCount + 2;

    // More than the clients can have under way, so most of these requests begin after the wait has begun.
    private const int ProgressMin = 3 * ClientCount;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);

    // After clocks are corrected, the library guarantees that signed requests work within this time.
    private static readonly TimeSpan SignedLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RequestPause = TimeSpan.FromMilliseconds(25);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Dictionary<uint, NodeKey> _keys = [];
    private readonly List<RegistryClient> _registries = [];
    private readonly ConcurrentQueue<string> _violations = new();
    private readonly StreamWriter _journal = new(Path.Combine(folder, "faults.log")) { AutoFlush = true };

    /// <summary>Applies random combinations of faults, and returns all violations.</summary>
    /// <param name="faults">The number of process faults, which come one after another. Clocks, disks and links change in the meantime.</param>
    public Task<IReadOnlyList<string>> RunAsync(int faults) =>
        RunAsync(keepsBootstrap: seed % 2 == 0, (cluster, longPause) => ApplyFaultsAsync(cluster, longPause, faults));

    /// <summary>Applies the faults of a test, and returns all violations. All voters must run at the end of the faults.</summary>
    public Task<IReadOnlyList<string>> RunAsync(Func<FaultCluster, Task> faults) => RunAsync(keepsBootstrap: false, (cluster, _) => faults(cluster));

    /// <summary>Waits until the cluster has acknowledged further changes, and has answered further reads.</summary>
    public Task WaitForServiceAsync()
    {
        var (changes, reads) = Served();
        return Wait.UntilAsync(() => Served() is var now && now.Changes >= changes + ProgressMin && now.Reads >= reads + ProgressMin, "changes and reads");

        (int Changes, int Reads) Served() => (_registries.Sum(registry => registry.Changes), _registries.Sum(registry => registry.Reads));
    }

    /// <summary>Writes a line to the journal.</summary>
    public void Say(string line)
    {
        lock (_journal) _journal.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {_clock.Elapsed.TotalSeconds,7:F2} s  {line}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var key in _keys.Values) key.Dispose();
        await _journal.DisposeAsync();
    }

    private async Task<IReadOnlyList<string>> RunAsync(bool keepsBootstrap, Func<FaultCluster, LongPause, Task> faults)
    {
        Say($"seed {seed}, {size.Founders} voters{(size.HasReaders ? " and readers" : "")}");
        try
        {
            await using var cluster = await FaultCluster.StartAsync(folder, size, keepsBootstrap, StartLimit);
            cluster.Ended = replica =>
            {
                counts.Add(Counted.Restarts);
                _violations.Enqueue($"Nothing was wrong for long, and replica {replica.Id} ended by itself, {replica.LastOutput}");
                Say(_violations.Last());
            };
            await RunAsync(cluster, faults);
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException or MembershipRequestException or IOException)
        {
            _violations.Enqueue(e.Message);
        }

        foreach (var violation in _violations) Say($"VIOLATION {violation}");
        counts.Add(Counted.Violations, _violations.Count);
        return [.. _violations];
    }

    private async Task RunAsync(FaultCluster cluster, Func<FaultCluster, LongPause, Task> faults)
    {
        var workload = await SetAsync(cluster);
        var clients = new Clients(workload, seed);
        _registries.AddRange(Enumerable.Range(0, ClientCount).Select(first => new RegistryClient(cluster.MakeClient(first), _keys)));
        _registries.AddRange(cluster.Readers.Select(reader => new RegistryClient(cluster.MakeClient(reader), _keys)));
        using var stop = new CancellationTokenSource();
        var asking = clients.RunAsync(_registries, int.MaxValue, RequestPause, stop.Token);
        try
        {
            await faults(cluster, new(cluster, first => VisitAsync(cluster, clients, workload, first), Say));
            foreach (var replica in cluster.Serving) await cluster.WaitForRecoveryAsync(replica, StartLimit);
            foreach (var replica in cluster.Serving) await WaitForSignedChangeAsync(cluster, clients, workload, replica);
        }
        finally
        {
            await stop.CancelAsync();
            await asking;
            await File.WriteAllLinesAsync(Path.Combine(folder, "history.txt"), clients.Operations.OrderBy(operation => operation.Start).Select(one => $"{one}"));
            foreach (var registry in _registries) await registry.DisposeAsync();
        }

        await CheckAsync(cluster, clients, workload);
    }

    private async Task<Workload> SetAsync(FaultCluster cluster)
    {
        await using var admin = cluster.MakeClient(0);
        var nodes = new List<uint>();
        for (var i = 0; i <= NodeCount; i++)
        {
            var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
            var node = (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
            _keys.Add(node.Value, key);
            nodes.Add(node.Value);
        }

        var networks = new Dictionary<uint, uint>();
        foreach (var creator in nodes.Take(NetworkCount))
        {
            var network = new NewNetwork { Creator = new(creator), Name = $"n{creator}", Enterprise = true, JoinRule = JoinRule.Open };
            if (networks.Count == 0) network = network with { JoinRule = JoinRule.Token, JoinToken = RegistryClient.JoinToken };
            networks.Add((await admin.CreateNetworkAsync(network)).Require().Network.Value, creator);
        }

        return new(networks, nodes[..NodeCount], nodes[NodeCount..]);
    }

    private async Task ApplyFaultsAsync(FaultCluster cluster, LongPause longPause, int faults)
    {
        var random = new Random(seed);
        var processes = new ProcessFaults(cluster, new(random.Next()), counts, Say, CheckExitCode);
        var environment = new EnvironmentFaults(cluster, new(random.Next()), counts, Say);

        // The readers draw nothing from the first generator, so a seed gives the voters the same faults with and without them.
        var readers = new ReaderFaults(cluster, new(seed ^ ReaderSalt), counts, Say);
        for (var i = 0; i < faults; i++)
        {
            var around = random.Next(2) == 0 ? environment.NextAsync() : Task.CompletedTask;
            await Task.WhenAll(processes.NextAsync(), readers.NextAsync(), around);
            if (i % FaultsPerLongPause != 0) continue;
            await longPause.RunAsync(random.Next(cluster.Replicas.Count));
            counts.Add(Counted.LongPauses);
        }
    }

    // A client with one request, like the command line. Each rotation changes the state, so a second execution shows.
    private async Task<Reply> VisitAsync(FaultCluster cluster, Clients clients, Workload workload, int first)
    {
        await using var registry = new RegistryClient(cluster.MakeClient(first), _keys);
        return await clients.AskAsync(registry, Visitor, new(Command.RotateKey, 0, workload.RotatingNodes[0]));
    }

    // Each replica is tested with a client that knows only that replica.
    private async Task WaitForSignedChangeAsync(FaultCluster cluster, Clients clients, Workload workload, ReplicaUnderTest replica)
    {
        await using var registry = new RegistryClient(cluster.MakeClient(replica), _keys);
        var (network, creator) = workload.Networks.First();
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var reply = await clients.AskAsync(registry, Visitor, new(Command.Join, network, creator, creator));
            if (reply.Kind is ReplyKind.Done or ReplyKind.Refused) return;
            if (clock.Elapsed > SignedLimit)
                throw new TimeoutException($"Nothing is wrong any more, and {replica.Id} takes no signed change after {clock.Elapsed.TotalSeconds:F0} s: {reply.Text}");
            await Task.Delay(RequestPause);
        }
    }

    private async Task CheckAsync(FaultCluster cluster, Clients clients, Workload workload)
    {
        foreach (var replica in cluster.Serving)
        {
            await using var registry = new RegistryClient(cluster.MakeClient(replica), _keys);
            if (!await clients.ReadAllAsync(registry, Visitor)) _violations.Enqueue($"Nothing is wrong any more, and {replica.Id} does not answer reads.");
        }

        var end = new FinalState(await cluster.WaitForDigestsAsync(), await cluster.ReadTrailAsync());
        var operations = clients.Operations;
        counts.Add(Counted.Operations, operations.Count);
        counts.Add(Counted.ReadsChecked, operations.Count(operation => operation.Request.IsRead && operation.Answer is not null));
        counts.Add(Counted.ReadsAtReaders, _registries.Skip(ClientCount).Sum(registry => registry.Reads));
        counts.Add(Counted.ChangesAtReaders, _registries.Skip(ClientCount).Sum(registry => registry.Changes));
        var transactions = operations.Where(operation => operation.Request.Command == Command.Transaction).ToArray();
        counts.Add(Counted.TransactionsDone, transactions.Count(operation => operation.Reply.Kind == ReplyKind.Done));
        counts.Add(Counted.TransactionsRefused, transactions.Count(operation => operation.Reply.Kind == ReplyKind.Refused));
        counts.Add(Counted.UnknownOutcomes, operations.Count(operation => operation.Reply.Kind == ReplyKind.Unknown));
        var clock = Stopwatch.StartNew();
        foreach (var violation in HistoryCheck.FindViolations(workload, operations, end)) _violations.Enqueue(violation);
        Say($"{operations.Count} operations checked in {clock.Elapsed.TotalSeconds:F1} s");
    }

    // A supervisor restarts a replica after exit code 75, and an operator must act after 78. Any other code tells neither what to do.
    private void CheckExitCode(ReplicaUnderTest replica)
    {
        if (replica.ExitCode is not (ReplicaExitCode.TryAgain or ReplicaExitCode.NeedsOperator))
            _violations.Enqueue($"Damaged files ended replica {replica.Id} with {replica.LastOutput}");
    }
}
