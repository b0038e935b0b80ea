using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.Testing.Transport;

namespace Membership.Simulator.Actors;

/// <summary>Causes faults that last until <see cref="End"/>. They leave a majority of the voters, the <i>core</i>, healthy and connected.</summary>
internal sealed class LastingFaults
{
    private readonly SimulatedCluster _cluster;
    private readonly Chance _chance;
    private readonly Machine[] _voters;
    private readonly Machine[] _minority;
    private readonly LastingLinks _links;
    private readonly TaskCompletionSource _ended = new();

    /// <summary>Chooses the core. The cluster must have a leader.</summary>
    public LastingFaults(SimulatedCluster cluster)
    {
        (_cluster, _chance) = (cluster, cluster.Chance);
        _voters = [.. cluster.Machines.Where(machine => machine.IsInUse)];
        _chance.Shuffle(_voters);
        _links = new(cluster);

        // Most faults matter more at the leader.
        var leaderFirst = _chance.OneIn(2);
        _minority = [.. _voters.OrderBy(machine => (machine == cluster.Leader) != leaderFirst).Take(_voters.Length / 2)];
        Core = [.. _voters.Except(_minority)];
        SparesLeader = cluster.Setting.HasLargestChanges || (!(leaderFirst && _minority.Length > 0) && cluster.Setting.SlowDisksMs == 0 && _chance.OneIn(2));
        HasSlowPeriod = !SparesLeader && cluster.Setting.SlowDisksMs == 0 && _chance.OneIn(10);
    }

    public IReadOnlyList<Machine> Core { get; }

    /// <summary>True when the leader belongs to the core, and no fault touches the core at any time.</summary>
    public bool SparesLeader { get; }

    /// <summary>True when all disks or all processors are very slow at first, and then recover.</summary>
    public bool HasSlowPeriod { get; }

    /// <summary>True when the core was paused at first. Failed elections have then extended the timeouts, and a voter with a slow disk can win.</summary>
    public bool HasPausedCore { get; private set; }

    /// <summary>True when some link is slower than the manual requires.</summary>
    public bool HasSlowLinks { get; private set; }

    /// <summary>The voters with a slow link or processor. They may serve, but slowly.</summary>
    public HashSet<Machine> Slowed { get; } = [];

    /// <summary>The voter that has lost its folder, which only the operator can repair; null for none.</summary>
    public Machine? Wiped { get; private set; }

    private LinkFaults Links => _cluster.Network.Links;

    /// <summary>Returns when the core is healthy and connected for good.</summary>
    public async Task BeginAsync()
    {
        Say($"the core is {string.Join(' ', Core)}");
        if (_cluster.Setting.HasLargestChanges)
        {
            _cluster.Trace.Count("largest changes on slow links");
            _links.ThrottleAll(_voters);
            return;
        }

        if (_cluster.Setting.SlowDisksMs > 0) SlowAllDisks();
        if (HasSlowPeriod) await SlowAllForAWhileAsync();
        if (_minority.Length == 0) return;
        if (_chance.OneIn(8))
        {
            await FreezeAndCutOffAsync();
            return;
        }

        if (!SparesLeader && _chance.OneIn(4))
        {
            await PauseCoreAsync();
            return;
        }

        // A voter that grants pre-votes, but stores its votes too late, lets a candidate raise its term again and again.
        var isInterrupted = !SparesLeader && (Core.Contains(_cluster.Leader) || _chance.OneIn(4));
        foreach (var machine in _minority)
        {
            var hasLinkFaults = _chance.OneIn(2);
            HasSlowLinks |= hasLinkFaults && _links.Draw(machine, _voters);
            if (HasSlowLinks) Slowed.UnionWith(_voters);
            if (!hasLinkFaults || _chance.OneIn(4)) Afflict(machine, isInterrupted && _chance.OneIn(2) ? [("slow votes", SlowVotes)] : AllKinds());
        }

        if (isInterrupted) await InterruptCoreAsync();
    }

    /// <summary>Ends all faults.</summary>
    public void End()
    {
        Say("the lasting faults have ended");
        Links.Mend();
        _ended.SetResult();
        foreach (var machine in _voters)
        {
            machine.SlowDiskBy(TimeSpan.Zero);
            machine.LogWrites.Hangs = machine.VoteWrites.Hangs = false;
            if (machine.Life is { Process: { IsPaused: true } process }) process.Resume(_chance);
            machine.Start();
        }
    }

    private (string Name, Action<Machine> Begin)[] AllKinds() =>
    [
        ("deaths", machine => machine.Crash()),
        ("freezes", machine => machine.Life!.Process.Pause()),
        ("hanging disks", HangDisk),
        ("slow disks", machine => Slow(Writes(machine), _chance.Ms(100, 3_000))),
        ("stuck applying", machine => machine.Life!.Disk.Applying = _ended.Task),
        .. _cluster.Setting.HasPatientClients ? [("slow processors", SlowProcessor)] : Array.Empty<(string, Action<Machine>)>(),
    ];

    private void Afflict(Machine machine, (string Name, Action<Machine> Begin)[] kinds)
    {
        var (name, begin) = _chance.Pick(kinds);
        Say($"{machine}: {name}");
        _cluster.Trace.Count($"lasting {name}");
        begin(machine);
    }

    private List<WriteSpeed> Writes(Machine machine) => [.. Writes(machine, _chance.Next(4))];

    private static WriteSpeed[] Writes(Machine machine, int choice) =>
        choice switch { 0 => [machine.LogWrites], 1 => [machine.VoteWrites], _ => [machine.LogWrites, machine.VoteWrites] };

    private void Slow(List<WriteSpeed> writes, TimeSpan delay)
    {
        Say($"{writes.Count} kinds of writes take {delay.TotalMilliseconds:F0} ms");
        writes.ForEach(kind => kind.Delay = delay);
    }

    private void SlowProcessor(Machine machine)
    {
        Slowed.Add(machine);
        Say($"{machine} runs only now and then");
        _ = machine.ThrottleAsync(_chance.Ms(50, 1_500), _ended.Task);
    }

    // The timeouts grow meanwhile, and the leader may be lost.
    private async Task SlowAllForAWhileAsync()
    {
        var (isDisk, over) = (_chance.OneIn(2), _cluster.WaitAsync(5_000, 15_000));
        _cluster.Trace.Count(isDisk ? "slow periods of all disks" : "slow periods of all processors");
        Say($"all {(isDisk ? "disks" : "processors")} are slow for a while");
        var delay = isDisk ? _chance.Ms(1_000, 7_000) : _chance.Ms(200, 1_000);
        if (isDisk) Array.ForEach(_voters, machine => machine.SlowDiskBy(delay * (0.8 + 0.4 * _chance.NextDouble())));
        await (isDisk ? over : Task.WhenAll(_voters.Select(machine => machine.ThrottleAsync(delay, over))));
        foreach (var machine in _voters) machine.SlowDiskBy(TimeSpan.Zero);
        while (_voters.Any(machine => machine.Life!.Engine!.Log.Flushes.Writing > TimeSpan.FromMilliseconds(100))) await _cluster.WaitAsync(50, 100);
        Say("all are fast again");
    }

    private void SlowVotes(Machine machine) => Slow([machine.VoteWrites], _chance.Ms(150, 300));

    private void SlowAllDisks()
    {
        _cluster.Trace.Count("lasting slow disks on all voters");
        var choice = _chance.Next(4);
        Slow([.. _voters.SelectMany(machine => Writes(machine, choice))], TimeSpan.FromMilliseconds(_cluster.Setting.SlowDisksMs));
    }

    // The minority wakes up with its old idea of the leader, and learns nothing of what the core has done meanwhile.
    private async Task FreezeAndCutOffAsync()
    {
        _cluster.Trace.Count("lasting partitions after a freeze");
        Say($"{string.Join<Machine>(' ', _minority)} are paused, and cut off");
        foreach (var machine in _minority)
        {
            machine.Life!.Process.Pause();
            foreach (var other in Core) _links.Separate(machine, other);
        }

        await _cluster.WaitAsync(1_000, 2_500);
        Say($"{string.Join<Machine>(' ', _minority)} continue");
        foreach (var machine in _minority) machine.Life!.Process.Resume(_chance);
    }

    // The majority is lost for a long time. The paused voters wake up with short logs and their old idea of the leader.
    private async Task PauseCoreAsync()
    {
        var paused = Core.OrderBy(machine => machine == _cluster.Leader).SkipLast(1).ToList();
        HasPausedCore = true;
        _cluster.Trace.Count("long pauses in the core");
        Say($"{string.Join(' ', paused)} are paused");
        paused.ForEach(machine => machine.Life!.Process.Pause());
        await _cluster.WaitAsync(0, 2_000);
        foreach (var machine in _minority)
        {
            (string, Action<Machine>) responsive = Wiped is null && _chance.OneIn(2) ? ("emptied folders", Wipe) : ("hanging disks", HangDisk);
            Afflict(machine, _chance.OneIn(3) ? AllKinds() : [responsive]);
        }

        await _cluster.WaitAsync(2_000, 20_000);
        Say($"{string.Join(' ', paused)} continue");
        paused.ForEach(machine => machine.Life!.Process.Resume(_chance));
    }

    private void HangDisk(Machine machine) => Writes(machine).ForEach(writes => writes.Hangs = true);

    private void Wipe(Machine machine)
    {
        Wiped = machine;
        machine.Install(_voters, bootstrap: false);
    }

    // Terms and logs of the core drift apart meanwhile. Afterwards, the core may have to elect a leader without any help.
    private async Task InterruptCoreAsync()
    {
        await _cluster.WaitAsync(0, 500);
        var machine = _cluster.Leader is { } leader && Core.Contains(leader) ? leader : _chance.Pick(Core);
        Say($"{machine} is cut off for a while");
        Links.Isolate(machine.Id);
        await _cluster.WaitAsync(300, 3_000);
        if (_chance.OneIn(2))
        {
            Say($"{string.Join<Machine>(' ', _minority)} die");
            foreach (var dead in _minority) dead.Crash();
        }

        Say($"{machine} is back");
        Links.Mend();
        _links.Restore();
    }

    private void Say(string text) => _cluster.Trace.Write("LASTING", text);
}
