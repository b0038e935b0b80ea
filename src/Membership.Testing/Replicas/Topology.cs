using System.Collections.Immutable;
using Membership.Replication;

namespace Membership.Testing.Replicas;

/// <summary>Knows which replicas of a set run and which are cut off. Changes this one step at a time, and waits until the cluster has settled.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Topology(ReplicaSet set) : IAsyncDisposable
{
    private readonly Lock _sync = new();
    private volatile Picture _now = new([], [], new());
    private Task _lastChange = Task.CompletedTask;
    private volatile bool _isDisposed;

    public string ClusterId => set.ClusterId;

    /// <summary>Is cancelled by the next kill, start, cut or healing.</summary>
    public CancellationToken Changed => _now.Ended.Token;

    /// <summary>The id of the replica that leads the majority; null for none.</summary>
    public string? Leader => Majority.Select(replica => replica.Status).Where(IsLeader).MaxBy(status => status.Term)?.ReplicaId;

    // The replicas that run and reach one another; empty when their voters are too few. A sole voter needs no links, so a cut does not affect it.
    private MembershipReplica[] Majority
    {
        get
        {
            var (now, count) = (_now, set.Addresses.Count);
            var linked = now.Running.Where(pair => !pair.Value.Engine.IsReader && (count == 1 || !now.CutOff.Contains(pair.Key))).ToArray();
            if (linked.Length <= count / 2) return [];
            var isReachable = linked.Any(pair => !now.CutOff.Contains(pair.Key));
            var readers = now.Running.Where(pair => isReachable && pair.Value.Engine is { IsReader: true, Fault.Current: null } && !now.CutOff.Contains(pair.Key));
            return [.. linked.Concat(readers).Select(pair => pair.Value)];
        }
    }

    public bool IsRunning(string id) => _now.Running.ContainsKey(id);

    public bool HasMajority(string id) => _now.Running.TryGetValue(id, out var replica) && Majority.Contains(replica);

    public void ThrowIfDisposed()
    {
        if (_isDisposed) throw new ObjectDisposedException(null, "The test cluster was disposed.");
    }

    /// <summary>Returns the leader of the majority. Waits for an election that is under way, and fails at once without a majority.</summary>
    public async Task<MembershipReplica> LeaderAsync()
    {
        ThrowIfDisposed();
        MembershipReplica? leader = null;
        await set.UntilAsync(() => (leader = _now.Running.GetValueOrDefault(Leader ?? "")) is not null || Majority.Length == 0, "a leader").ConfigureAwait(false);
        return leader ?? throw new InvalidOperationException($"The cluster has no majority. Restart a replica, or heal the cuts. {this}");
    }

    /// <summary>Starts all replicas.</summary>
    /// <param name="prepare">Prepares a replica before it gets requests.</param>
    public Task StartAsync(Action<MembershipReplica> prepare) => ChangeAsync(async () =>
    {
        await set.FoundAsync().ConfigureAwait(false);
        foreach (var replica in set.Running) Add(replica, prepare);
    });

    /// <summary>Adds and starts a reader.</summary>
    /// <param name="newId">Returns the id of the reader. It is called when the cluster has a majority.</param>
    /// <param name="sources">The replicas from which the reader prefers to copy the log.</param>
    /// <param name="prepare">Prepares the reader before it gets requests.</param>
    public Task AddReaderAsync(Func<string> newId, string[] sources, Action<MembershipReplica> prepare) => ChangeAsync(async () =>
    {
        var leader = await LeaderAsync().ConfigureAwait(false);
        var address = set.NewReader(newId(), sources);
        set.Clocks[address.Id] = set.Clocks[leader.Status.ReplicaId];
        await leader.AddReaderAsync(address).ConfigureAwait(false);
        Add(await set.StartAsync(address.Id).ConfigureAwait(false), prepare);
    });

    public Task KillAsync(string id) => ChangeAsync(
        () => IsRunning(id) ? RemoveAsync(id) : throw new InvalidOperationException($"Replica {id} was already killed."));

    public Task RestartAsync(string id, Action<MembershipReplica> prepare) => ChangeAsync(async () =>
    {
        if (IsRunning(id)) await RemoveAsync(id).ConfigureAwait(false);
        Add(await set.StartAsync(id, bootstrap: false).ConfigureAwait(false), prepare);
    });

    public Task CutOffAsync(string id) => ChangeAsync(() =>
    {
        set.Links.Isolate(id);
        Show(_now with { CutOff = _now.CutOff.Add(id) });
        return Task.CompletedTask;
    });

    public Task HealAsync() => ChangeAsync(() =>
    {
        set.Links.Mend();
        Show(_now with { CutOff = [] });
        return Task.CompletedTask;
    });

    /// <summary>Runs a change after all earlier ones, and returns when the cluster has settled.</summary>
    public Task ChangeAsync(Func<Task> change) => Enqueue(async () =>
    {
        ThrowIfDisposed();
        await change().ConfigureAwait(false);
        await SettleAsync().ConfigureAwait(false);
    });

    public override string ToString() => _now.CutOff is { IsEmpty: false } cut ? $"{set} Cut off: {string.Join(", ", cut)}." : set.ToString();

    public ValueTask DisposeAsync() => new(Enqueue(async () =>
    {
        if (_isDisposed) return;
        _isDisposed = true;
        Show(_now with { Running = [] });
        await set.DisposeAsync().ConfigureAwait(false);
    }));

    private static bool IsLeader(ReplicaStatus status) => status.Role == ReplicaRole.Leader;

    private Task Enqueue(Func<Task> step)
    {
        lock (_sync) return _lastChange = _lastChange.ContinueWith(_ => step(), TaskScheduler.Default).Unwrap();
    }

    private async Task SettleAsync()
    {
        var committed = 0L;
        await set.UntilAsync(
            () =>
            {
                var majority = Majority;
                if (_now.Running.Values.Except(majority).Any(replica => IsLeader(replica.Status))) return false;
                var all = Array.ConvertAll(majority, replica => replica.Status);
                if (all.Length == 0) return true;
                if (Array.FindAll(all, IsLeader) is not [var leader]) return false;

                // The index is read once, because it keeps rising under load.
                if (committed == 0) committed = leader.CommitIndex;
                return Array.TrueForAll(all, status => status.Leader == leader.ReplicaId && status.AppliedIndex >= committed);
            },
            "the replicas to follow one leader").ConfigureAwait(false);
    }

    private void Add(MembershipReplica replica, Action<MembershipReplica> prepare)
    {
        prepare(replica);
        Show(_now with { Running = _now.Running.Add(replica.Status.ReplicaId, replica) });
    }

    private Task RemoveAsync(string id)
    {
        Show(_now with { Running = _now.Running.Remove(id) });
        return set.KillAsync(id);
    }

    private void Show(Picture next)
    {
        var former = _now;
        _now = next with { Ended = new() };

        // The source has no timer, so it needs no disposal.
        _ = former.Ended.CancelAsync();
    }

    private sealed record Picture(ImmutableDictionary<string, MembershipReplica> Running, ImmutableSortedSet<string> CutOff, CancellationTokenSource Ended);
}
