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
    private readonly List<Action> _cuts = [];
    private readonly TaskCompletionSource _ended = new();

    /// <summary>Chooses the core. The cluster must have a leader.</summary>
    public LastingFaults(SimulatedCluster cluster)
    {
        (_cluster, _chance) = (cluster, cluster.Chance);
        _voters = [.. cluster.Machines.Where(machine => machine.IsInUse)];
        _chance.Shuffle(_voters);

        // Most faults matter more at the leader.
        var leaderFirst = _chance.OneIn(2);
        _minority = [.. _voters.OrderBy(machine => (machine == cluster.Leader) != leaderFirst).Take(_voters.Length / 2)];
        Core = [.. _voters.Except(_minority)];
        SparesLeader = !(leaderFirst && _minority.Length > 0) && cluster.Setting.SlowDisksMs == 0 && _chance.OneIn(2);
    }

    public IReadOnlyList<Machine> Core { get; }

    /// <summary>True when the leader belongs to the core, and no fault touches the core at any time.</summary>
    public bool SparesLeader { get; }

    private LinkFaults Links => _cluster.Network.Links;

    /// <summary>Returns when the core is healthy and connected for good.</summary>
    public async Task BeginAsync()
    {
        Say($"the core is {string.Join(' ', Core)}");
        if (_cluster.Setting.SlowDisksMs > 0) SlowAllDisks();
        if (_minority.Length == 0) return;
        if (_chance.OneIn(8))
        {
            await FreezeAndCutOffAsync();
            return;
        }

        // A voter that grants pre-votes, but stores its votes too late, lets a candidate raise its term again and again.
        var isInterrupted = !SparesLeader && (Core.Contains(_cluster.Leader) || _chance.OneIn(4));
        foreach (var machine in _minority) Afflict(machine, isInterrupted && _chance.OneIn(2) ? [("slow votes", SlowVotes)] : AllKinds());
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
        ("partitions", machine => Cut(machine, (other, traffic) => Separate(machine, other, traffic))),
        ("one-way cuts", machine => Cut(machine, _chance.OneIn(2) ? (other, traffic) => Links.Cut(machine.Id, other.Id, traffic) : (other, traffic) => Links.Cut(other.Id, machine.Id, traffic))),
        ("inbound firewalls", machine => Cut(machine, (other, traffic) => Links.Block(other.Id, machine.Id, traffic))),
        ("outbound firewalls", machine => Cut(machine, (other, traffic) => Links.Block(machine.Id, other.Id, traffic))),
        ("hanging disks", machine => Writes(machine).ForEach(writes => writes.Hangs = true)),
        ("slow disks", machine => Slow(Writes(machine), _chance.Ms(100, 3_000))),
        ("stuck applying", machine => machine.Life!.Disk.Applying = _ended.Task),
    ];

    private void Afflict(Machine machine, (string Name, Action<Machine> Begin)[] kinds)
    {
        var (name, begin) = _chance.Pick(kinds);
        Say($"{machine}: {name}");
        _cluster.Trace.Count($"lasting {name}");
        begin(machine);
    }

    // The cut concerns all other voters or some of them, and all connections or those to one of the two addresses.
    private void Cut(Machine machine, Action<Machine, Traffic> cut)
    {
        var (isPartial, traffic) = (_chance.OneIn(2), _chance.Pick(Traffic.All, Traffic.All, Traffic.Peers, Traffic.Raft));
        var others = _voters.Where(other => other != machine && !(isPartial && _chance.OneIn(2))).ToList();
        Say($"{machine}: {traffic} with {string.Join(' ', others)}");
        _cuts.Add(() => others.ForEach(other => cut(other, traffic)));
        _cuts[^1]();
    }

    private void Separate(Machine one, Machine other, Traffic traffic)
    {
        Links.Cut(one.Id, other.Id, traffic);
        Links.Cut(other.Id, one.Id, traffic);
    }

    private List<WriteSpeed> Writes(Machine machine) => [.. Writes(machine, _chance.Next(4))];

    private static WriteSpeed[] Writes(Machine machine, int choice) =>
        choice switch { 0 => [machine.LogWrites], 1 => [machine.VoteWrites], _ => [machine.LogWrites, machine.VoteWrites] };

    private void Slow(List<WriteSpeed> writes, TimeSpan delay)
    {
        Say($"{writes.Count} kinds of writes take {delay.TotalMilliseconds:F0} ms");
        writes.ForEach(kind => kind.Delay = delay);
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
            foreach (var other in Core) Separate(machine, other, Traffic.All);
        }

        await _cluster.WaitAsync(1_000, 2_500);
        Say($"{string.Join<Machine>(' ', _minority)} continue");
        foreach (var machine in _minority) machine.Life!.Process.Resume(_chance);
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
        _cuts.ForEach(cut => cut());
    }

    private void Say(string text) => _cluster.Trace.Write("LASTING", text);
}
