using System.Collections.Immutable;
using System.Diagnostics;
using Membership.Client;
using Membership.Cluster.Tests.Faults.Histories;
using Membership.Protocol.Answers;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Replica processes, the network between them, and an operator's actions.</summary>
internal sealed class FaultCluster : ProcessCluster
{
    public const string ClusterId = "faults";

    private static readonly string[] VoterIds = ["a", "b", "c", "d", "e"];
    private static readonly string[] ReaderIds = ["x", "y"];
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RestartLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ShiftedTime _clientTime = new();
    private readonly MembershipClient _operator;
    private readonly CancellationTokenSource _stop = new();
    private Task _supervisor = Task.CompletedTask;

    private FaultCluster(string folder, string[] voters, string[] readers)
        : base([.. voters, .. readers], folder)
    {
        (Launcher, KeepsFolder) = (launch => launch.Run(ChildProcess.Built("Membership.FaultReplica")), true);
        (Settings["--election-ms"], Settings["--snapshot-bytes"]) = ("500-1000", "65536");

        // The model does not hide a closed network from other nodes.
        Settings["--directory"] = "open";
        Replicas = [.. voters.Select(id => Create(id, voters, source: null))];
        Readers = [.. readers.Select((id, index) => Create(id, [.. voters, .. readers[..(index + 1)]], readers.ElementAtOrDefault(index - 1), "--reader"))];
        _operator = MakeClient(0);

        // The replica listens at its own ports, and the others know only the addresses of the faulty network.
        ReplicaUnderTest Create(string id, string[] known, string? source, params string[] more)
        {
            var own = PortsOf(id);
            Move(id, new(Network.Publish(id, own.Raft), Network.Publish(id, own.Peer), own.Wire));
            return new(this, id, ["--listen", $"{own.Raft}", "--listen-peers", $"{own.Peer}", .. more]) { List = known, Source = source };
        }
    }

    public FaultyNetwork Network { get; } = new();

    /// <summary>Called for each replica that ended unexpectedly.</summary>
    public Action<ReplicaUnderTest>? Ended { get; set; }

    /// <summary>The replicas that have a vote or can get one.</summary>
    public IReadOnlyList<ReplicaUnderTest> Replicas { get; }

    /// <summary>The readers. The first one copies the log from a voter, and the second one from the first.</summary>
    public IReadOnlyList<ReplicaUnderTest> Readers { get; }

    /// <summary>The voters and the readers.</summary>
    public IReadOnlyList<ReplicaUnderTest> Serving => [.. Voters, .. Readers];

    /// <summary>The replicas that are not spare.</summary>
    public IReadOnlyList<ReplicaUnderTest> Voters => [.. Replicas.Where(replica => !replica.IsSpare)];

    /// <summary>Starts the first replicas in empty folders.</summary>
    /// <param name="folder">The folder for all files.</param>
    /// <param name="size">The numbers of replicas.</param>
    /// <param name="keepsBootstrap">Whether the settings keep asking for a new cluster, as they do when an operator never edits them.</param>
    /// <param name="limit">The time limit.</param>
    public static async Task<FaultCluster> StartAsync(string folder, ClusterSize size, bool keepsBootstrap, TimeSpan limit)
    {
        var cluster = new FaultCluster(folder, VoterIds[..size.Replicas], size.HasReaders ? ReaderIds : []);
        try
        {
            foreach (var spare in cluster.Replicas.Skip(size.Founders)) spare.IsSpare = true;
            var founders = cluster.Voters;
            foreach (var replica in founders) (replica.Bootstraps, replica.List) = (true, VoterIds[..size.Founders]);
            var up = await Task.WhenAll(cluster.Serving.Select(replica => replica.StartAsync(limit)));
            if (!up.All(isUp => isUp))
                throw new InvalidOperationException($"No cluster: {string.Join("; ", cluster.Serving.Select(replica => replica.LastOutput))}");
            foreach (var replica in founders)
            {
                await cluster.WaitForRecoveryAsync(replica, limit, isNew: true);
                (replica.Bootstraps, replica.IsSupervised, replica.List) = (keepsBootstrap, true, VoterIds[..size.Replicas]);
            }

            foreach (var reader in cluster.Readers)
            {
                var address = $"{cluster.PortsOf(reader.Id).Peer}";
                await RepeatAsync("add", reader, () => cluster._operator.Within(ChangeLimit).AddReaderAsync(reader.Id, address), limit);
                reader.IsSupervised = true;
            }

            cluster._supervisor = cluster.SuperviseAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates a client with an admin token and its own session, which uses the given replica first.</summary>
    public MembershipClient MakeClient(int first) =>
        Connect(OptionsOf([.. Enumerable.Range(first, Replicas.Count).Select(i => Replicas[i % Replicas.Count].Id)]) with { AnswerLimit = AnswerLimit });

    /// <summary>Creates a client that knows only this replica. The client of a reader never moves to a voter.</summary>
    public MembershipClient MakeClient(ReplicaUnderTest replica) => Connect(OptionsOf(replica.Id) with { LearnsReplicas = !Readers.Contains(replica) });

    /// <summary>Lets time pass at once for all replicas and clients.</summary>
    public void Skip(TimeSpan time)
    {
        foreach (var replica in Replicas.Concat(Readers)) replica.Skip(time);
        _clientTime.Advance(time);
    }

    /// <summary>Waits until a replica reports that it votes or has its source, has applied everything that was committed before, and has no problem.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="limit">The time limit.</param>
    /// <param name="isNew">Whether the replica may still be waiting for its vote.</param>
    /// <returns>False when the replica ended without supervision, or reports that an operator must act.</returns>
    /// <exception cref="TimeoutException">The replica neither recovered nor reported a reason.</exception>
    public async Task<bool> WaitForRecoveryAsync(ReplicaUnderTest replica, TimeSpan limit, bool isNew = false)
    {
        await using var client = MakeClient(replica);
        var clock = Stopwatch.StartNew();
        long? committed = null;
        var seen = "it does not answer";
        while (clock.Elapsed < limit)
        {
            if (replica is { HasEnded: true, IsSupervised: false }) return false;
            if (await client.Within(AnswerLimit).GetClusterStatusAsync() is Done<ImmutableArray<ReplicaAnswer>> { Answer: var all })
            {
                committed ??= all.Max(one => one.Progress?.CommitIndex);
                if (all.FirstOrDefault(one => one.Replica == replica.Id) is { } own)
                {
                    seen = $"{own.Role} {string.Join(',', own.Health)} at {own.Progress?.AppliedIndex} of {committed} {own.Source}";
                    if (!isNew && own.Health.Contains("no_vote")) return false;
                    var hasRole = own.Role is "leader" or "follower" || (own is { Role: "reader", Source: { } source } && source == (replica.Source ?? source));
                    if (own.Health.IsEmpty && hasRole && own.Progress?.AppliedIndex >= committed) return true;
                }
            }

            await Task.Delay(Pause);
        }

        throw new TimeoutException($"Replica {replica.Id} is not whole after {limit.TotalSeconds:F0} s: {seen}. {replica.LastOutput}");
    }

    /// <summary>
    /// Does what an operator does with a replica that refuses its folder: removes it from the cluster, empties the folder, and starts and adds it
    /// again.
    /// </summary>
    public async Task ReplaceAsync(ReplicaUnderTest replica, TimeSpan limit)
    {
        await RepeatAsync("remove", replica, () => RemoveAsync(replica), limit);
        await EnlistAsync(replica, limit);
    }

    /// <summary>Removes a voter from the cluster, and ends its process.</summary>
    public async Task RetireAsync(ReplicaUnderTest replica, TimeSpan limit)
    {
        replica.IsSupervised = false;
        await RepeatAsync("remove", replica, () => RemoveAsync(replica), limit);
        await KillAsync(replica.Id);
        replica.IsSpare = true;
    }

    /// <summary>Starts a replica in an empty folder, and adds it to the cluster.</summary>
    public async Task EnlistAsync(ReplicaUnderTest replica, TimeSpan limit)
    {
        await WipeAsync(replica, limit);
        (replica.IsSupervised, replica.IsSpare) = (true, false);
        await RepeatAsync("add", replica, () => AddAsync(replica), limit);
        if (!await WaitForRecoveryAsync(replica, limit, isNew: true)) throw new InvalidOperationException($"Replica {replica.Id} was added and is not whole: {replica.LastOutput}");
    }

    /// <summary>Kills a replica, and starts it in an empty folder.</summary>
    public async Task WipeAsync(ReplicaUnderTest replica, TimeSpan limit)
    {
        await KillAsync(replica.Id);
        Wipe(replica.Id);
        if (!await replica.StartAsync(limit)) throw new InvalidOperationException($"Replica {replica.Id} does not start in an empty folder: {replica.LastOutput}");
    }

    public Task<ClientOutcome<ulong>> RemoveAsync(ReplicaUnderTest replica) => _operator.Within(ChangeLimit).RemoveReplicaAsync(replica.Id);

    public Task<ClientOutcome<ulong>> AddAsync(ReplicaUnderTest replica) =>
        _operator.Within(ChangeLimit).AddReplicaAsync(replica.Id, $"{PortsOf(replica.Id).Raft}", $"{PortsOf(replica.Id).Peer}");

    public Task<ClientOutcome<ulong>> TransferAsync(ReplicaUnderTest replica) => _operator.Within(ChangeLimit).TransferLeadershipAsync(replica.Id);

    /// <summary>Waits until all voters and readers have applied the same entries, and returns their digests.</summary>
    public async Task<IReadOnlyDictionary<string, string>> WaitForDigestsAsync() =>
        (await WaitForAsync(all => all.Length == Serving.Count && all.DistinctBy(status => status.AppliedIndex).Count() == 1, "the replicas to get level"))
            .ToDictionary(status => status.Replica, status => status.Digest);

    /// <summary>Waits until the cluster reports these numbers of voters.</summary>
    public Task WaitForToleranceAsync(FaultTolerance expected) => Wait.ForAsync(
        async () => await _operator.GetClusterStatusAsync() is Done<ImmutableArray<ReplicaAnswer>> done ? ReplicaAnswer.ToleranceOf(done.Answer) : null,
        expected.Equals,
        $"the report '{expected}'");

    /// <summary>Returns all changes so far from the audit trail.</summary>
    public async Task<IReadOnlyList<AppliedChange>> ReadTrailAsync()
    {
        var trail = new List<AppliedChange>();
        await foreach (var entry in _operator.EnumerateAuditAsync())
        {
            if (entry.RequestId is { } request) trail.Add(new($"{request}", entry.Revision));
        }

        return trail;
    }

    public override async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _supervisor;
        _stop.Dispose();
        await _operator.DisposeAsync();
        await base.DisposeAsync();
        await Network.DisposeAsync();
    }

    // The clients keep the default limits, so that some outcomes stay unknown.
    private MembershipClientOptions OptionsOf(params string[] ids) =>
        new() { Cluster = ClusterId, Replicas = ClientOptions(ClusterId, ids).Replicas, TimeProvider = _clientTime };

    // Restarts each replica that ended unexpectedly, on its unchanged folder.
    private async Task SuperviseAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            foreach (var replica in Replicas.Concat(Readers).Where(replica => replica is { HasEnded: true, IsSupervised: true }))
            {
                Ended?.Invoke(replica);
                try
                {
                    await replica.StartAsync(RestartLimit);
                }
                catch (TimeoutException)
                {
                    await KillAsync(replica.Id);
                }
            }

            await Task.Delay(Pause, CancellationToken.None);
        }
    }

    private static async Task RepeatAsync(string what, ReplicaUnderTest replica, Func<Task<ClientOutcome<ulong>>> change, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var outcome = await change();
            if (outcome is Done<ulong>) return;
            if (clock.Elapsed > limit) throw new TimeoutException($"An operator cannot {what} {replica.Id} within {limit.TotalSeconds:F0} s: {outcome}");
            await Task.Delay(Pause);
        }
    }
}

/// <summary>The size of a <see cref="FaultCluster"/>.</summary>
/// <param name="Replicas">The number of replicas that have addresses, at most five.</param>
/// <param name="Founders">The number of replicas that found the cluster. The others are spare.</param>
/// <param name="HasReaders">Whether the cluster also has two readers.</param>
internal readonly record struct ClusterSize(int Replicas, int Founders, bool HasReaders = false)
{
    /// <summary>Returns the size of a cluster without spare replicas.</summary>
    public static ClusterSize Of(int voters, bool hasReaders = false) => new(voters, voters, hasReaders);
}
