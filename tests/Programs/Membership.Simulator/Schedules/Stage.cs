using Membership.Queries;
using Membership.Replication;
using Membership.Replication.Transport;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.State;
using Membership.Testing.Transport;

namespace Membership.Simulator.Schedules;

/// <summary>The cluster as a schedule sees it: the replicas' status, their answers and logs, and their requests for votes.</summary>
/// <remarks>Each failed expectation ends the schedule.</remarks>
internal sealed class Stage(SimulatedCluster cluster)
{
    /// <summary>The longest election timeout of a cluster without load.</summary>
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(new MembershipReplicaOptions().ElectionTimeoutMaxMs);

    private const int TimeoutsToKeep = 4;

    private (Func<bool> IsMet, TimeSpan Limit, TaskCompletionSource<bool> Ended)? _wait;
    private ulong _sequence;

    public SimulatedCluster Cluster => cluster;

    /// <summary>The voters with which the schedule has begun.</summary>
    public Machine[] Voters { get; private set; } = [];

    /// <summary>The requests for votes and pre-votes so far.</summary>
    public List<(Machine From, RaftRequest Request)> Candidacies { get; } = [];

    /// <summary>The number of election timeouts after which a wait fails, unless it has its own limit.</summary>
    public int TimeoutsToWait { get; set; } = 10;

    public LinkFaults Links => cluster.Network.Links;

    /// <summary>The log of all replicas so far.</summary>
    public List<LogLine> Log => cluster.Trace.Log!;

    public static ReplicaStatus StatusOf(Machine machine) => machine.Life!.Replica.Status;

    public static long TermOf(params Machine[] machines) => machines.Where(machine => machine.Life is { Serves: true }).Max(machine => StatusOf(machine).Term);

    public static bool Leads(Machine machine) => machine.Life is { Serves: true } && StatusOf(machine).Role == ReplicaRole.Leader;

    public static ReplicaFaultKind? FaultOf(Machine machine) => machine.Life?.Engine?.Fault.Current?.Kind;

    public static bool Has(MembershipState state, string name) => new Viewer(state, Actor.Admin()).GetValue(Scope.Cluster, name).IsOk;

    public static void Require(bool isTrue, string expectation)
    {
        if (!isTrue) throw new ViolationException($"Expected: {expectation}.");
    }

    /// <summary>Sets a fast network and fast disks, for a schedule that brings its own delays.</summary>
    public void RemoveJitter() => cluster.Setting = cluster.Setting with { NetworkMsMax = 0, WriteMsMax = 1 };

    /// <summary>Founds a cluster, and waits until it serves. A cluster with an even number of voters is founded with one more.</summary>
    public async Task<(Machine Leader, Machine[] Followers)> FoundAsync(int voters)
    {
        Voters = [.. cluster.Machines.Take(voters | 1)];
        foreach (var machine in Voters) machine.Install(Voters, bootstrap: true);
        var version = Voters.Min(machine => machine.Life!.Options.AllowedStateVersion);
        await UntilAsync(() => Voters.All(machine => machine.Life!.Serves && StatusOf(machine).StateVersion == version), "the cluster is founded");
        var leader = await ServeAsync(Voters);
        if (Voters.Length > voters) await RetireAsync(leader, Voters.Last(machine => machine != leader));
        Candidacies.RemoveAll(one => one.Request.Kind == RaftRequestKind.PreVote);
        return (leader, [.. Voters.Except([leader])]);
    }

    public async Task<Machine> AddReaderAsync(Machine leader)
    {
        var reader = cluster.Readers[0];
        reader.Source = null;
        await leader.Life!.Replica.AddReaderAsync(reader.Address);
        reader.Install([reader, .. Voters], bootstrap: false);
        await UntilAsync(() => reader.Life!.Serves && !reader.Life.Replica.WaitsForVote && StatusOf(reader).Leader == leader.Id, "the reader follows");
        return reader;
    }

    /// <summary>Starts a replica that waits for its vote.</summary>
    public async Task<Machine> InstallStandbyAsync()
    {
        var machine = cluster.Machines.First(one => !one.IsInUse);
        machine.Install([machine, .. Voters], bootstrap: false);
        await machine.Life!.Started;
        return machine;
    }

    /// <summary>Cuts some machines off from all others. Earlier cuts end.</summary>
    public void Separate(params Machine[] side)
    {
        Mend();
        foreach (var one in side)
        {
            foreach (var other in cluster.All.Except(side)) Cut(one, other);
        }
    }

    public void Cut(Machine one, Machine other, Traffic traffic = Traffic.All)
    {
        cluster.Network.Links.Cut(one.Id, other.Id, traffic);
        cluster.Network.Links.Cut(other.Id, one.Id, traffic);
    }

    public void Mend() => cluster.Network.Links.Mend();

    public bool HasLogged(Machine machine, int id) => Log.Exists(line => line.Replica == machine.Id && line.Id == id);

    public bool HasLogged(Machine machine, string text) =>
        Log.Exists(line => line.Replica == machine.Id && line.Message.Contains(text, StringComparison.Ordinal));

    public bool HasAsked(Machine machine) => Candidacies.Exists(one => one.From == machine && one.Request.Kind == RaftRequestKind.PreVote);

    /// <summary>Waits until these replicas name the same leader, which is one of them.</summary>
    public async Task<Machine> AgreeAsync(params Machine[] machines)
    {
        await UntilAsync(
            () => machines.FirstOrDefault(Leads) is { } leader
                && machines.All(machine => machine.Life!.Serves && StatusOf(machine) is var status && status.Leader == leader.Id && status.Term == TermOf(leader)),
            $"{string.Join(' ', machines.AsEnumerable())} have a leader");
        return machines.First(Leads);
    }

    /// <summary>Requires that these replicas get a leader, that a change succeeds, and that each of them reads it. Returns the leader.</summary>
    public async Task<Machine> ServeAsync(params Machine[] machines)
    {
        await AgreeAsync(machines);
        var name = await ChangeAsync(machines[^1]);
        foreach (var machine in machines) await ReadAsync(machine, name);
        return await AgreeAsync(machines);
    }

    /// <summary>Proposes a value once.</summary>
    public Task<Outcome> ProposeAsync(Machine machine, string name) => machine.Life!.Replica.ProposeAsync(NewProposal(name));

    /// <summary>Sets a new value, and returns its name. A request limit can be shorter than an election, so the change is repeated.</summary>
    public async Task<string> ChangeAsync(Machine machine)
    {
        var name = $"value-{_sequence}";
        var proposal = NewProposal(name);
        await RepeatAsync(async () => (await machine.Life!.Replica.ProposeAsync(proposal)).IsOk, $"{machine} makes a change");
        return name;
    }

    /// <summary>Requires that a linearizable read is answered, and has this value.</summary>
    public Task ReadAsync(Machine machine, string name) => RepeatAsync(
        async () =>
        {
            if ((await machine.Life!.Replica.TryReadAsync()).Answer is not { } state) return false;
            Require(Has(state, name), $"{machine} reads {name}");
            return true;
        },
        $"{machine} answers a read");

    /// <summary>Requires that these replicas answer no linearizable read that begins now.</summary>
    public Task RefuseReadsAsync(params Machine[] machines)
    {
        var reads = machines.Select(machine => machine.CallAsync(replica => replica.TryReadAsync())).ToList();
        return KeepAsync(() => !reads.Exists(read => read.IsCompleted && read.Result.Answer is not null), $"{string.Join(' ', machines.AsEnumerable())} answer no read");
    }

    /// <summary>Requires that a leader keeps its leadership and its term, and that no voter has a higher term.</summary>
    public Task KeepLeaderAsync(Machine leader, long term, int timeouts = TimeoutsToKeep) =>
        KeepAsync(() => Leads(leader) && TermOf(Voters) == term, $"{leader} leads in term {term}", timeouts);

    /// <summary>Continues after the first step that meets a condition, before any further message arrives.</summary>
    public async Task UntilAsync(Func<bool> isMet, string expectation, int? timeouts = null) =>
        Require(await WaitAsync(isMet, timeouts ?? TimeoutsToWait), expectation);

    /// <summary>Requires a condition after each step, for several election timeouts.</summary>
    public async Task KeepAsync(Func<bool> holds, string expectation, int timeouts = TimeoutsToKeep) =>
        Require(!await WaitAsync(() => !holds(), timeouts), expectation);

    /// <summary>Repeats an attempt until it succeeds.</summary>
    public async Task RepeatAsync(Func<Task<bool>> attempt, string expectation)
    {
        var limit = cluster.Time.Now + TimeoutsToWait * ElectionTimeout;
        while (!await attempt())
        {
            Require(cluster.Time.Now < limit, expectation);
            await cluster.WaitAsync(10, 50);
        }

        await cluster.WaitAsync(TimeSpan.Zero);
    }

    public Proposal NewProposal(string name) => new(new(1, ++_sequence), default, Actor.Admin(), new SetValue(Scope.Cluster, name, "set"));

    public void AfterStep()
    {
        Candidacies.AddRange(cluster.Requests.Where(one => one.Request.IsForVote).Select(one => (one.From, one.Request)));
        cluster.Requests.Clear();
        if (_wait is not var (isMet, limit, ended) || (isMet() is var met && !met && cluster.Time.Now < limit)) return;
        _wait = null;
        cluster.Time.After(TimeSpan.Zero, () => ended.SetResult(met));
    }

    private async Task RetireAsync(Machine leader, Machine voter)
    {
        await leader.Life!.Replica.RemoveReplicaAsync(voter.Id);
        Voters = [.. Voters.Except([voter])];
        await ServeAsync(Voters);
        voter.Retire();
    }

    private Task<bool> WaitAsync(Func<bool> isMet, int timeouts)
    {
        _wait = (isMet, cluster.Time.Now + timeouts * ElectionTimeout, new());

        // Without a running replica, no other step would follow.
        cluster.Time.After(timeouts * ElectionTimeout, static () => { });
        return _wait.Value.Ended.Task;
    }
}
