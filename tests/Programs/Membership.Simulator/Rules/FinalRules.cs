using Membership.Cluster.Tests.Faults.Histories;
using Membership.Queries;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.State;

namespace Membership.Simulator.Rules;

/// <summary>The rules that must hold after a run: linearizability, exactly-once and the invariants of the state.</summary>
internal static class FinalRules
{
    /// <summary>Returns whether all voters vote and may lead, all readers have their sources, and all replicas know the same voters and have the same state.</summary>
    public static bool HaveConverged(IReadOnlyList<Machine> machines) =>
        machines.All(machine => machine.Life is { Serves: true, Engine.Cluster: var raft } && (machine.IsReader ? Follows(machine) : raft.IsVoter && raft.IsEligible())
            && raft.Members.Count == machines.Count(other => !other.IsReader))
        && machines.Select(machine => machine.Life!.Engine!.Store.Summary).Distinct().Count() == 1;

    /// <exception cref="ViolationException">A rule is broken.</exception>
    public static void Check(IReadOnlyList<Machine> machines, Users users)
    {
        var states = machines.ToDictionary(machine => machine.Id, machine => machine.Life!.Replica.State);
        var end = new FinalState(states.ToDictionary(state => state.Key, state => $"{state.Value.Digest}"), [.. ReadTrail(states.Values.First())]);
        var violations = HistoryCheck.FindViolations(users.Workload, users.Operations, end).Concat(states.Values.SelectMany(Invariants.Check));
        if (violations.FirstOrDefault() is { } violation) throw new ViolationException(violation);
    }

    // One reader of a circle must do without its preferred source.
    private static bool Follows(Machine reader) => reader.Life!.Replica is { WaitsForVote: false, Status: { Leader: not null, Source: { } source } }
        && (reader.Source is null || reader.Cluster.Setting.HasReaderCircle || source == reader.Source.Id);

    private static IEnumerable<AppliedChange> ReadTrail(MembershipState state)
    {
        var viewer = new Viewer(state, Actor.Admin());
        ulong? after = null;
        do
        {
            var page = viewer.GetAudit(new(), after: after).Answer!;
            foreach (var record in page.Records) yield return new($"{record.RequestId}", record.Revision);
            after = page.Next;
        }
        while (after is not null);
    }
}
