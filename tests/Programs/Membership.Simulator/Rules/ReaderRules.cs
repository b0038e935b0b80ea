using Membership.Replication;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Rules;

/// <summary>The rules that only readers must follow after each step. <see cref="RaftRules"/> compares their entries and digests with those of the voters.</summary>
internal sealed class ReaderRules
{
    // An age that comes from the wall clock is rounded to milliseconds.
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);

    private readonly SimulatedCluster _cluster;

    // For each revision, the first time at which a client knew of it or of a later one.
    private readonly List<TimeSpan> _acknowledged = [];

    public ReaderRules(SimulatedCluster cluster)
    {
        _cluster = cluster;
        cluster.Acknowledged += revision =>
        {
            while ((ulong)_acknowledged.Count <= revision) _acknowledged.Add(cluster.Time.Now);
        };
    }

    /// <exception cref="ViolationException">A rule is broken.</exception>
    public void Check()
    {
        foreach (var reader in _cluster.Readers)
        {
            if (reader.Life is not { Engine: { } engine } life) continue;
            if (engine.Cluster.IsElected) throw new ViolationException($"The reader {reader} leads.");
            if (engine.Fault.Current is { Kind: ReplicaFaultKind.Removed } fault && !reader.IsDismissed)
                throw new ViolationException($"The reader {reader} has stopped, and the operator has not removed it: {fault}");

            // After a start, the age depends on the wall clocks.
            if (life.Serves && !_cluster.HadWrongClock) CheckAge(reader, engine.StateAge, engine.Store.Summary.Revision);
        }
    }

    // The state contains every change that was acknowledged longer ago than its age.
    private void CheckAge(Machine reader, TimeSpan? age, ulong revision)
    {
        if (revision + 1 >= (ulong)_acknowledged.Count) return;
        var missedFor = _cluster.Time.Now - _acknowledged[(int)revision + 1];
        if (missedFor > age + Rounding)
            throw new ViolationException($"The reader {reader} reports an age of {age}, and lacks revision {revision + 1}, which was acknowledged {missedFor} ago.");
    }
}
