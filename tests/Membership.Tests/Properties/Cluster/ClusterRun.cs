using System.Text;
using Membership.Replication;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>Plays a history with its faults on three replicas, and checks a rule on each running replica after each request.</summary>
internal sealed class ClusterRun(FaultyHistory faulty, Action<MembershipState> rule)
{
    private const int SnapshotBytes = 64 << 10;

    private MembershipState _afterLastRequest = History.Empty.State;
    private string? _victim;
    private bool _isKilled;

    /// <summary>The number of new leaders after faults of the leader.</summary>
    public int Failovers { get; private set; }

    /// <summary>The number of snapshots that replicas have installed.</summary>
    public int Installs { get; private set; }

    public async Task RunAsync()
    {
        await using var group = new ReplicaGroup(null, 3) { Configure = options => options.SnapshotBytes = SnapshotBytes };
        await group.StartAllAsync();
        await Wait.UntilAsync(() => group.Running.All(replica => replica.State.Version == MembershipState.NewestVersion), "the newest state version");
        var steps = new Queue<Step>(faulty.History.Steps.Skip(1));
        foreach (var command in faulty.Commands)
        {
            if (command is Fault fault)
            {
                await HealAsync(group);
                await BeginAsync(group, fault.Kind, steps.TryDequeue(out var during) ? during : null);
            }
            else if (steps.TryDequeue(out var step))
            {
                await SendAsync(Healthy(group).First(), step);
            }

            foreach (var replica in group.Running) rule(replica.State);
        }

        await HealAsync(group);
        await group.AgreeAsync(group.Running.Max(replica => replica.Status.Revision));
        foreach (var replica in group.Running)
        {
            rule(replica.State);
            Assert.Equal(TimelessRecords(faulty.History.State), TimelessRecords(replica.State));
        }
    }

    private async Task SendAsync(MembershipReplica replica, Step step)
    {
        // The version of a token is a revision, and faults take further revisions. So the credentials come from the cluster's state.
        var calls = step.Earlier.Names.Resolve(step.Command, _afterLastRequest);
        var lane = replica.OpenLane();
        var outcomes = await Task.WhenAll(calls.Select(call => lane.ProposeAsync(call.Mutation, call.Actor)));
        Assert.Equal(step.Outcomes.Select(outcome => outcome.Code), outcomes.Select(outcome => outcome.Code));

        var revision = outcomes.Max(outcome => outcome.Revision);
        await Wait.UntilAsync(() => replica.State.Revision >= revision, "the replica to apply the request");
        _afterLastRequest = replica.State;
    }

    // The times and revisions of records differ between a history and a cluster.
    private static IEnumerable<string> TimelessRecords(MembershipState state) =>
        state.Networks().SelectMany(network => state.Members(network.Id)).Select(member => $"{member.Address} is {member.Role}")
            .Concat(state.Nodes().SelectMany(node => state.Inbox(node).Select(invite => $"{node} is invited to {invite.Network}")))
            .Concat(state.Values().Select(value => $"{value.Name} of {value.Scope} is {value.Content}"));

    private IEnumerable<MembershipReplica> Healthy(ReplicaGroup group) => group.Running.Where(replica => replica.Status.ReplicaId != _victim);

    private async Task BeginAsync(ReplicaGroup group, FaultKind kind, Step? during)
    {
        var leader = await group.LeaderAsync();
        var victim = kind is FaultKind.KillLeader or FaultKind.CutOffLeader ? leader : group.Running.Last(replica => replica != leader);
        (_victim, _isKilled) = (victim.Status.ReplicaId, kind is FaultKind.KillLeader or FaultKind.KillFollower);
        var sending = during is null ? Task.CompletedTask : SendAsync(Healthy(group).First(), during);
        if (_isKilled) await group.KillAsync(_victim);
        else group.Links.Isolate(_victim);
        await sending;
        if (kind == FaultKind.InstallSnapshot) await OutrunAsync(group, leader, victim);
        if (victim != leader) return;
        await Wait.UntilAsync(() => Healthy(group).Any(replica => replica.Status.Role == ReplicaRole.Leader), "another leader");
        Failovers++;
    }

    // The network does not exist. So these changes fill the log, and change no record.
    private async Task OutrunAsync(ReplicaGroup group, MembershipReplica leader, MembershipReplica victim)
    {
        var (lacked, replacements) = (leader.Status.LastIndex + 2, victim.StateReplacements);
        var filler = new SetExprPolicy(new(60_000), Encoding.UTF8.GetBytes(Request.ExprPolicy(new('x', SnapshotBytes / 4))));
        using var limit = new CancellationTokenSource(Wait.Limit);
        while (!(leader.Engine.Snapshots.Published?.Index > lacked))
            Assert.Equal(Code.NetworkNotFound, (await leader.ProposeAsync(filler, Actor.Admin(), limit.Token)).Code);
        await HealAsync(group);
        Installs += victim.StateReplacements - replacements;
    }

    // Returns when all three replicas follow one leader, and have what it had committed.
    private async Task HealAsync(ReplicaGroup group)
    {
        group.Links.Mend();
        if (_isKilled) await group.StartAsync(_victim!, bootstrap: false);
        (_victim, _isKilled) = (null, false);
        var index = group.Running.Max(replica => replica.Status.CommitIndex);
        await Wait.UntilAsync(
            () => group.Running.Select(replica => replica.Status).ToList() is var all && all.Count(status => status.Role == ReplicaRole.Leader) == 1
                && all.TrueForAll(status => status.AppliedIndex >= index && status.Leader is not null && status.Leader == all[0].Leader),
            "all replicas to catch up");
    }
}
