using DotNext.Net.Cluster;
using Membership.Replication;
using Membership.Replication.Engine;
using Membership.Replication.Storage;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.State;

namespace Membership.Simulator.Rules;

/// <summary>The safety rules that must hold after each step. Source: Raft dissertation, figure 3.2, and 3.8 for the disk.</summary>
internal sealed class RaftRules
{
    private readonly SimulatedCluster _cluster;
    private readonly Dictionary<long, Life> _leaders = [];
    private readonly Dictionary<(string Folder, long Term), Machine> _votes = [];
    private readonly Dictionary<string, long> _terms = [];
    private readonly Dictionary<long, LogEntry> _committed = [];
    private readonly Dictionary<long, StateDigest> _digests = [];
    private readonly Dictionary<Life, Progress> _progress = [];
    private readonly Dictionary<string, StorageRules> _storage = [];

    // The sizes of the last two lists of voters in each folder. A round that began under the former list may still end, even while the replica stops.
    private readonly Dictionary<string, (int Former, int Present)> _voters = [];

    // The last entry that was committed in each term.
    private readonly SortedDictionary<long, LogEntry> _lastCommitted = [];
    private string? _wrongVote;

    public RaftRules(SimulatedCluster cluster)
    {
        _cluster = cluster;
        cluster.VoteGranted += (folder, candidate, term) => _wrongVote ??= FindWrongVote(folder, candidate, term);
    }

    /// <exception cref="ViolationException">A rule is broken.</exception>
    public void Check()
    {
        if (_wrongVote is not null) throw new ViolationException(_wrongVote);
        foreach (var machine in _cluster.All)
        {
            if (machine.Life is not { } life) continue;
            CheckHealth(life);
            if (life.Engine is not { } engine || engine.Stopped.IsCancellationRequested) continue;
            if (!_progress.TryGetValue(life, out var progress)) _progress[life] = progress = new();
            CountVoters(life, engine.Cluster.Members.Count);
            if (progress.Term != engine.Term) CheckTerm(life, progress.Term = engine.Term);
            var isElected = engine.Cluster.IsElected;
            if (isElected) CheckLeader(life, engine);
            if (machine.IsReader && progress.Committed < engine.Log.LastCommittedEntryIndex) CountSnapshot(engine, progress.Committed + 1);
            while (progress.Committed < engine.Log.LastCommittedEntryIndex) CheckCommit(life, engine, ++progress.Committed);
            if (progress.Applied != engine.Store.AppliedIndex) CheckState(life, engine.Store.Summary, progress);
            if (!_storage.TryGetValue(life.Folder, out var storage)) _storage[life.Folder] = storage = new(life.Folder);
            storage.Check(life, engine.Log);
        }
    }

    // No fault of the simulator may stop a replica for good, or put it in quarantine.
    private static void CheckHealth(Life life)
    {
        if (life.Started.Exception?.InnerException is { } failure && !IsRemoval(failure)) throw new ViolationException($"{life.Machine} does not start: {failure}");
        if (life.Engine?.Fault.Current is { Kind: not ReplicaFaultKind.Removed } fault && fault.Kind != life.Machine.ExpectedFault)
            throw new ViolationException($"{life.Machine} has stopped: {fault}");
        if (life.Engine?.Quarantine.Current is { } divergence) throw new ViolationException($"{life.Machine} is in quarantine: {divergence.Message}");
    }

    private static bool IsRemoval(Exception failure) =>
        failure is ReplicaFaultException { Fault.Kind: ReplicaFaultKind.Removed } or DataFolderException { Problem: DataFolderProblem.Removed };

    // A voter has one vote in each term, and stores it before it answers.
    private string? FindWrongVote(string folder, Machine candidate, long term)
    {
        if (!_votes.TryAdd((folder, term), candidate) && _votes[(folder, term)] is var first && first != candidate)
            return $"{Path.GetFileName(folder)} has voted for {first} and for {candidate} in term {term}.";
        var stored = VoteFile.Read(Path.Combine(folder, "log"));
        return stored.Term > term || stored == new Vote(term, ClusterMemberId.FromEndPoint(candidate.Address.RaftEndPoint))
            ? null
            : $"{Path.GetFileName(folder)} has not stored its vote for {candidate} in term {term}.";
    }

    private void CountVoters(Life life, int count)
    {
        var known = _voters.GetValueOrDefault(life.Folder).Present;
        if (known == 0 || known != count) _voters[life.Folder] = (known == 0 ? count : known, count);
    }

    private void CountSnapshot(ReplicaEngine reader, long index)
    {
        if (index > reader.CommitIndexAtStart && reader.Log.Find(index) is null) _cluster.Trace.Count("snapshots at readers");
    }

    private void CheckTerm(Life life, long term)
    {
        if (term < _terms.GetValueOrDefault(life.Folder)) throw new ViolationException($"{life.Machine} is back in term {term}, after {_terms[life.Folder]}.");
        _terms[life.Folder] = term;
    }

    // A term has one leader, which has all entries that were committed in earlier terms.
    private void CheckLeader(Life life, ReplicaEngine engine)
    {
        var term = engine.Term;
        if (_leaders.TryGetValue(term, out var leader))
        {
            if (leader != life) throw new ViolationException($"{leader.Machine} and {life.Machine} have both led in term {term}.");
            return;
        }

        _leaders[term] = life;
        _cluster.Trace.Count("elections");
        if (_lastCommitted.Where(last => last.Key < term).Select(last => last.Value).MaxBy(entry => entry.Index) is not { } needed) return;
        if (engine.Log.Find(needed.Index) is { } own ? own.Term != needed.Term : engine.Log.LastEntryIndex < needed.Index)
            throw new ViolationException($"{life.Machine} leads in term {term} without the committed entry {needed.Index}/{needed.Term}.");
    }

    // All replicas commit the same entry at an index, and a majority has it on the disk by then.
    private void CheckCommit(Life life, ReplicaEngine engine, long index)
    {
        if (engine.Log.Find(index) is not { } entry) return;
        if (_committed.TryGetValue(index, out var known))
        {
            if (known.Term == entry.Term && known.Payload.Length == entry.Payload.Length) return;
            throw new ViolationException($"{life.Machine} has committed {index}/{entry.Term}, and another replica {index}/{known.Term}.");
        }

        if (life.Machine.IsReader) throw new ViolationException($"The reader {life.Machine} has committed {index}/{entry.Term} before any voter.");
        _committed[index] = _lastCommitted[engine.Term] = entry;
        var holders = _cluster.Machines.Where(machine => machine.Lives.Any(one => one.HasOnDisk(entry))).ToList();
        var voters = int.Min(_voters[life.Folder].Former, _voters[life.Folder].Present);
        if (holders.Count <= voters / 2)
            throw new ViolationException($"{life.Machine} has committed {index}/{entry.Term} on the disks of [{string.Join(' ', holders)}], of {voters} voters.");
    }

    private void CheckState(Life life, StateSummary state, Progress progress)
    {
        if (state.AppliedIndex < progress.Applied) throw new ViolationException($"The state of {life.Machine} went back to index {state.AppliedIndex}.");
        progress.Applied = state.AppliedIndex;
        if (!_digests.TryAdd(state.AppliedIndex, state.Digest) && _digests[state.AppliedIndex] != state.Digest)
            throw new ViolationException($"The state of {life.Machine} at index {state.AppliedIndex} differs from that of another replica.");
    }

    /// <summary>The checked part of one life.</summary>
    private sealed class Progress
    {
        public long Term { get; set; } = -1;

        public long Committed { get; set; }

        public long Applied { get; set; }
    }
}
