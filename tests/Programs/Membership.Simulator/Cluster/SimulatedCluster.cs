using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication;
using Membership.Replication.Transport;
using Membership.Simulator.World;
using Membership.Testing.Transport;

namespace Membership.Simulator.Cluster;

/// <summary>Five machines for voters and up to three for readers, with their network, their time and their chance.</summary>
internal sealed class SimulatedCluster
{
    private const int RequestsKept = 256;

    public SimulatedCluster(VirtualTime time, Chance chance, Trace trace, string folder, bool hasReaders)
    {
        (Time, Chance, Trace, Folder) = (time, chance, trace, folder);
        Setting = new(chance, hasReaders);
        Network = new(new JitteryClock(time, () => chance.Ms(0, Setting.NetworkMsMax)));
        Network.Links.Delay(UsualDelay);
        Machines = [.. Enumerable.Range(1, VoterCounts.Max).Select(number => new Machine(this, number))];
        Readers = [.. Enumerable.Range(VoterCounts.Max + 1, Setting.Readers).Select(number => new Machine(this, number) { IsReader = true })];
        All = [.. Machines, .. Readers];
        foreach (var (source, reader) in Readers.Zip(Readers.Skip(1))) reader.Source = source;
        if (Setting.HasReaderCircle) Readers[0].Source = Readers[^1];
    }

    /// <summary>Raised with the voter's data folder, the candidate and the term, when a vote arrives.</summary>
    public event Action<string, Machine, long>? VoteGranted;

    /// <summary>Raised with the revision, when a client learns that its change has succeeded.</summary>
    public event Action<ulong>? Acknowledged;

    /// <summary>Raised before a replica starts.</summary>
    public event Action<Life>? Starting;

    /// <summary>The shortest time of a message.</summary>
    public static TimeSpan UsualDelay { get; } = TimeSpan.FromMilliseconds(1);

    public VirtualTime Time { get; }

    public Chance Chance { get; }

    public Trace Trace { get; }

    public string Folder { get; }

    public Setting Setting { get; set; }

    /// <summary>Changes the options of each replica that starts later.</summary>
    public Action<MembershipReplicaOptions>? Configure { get; set; }

    public MemoryNetwork Network { get; }

    /// <summary>The machines for voters.</summary>
    public IReadOnlyList<Machine> Machines { get; }

    public IReadOnlyList<Machine> Readers { get; }

    /// <summary>The machines for voters, and then the readers.</summary>
    public IReadOnlyList<Machine> All { get; }

    /// <summary>True from the first jump of a wall clock on.</summary>
    public bool HadWrongClock { get; set; }

    /// <summary>The highest revision of which a client has learned that its change has succeeded.</summary>
    public ulong AcknowledgedRevision { get; private set; }

    public IReadOnlyList<Machine> InUse => [.. All.Where(machine => machine.IsInUse)];

    /// <summary>The machine that leads in the newest term; null when none leads.</summary>
    public Machine? Leader => Machines.Where(machine => machine.Life?.Engine?.Cluster.IsElected is true).MaxBy(machine => machine.Life!.Engine!.Term);

    /// <summary>Earlier Raft requests, which the network can deliver again.</summary>
    public List<(Machine From, Machine To, RaftRequest Request)> Requests { get; } = [];

    /// <summary>Continues the caller in a later step.</summary>
    public Task WaitAsync(TimeSpan time)
    {
        var over = new TaskCompletionSource();
        Time.After(time, over.SetResult);
        return over.Task;
    }

    /// <summary>Continues the caller after a random time between two numbers of milliseconds.</summary>
    public Task WaitAsync(double msMin, double msMax) => WaitAsync(Chance.Ms(msMin, msMax));

    public void OnStarting(Life life) => Starting?.Invoke(life);

    public Machine? MachineAt(EndPoint? raftAddress) => All.FirstOrDefault(machine => machine.RaftPort == (raftAddress as IPEndPoint)?.Port);

    public void OnAcknowledged(ulong revision)
    {
        AcknowledgedRevision = ulong.Max(AcknowledgedRevision, revision);
        Acknowledged?.Invoke(revision);
    }

    public void OnRequest(Machine from, Machine to, RaftRequest request)
    {
        if (Requests.Count < RequestsKept) Requests.Add((from, to, request));
        else Requests[Chance.Next(RequestsKept)] = (from, to, request);
    }

    public void OnAnswer(Machine from, Machine to, string? folder, RaftRequest request, RaftAnswer answer)
    {
        if (request.Kind == RaftRequestKind.Snapshot && answer.Result != (byte)HeartbeatResult.Rejected) Trace.Count("snapshot installs");
        if (request.Kind == RaftRequestKind.Vote && answer.Result == RaftAnswer.Granted && folder is not null) VoteGranted?.Invoke(folder, from, request.Term);

        // Accepted heartbeats would hide the rest.
        if (!Trace.IsOn || (request is { Kind: RaftRequestKind.Append, Entries: [] } && answer.Result != (byte)HeartbeatResult.Rejected)) return;
        var result = request.IsForVote ? answer.Result == RaftAnswer.Granted ? "granted" : "refused" : $"{(HeartbeatResult)answer.Result}";
        var entries = request.Kind == RaftRequestKind.Append ? $" +{request.Entries.Length}, commit {request.CommitIndex}" : "";
        Trace.Write($"{from}>{to}", $"{request.Kind} in term {request.Term} at {request.Position.Index}/{request.Position.Term}{entries}: {result}");
    }
}
