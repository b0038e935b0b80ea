using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Cluster.Tests.Faults.Histories;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;
using ThreeNodeCluster;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Replica processes, the network between them, and an operator's actions.</summary>
internal sealed class FaultCluster : IAsyncDisposable
{
    private const string ClusterId = "faults";

    private static readonly string[] Ids = ["a", "b", "c", "d", "e"];
    private static readonly string[] ReaderIds = ["x", "y"];
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RestartLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly string _token = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly Dictionary<string, (IPEndPoint Raft, IPEndPoint Peer)> _addresses = [];
    private readonly ShiftedTime _clientTime = new();
    private readonly MembershipClient _operator;
    private readonly CancellationTokenSource _stop = new();
    private Task _supervisor = Task.CompletedTask;

    private FaultCluster(string folder, ClusterSize size)
    {
        var (voters, readers) = (Ids[..size.Replicas], size.HasReaders ? ReaderIds : []);
        var own = voters.Concat(readers).Zip(ReplicaPorts.Free(voters.Length + readers.Length)).ToDictionary(one => one.First, one => one.Second);
        foreach (var (id, ports) in own) _addresses[id] = (Network.Publish(id, ports.Raft), Network.Publish(id, ports.Peer));
        var (secret, tokens) = (Path.Combine(folder, "secret"), Path.Combine(folder, "tokens"));
        File.WriteAllBytes(secret, RandomNumberGenerator.GetBytes(32));
        File.WriteAllText(tokens, _token + "\n");
        Replicas = [.. voters.Select(id => Create(id, voters, source: null))];
        Readers = [.. readers.Select((id, index) => Create(id, [.. voters, .. readers[..(index + 1)]], readers.ElementAtOrDefault(index - 1), "--reader"))];
        _operator = MakeClient(0);

        ReplicaUnderTest Create(string id, string[] known, string? source, params string[] more) => new(id, Path.Combine(folder, id), own[id].Wire,
        [
            "--id", id, "--cluster", ClusterId, "--data", Path.Combine(folder, id),
            "--listen", $"{own[id].Raft}", "--listen-peers", $"{own[id].Peer}", "--listen-wire", $"{own[id].Wire}",
            "--secret-file", secret, "--admin-tokens-file", tokens, "--election-ms", "500-1000", "--snapshot-bytes", "65536", .. more,

            // The model does not hide a closed network from other nodes.
            "--directory", "open",
        ]) { List = ListOf(known), Source = source };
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
        var cluster = new FaultCluster(folder, size);
        try
        {
            foreach (var spare in cluster.Replicas.Skip(size.Founders)) spare.IsSpare = true;
            var founders = cluster.Voters;
            foreach (var replica in founders) (replica.Bootstraps, replica.List) = (true, cluster.ListOf(founders.Select(founder => founder.Id)));
            var up = await Task.WhenAll(cluster.Serving.Select(replica => replica.StartAsync(limit)));
            if (!up.All(isUp => isUp))
                throw new InvalidOperationException($"No cluster: {string.Join("; ", cluster.Serving.Select(replica => replica.LastOutput))}");
            foreach (var replica in founders)
            {
                await cluster.WaitForRecoveryAsync(replica, limit, isNew: true);
                (replica.Bootstraps, replica.IsSupervised, replica.List) = (keepsBootstrap, true, cluster.ListOf(Ids[..size.Replicas]));
            }

            foreach (var reader in cluster.Readers)
            {
                await RepeatAsync("add", reader, () => cluster._operator.Within(ChangeLimit).AddReaderAsync(reader.Id, $"{cluster._addresses[reader.Id].Peer}"), limit);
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
    public MembershipClient MakeClient(int first) => new(
        new()
        {
            Cluster = ClusterId,
            Replicas = [.. Enumerable.Range(first, Replicas.Count).Select(i => EndPointOf(Replicas[i % Replicas.Count]))],
            AnswerLimit = AnswerLimit,
            TimeProvider = _clientTime,
        },
        ClientIdentity.AdminToken(_token));

    /// <summary>Creates a client that knows only this replica. The client of a reader never moves to a voter.</summary>
    public MembershipClient MakeClient(ReplicaUnderTest replica) => new(
        new() { Cluster = ClusterId, Replicas = [EndPointOf(replica)], LearnsReplicas = !Readers.Contains(replica), TimeProvider = _clientTime },
        ClientIdentity.AdminToken(_token));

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
        await replica.KillAsync();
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
    public static async Task WipeAsync(ReplicaUnderTest replica, TimeSpan limit)
    {
        await replica.KillAsync();
        if (Directory.Exists(replica.Folder)) Directory.Delete(replica.Folder, recursive: true);
        if (!await replica.StartAsync(limit)) throw new InvalidOperationException($"Replica {replica.Id} does not start in an empty folder: {replica.LastOutput}");
    }

    public Task<ClientOutcome<ulong>> RemoveAsync(ReplicaUnderTest replica) => _operator.Within(ChangeLimit).RemoveReplicaAsync(replica.Id);

    public Task<ClientOutcome<ulong>> AddAsync(ReplicaUnderTest replica) =>
        _operator.Within(ChangeLimit).AddReplicaAsync(replica.Id, $"{_addresses[replica.Id].Raft}", $"{_addresses[replica.Id].Peer}");

    public Task<ClientOutcome<ulong>> TransferAsync(ReplicaUnderTest replica) => _operator.Within(ChangeLimit).TransferLeadershipAsync(replica.Id);

    /// <summary>Waits until all voters and readers have applied the same entries, and returns their digests.</summary>
    public async Task<IReadOnlyDictionary<string, string>> WaitForDigestsAsync(TimeSpan limit)
    {
        var clients = Serving.ToDictionary(replica => replica.Id, MakeClient);
        try
        {
            var clock = Stopwatch.StartNew();
            while (true)
            {
                var statuses = await Task.WhenAll(clients.Values.Select(client => client.GetStatusAsync()));
                var answers = statuses.OfType<Done<StatusAnswer>>().Select(status => status.Answer).ToList();
                if (answers.Count == clients.Count && answers.DistinctBy(answer => answer.AppliedIndex).Count() == 1)
                    return answers.ToDictionary(answer => answer.Replica, answer => answer.Digest);
                if (clock.Elapsed > limit) throw new TimeoutException($"The replicas do not get level: {string.Join("; ", answers)}");
                await Task.Delay(Pause);
            }
        }
        finally
        {
            foreach (var client in clients.Values) await client.DisposeAsync();
        }
    }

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

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _supervisor;
        _stop.Dispose();
        await _operator.DisposeAsync();
        foreach (var replica in Replicas.Concat(Readers)) await replica.DisposeAsync();
        await Network.DisposeAsync();
    }

    private static ReplicaEndPoint EndPointOf(ReplicaUnderTest replica) => new($"{replica.Wire.Address}", replica.Wire.Port);

    private string ListOf(IEnumerable<string> ids) => string.Join(',', ids.Select(id => $"{id}={_addresses[id].Raft}/{_addresses[id].Peer}"));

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
                    await replica.KillAsync();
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
