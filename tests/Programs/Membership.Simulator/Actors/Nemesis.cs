using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Causes faults and ends them. Each run uses a random part of the kinds, and up to three faults overlap.</summary>
internal sealed class Nemesis
{
    private readonly SimulatedCluster _cluster;
    private readonly Chance _chance;
    private readonly List<(Machine From, Machine To)[]> _cuts = [];
    private readonly (string Name, Func<Task> Run)[] _faults;

    public Nemesis(SimulatedCluster cluster)
    {
        (_cluster, _chance) = (cluster, cluster.Chance);
        (string Name, Func<Task> Run)[] all =
        [
            ("crashes", CrashAsync), ("power failures", CrashManyAsync), ("regular stops", StopAsync), ("partitions", PartitionAsync),
            ("one-way cuts", CutOneWayAsync), ("delays", DelayAsync), ("duplicates", DuplicateAsync), ("pauses", PauseAsync),
            ("slow disks", SlowDiskAsync), ("slow applying", HoldApplyingAsync), ("clock jumps", JumpAsync),
        ];
        _chance.Shuffle(all);
        _faults = all[.._chance.Pick(1, 2, 2, 3, 4, all.Length)];
    }

    // Most faults matter more at the leader.
    private Machine Victim => _chance.OneIn(2) && _cluster.Leader is { } leader ? leader : _chance.Pick(_cluster.InUse);

    /// <summary>Causes faults until the given time. All faults have ended when the method returns.</summary>
    public Task RunAsync(TimeSpan until) => Task.WhenAll(Enumerable.Range(0, _chance.Next(1, 4)).Select(async _ =>
    {
        while (true)
        {
            await _cluster.WaitAsync(0, _chance.Pick(100, 1_000));
            if (_cluster.Time.Now >= until) return;
            var (name, run) = _chance.Pick(_faults);
            _cluster.Trace.Count(name);
            await run();
        }
    }));

    private Task LastAsync() => _cluster.WaitAsync(1, _chance.Pick(100, 1_000, 2_500));

    private async Task CrashAsync()
    {
        // A crash right after a vote or a new term tests what the replica has stored.
        var (machine, isInElection) = (Victim, _chance.OneIn(3));
        var term = machine.Life?.Engine?.Term;
        for (var look = 0; isInElection && look < 200 && machine.Life?.Engine?.Term == term; look++) await _cluster.WaitAsync(2, 8);
        Say($"{machine} crashes");
        machine.Crash();
        await (isInElection ? _cluster.WaitAsync(0, 5) : LastAsync());
        machine.Start();
    }

    private async Task CrashManyAsync()
    {
        var machines = _cluster.InUse.Where(_ => !_chance.OneIn(4)).ToList();
        Say($"{string.Join(' ', machines)} lose power");
        machines.ForEach(machine => machine.Crash());
        await Task.WhenAll(machines.Select(async machine =>
        {
            await LastAsync();
            machine.Start();
        }));
    }

    private async Task StopAsync()
    {
        var machine = Victim;
        Say($"{machine} is stopped");
        await machine.StopAsync();
        await LastAsync();
        machine.Start();
    }

    // The smaller side has one or two machines. Sometimes another machine still reaches both sides.
    private Task PartitionAsync() => PartitionAsync([.. new[] { Victim, _chance.Pick(_cluster.InUse) }.Take(_chance.Next(1, 3)).Distinct()]);

    private Task PartitionAsync(Machine[] side)
    {
        var others = _cluster.All.Except(side).Except(_chance.OneIn(4) ? [_chance.Pick(_cluster.All)] : []).ToArray();
        return CutAsync($"{string.Join(' ', side)} <-/-> {string.Join(' ', others)}", side.SelectMany(one => others.SelectMany(other => new[] { (one, other), (other, one) })));
    }

    private Task CutOneWayAsync()
    {
        var (machine, isDeaf) = (Victim, _chance.OneIn(2));
        var others = _cluster.All.Where(other => other != machine && !_chance.OneIn(4)).ToArray();
        return CutAsync($"{machine} {(isDeaf ? "<-/-" : "-/->")} {string.Join(' ', others)}", others.Select(other => isDeaf ? (other, machine) : (machine, other)));
    }

    private async Task CutAsync(string description, IEnumerable<(Machine From, Machine To)> links)
    {
        var cut = links.ToArray();
        Say($"cut {description}");
        _cuts.Add(cut);
        ApplyCuts();
        await LastAsync();
        Say($"mend {description}");
        _cuts.Remove(cut);
        ApplyCuts();
    }

    private void ApplyCuts()
    {
        _cluster.Network.Links.Mend();
        foreach (var (from, to) in _cuts.SelectMany(links => links)) _cluster.Network.Links.Cut(from.Id, to.Id);
    }

    private async Task DelayAsync()
    {
        var (machine, delay) = (Victim, _chance.Ms(10, 500));
        Say($"messages to {machine} take {delay.TotalMilliseconds:F0} ms");
        _cluster.Network.Links.Delay(delay, to: machine.Id);
        await LastAsync();
        Say($"messages to {machine} are fast again");
        _cluster.Network.Links.Delay(SimulatedCluster.UsualDelay, to: machine.Id);
    }

    // A connection delivers each byte once. But a request can arrive late on an old connection, after its repetition on a new one.
    private async Task DuplicateAsync()
    {
        for (var count = _chance.Next(1, 20); count > 0 && _cluster.Requests.Count > 0; count--)
        {
            var (from, to, request) = _chance.Pick(_cluster.Requests);
            if (to.Life is not { Serves: true, Process.IsRunning: true, Engine: { } engine } || !engine.IsMember(from.Id)) continue;
            Say($"{to} receives {request.Kind} of {from} in term {request.Term} at {request.Position.Index} again");
            _ = engine.Cluster.AnswerAsync(from.Id, request, engine.Stopped).AsTask();
            await _cluster.WaitAsync(0, 50);
        }
    }

    private async Task PauseAsync()
    {
        if (Victim is not { Life.Process: { IsRunning: true } process } machine) return;
        Say($"{machine} is paused");
        process.Pause();
        await LastAsync();

        // The replica may wake up on the smaller side of a partition, where it learns nothing of the time that it has missed.
        var cut = _chance.OneIn(3) ? PartitionAsync([machine, _chance.Pick(_cluster.InUse)]) : Task.CompletedTask;
        Say($"{machine} continues");
        process.Resume(_chance);
        await cut;
    }

    private async Task SlowDiskAsync()
    {
        var (machine, delay) = (Victim, _chance.Ms(20, _chance.Pick(200, 2_000)));
        machine.SlowDiskBy(delay);
        Say($"the disk of {machine} takes {delay.TotalMilliseconds:F0} ms");
        await LastAsync();
        Say($"the disk of {machine} is fast again");
        machine.SlowDiskBy(TimeSpan.Zero);
    }

    // A replica that misses changes of the voters has its own idea of a majority. So it is cut off as soon as the leader has two voters more or fewer.
    private async Task HoldApplyingAsync()
    {
        if (_chance.Pick(_cluster.InUse) is not { Life: { Disk: { Applying.IsCompleted: true } disk, Engine.Cluster.Members: var voters } } machine) return;
        Say($"{machine} applies nothing");
        var held = disk.Applying = _cluster.WaitAsync(1, _chance.Pick(500, 5_000));
        while (!held.IsCompleted && int.Abs((_cluster.Leader?.Life!.Engine!.Cluster.Members.Count ?? voters.Count) - voters.Count) < 2) await _cluster.WaitAsync(0, 100);
        if (!held.IsCompleted) await PartitionAsync([machine, _cluster.MachineAt(_chance.Pick([.. voters.Select(voter => voter.EndPoint).Append(machine.Address.RaftEndPoint)]))!]);
        await held;
        Say($"{machine} applies again");
    }

    private async Task JumpAsync()
    {
        var machine = Victim;
        _cluster.HadWrongClock = true;
        machine.ClockError = _chance.Pick(-1, 1) * _chance.Pick(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(10), TimeSpan.FromDays(40));
        Say($"the clock of {machine} is off by {machine.ClockError}");
        await LastAsync();
        Say($"the clock of {machine} is right again");
        machine.ClockError = TimeSpan.Zero;
    }

    private void Say(string text) => _cluster.Trace.Write("FAULT", text);
}
