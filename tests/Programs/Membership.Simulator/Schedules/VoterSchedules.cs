using Membership.Replication;
using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Voters are added, removed and wiped, also while others are away.</summary>
internal static class VoterSchedules
{
    private const int Added = 121;

    public static IEnumerable<Schedule> All =>
    [
        new("a removal is reported when a majority of the others has applied it", ReportRemovalAsync),
        new("one that has not applied two additions does not stand", MissAdditionsAsync),
        new("one that a replaced leader began to add is added by the next leader", AddAfterStaleOfferAsync),
        new("a wiped one has no vote until it is added again", WipeAsync),
        new("a second one is added, removed and added again", stage => GrowTwiceAsync(stage, 2, hasRareHeartbeats: false)),
        new("a second one is added, removed and added again between rare heartbeats", stage => GrowTwiceAsync(stage, 2, hasRareHeartbeats: true)),
        new("two more are added, removed and added again", stage => GrowTwiceAsync(stage, 3, hasRareHeartbeats: false)),
        new("one that stops before it knows its vote learns of it later", StopBeforeVoteAsync),
        new("an add completes although the new one is silent after its vote", AddSilentAsync),
        new("one that was away during its replacement learns of its removal", ReturnReplacedAsync),
        new("one that was away finds the cluster after former voters have replaced all others", stage => FindClusterAsync(stage, knewThem: true)),
        new("one that was away finds the cluster by a new voter in its options", stage => FindClusterAsync(stage, knewThem: false)),
    ];

    // The followers apply the change late, but earlier than the leader would give up waiting.
    private static async Task ReportRemovalAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(5);
        var applying = stage.Cluster.WaitAsync(ElectionTimeout);
        foreach (var follower in followers) follower.Life!.Disk.Applying = applying;

        await leader.Life!.Replica.RemoveReplicaAsync(followers[0].Id);

        var version = leader.Life.Engine!.Cluster.VotersVersion;
        var statuses = await Task.WhenAll(followers[1..].Select(machine => machine.Life!.Engine!.GetPeerStatusAsync(CancellationToken.None).AsTask()));
        Require(statuses.Count(status => status.ConfigurationIndex >= version) >= 2, "two of the three other voters have applied the removal");
    }

    // Two of the first three voters are a majority only of a list that is two changes old.
    private static async Task MissAdditionsAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var added = stage.Cluster.Machines.Skip(3).ToArray();
        foreach (var machine in added) await machine.InstallAsync([machine, leader]);
        var applying = new TaskCompletionSource();
        followers[0].Life!.Disk.Applying = applying.Task;
        foreach (var machine in added) await stage.AddAsync(leader, machine);

        stage.Separate(followers);
        await stage.KeepAsync(() => !followers.Any(Leads), "two of five voters elect no leader");

        applying.SetResult();
        stage.Mend();
        await stage.ServeAsync([leader, .. followers, .. added]);
    }

    // The replaced leader has missed the removal of the fifth voter.
    private static async Task AddAfterStaleOfferAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(4);
        var standby = await stage.InstallStandbyAsync();
        await standby.Life!.Engine!.Voter!.Calls.AdmitAsync(new(Incarnation: 0, ConfigurationIndex: 0, Term: 1), CancellationToken.None);

        await stage.KeepAsync(() => standby.Life.Engine.Voter.CatchUp.Version < 0, "it takes no list of voters that lacks it");

        await stage.AddAsync(leader, standby);
        await stage.ServeAsync([.. stage.Voters, standby]);
    }

    // The others still have its name in their list of voters.
    private static async Task WipeAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (wiped, left) = (followers[0], followers[1]);
        await wiped.InstallAsync(stage.Voters, bootstrap: true);
        await stage.ServeAsync(leader, left);
        foreach (var machine in stage.Voters)
            await stage.RepeatAsync(async () => (await machine.ReportOfAsync(wiped)).Health.Contains("no_vote"), $"{machine} reports the missing vote");

        leader.Crash();
        await stage.KeepAsync(() => !Leads(left) && StatusOf(wiped).Role == ReplicaRole.Standby, "the remaining voter has no majority", timeouts: 10);

        await leader.StartAsync();
        await stage.ServeAsync(leader, left);
        await stage.RemoveAsync(left, wiped);
        await stage.AddAsync(left, wiped);
        leader.Crash();
        await stage.ServeAsync(followers);
    }

    private static async Task GrowTwiceAsync(Stage stage, int count, bool hasRareHeartbeats)
    {
        if (hasRareHeartbeats) stage.Cluster.Configure = SendRareHeartbeats;
        stage.RemoveJitter();
        var (first, _) = await stage.FoundAsync(1);
        var (term, others) = (TermOf(first), stage.Cluster.Machines.Take(1..count).ToArray());

        // Any replica accepts the request, also the one that waits for its vote.
        await GrowAsync(other => other);
        foreach (var other in others)
        {
            await stage.RemoveAsync(first, other);
            await stage.UntilAsync(() => FaultOf(other) == ReplicaFaultKind.Removed, $"{other} stops");
            other.Retire();
        }

        // This makes their last answers older than a leader allows.
        await stage.Cluster.WaitAsync(2 * ElectionTimeout);
        await GrowAsync(_ => first);
        Require(Leads(first) && TermOf(first) == term, "the first voter has kept its leadership");

        async Task GrowAsync(Func<Machine, Machine> asked)
        {
            foreach (var other in others)
            {
                await other.InstallAsync([first, .. others]);
                await stage.AddAsync(asked(other), other);
            }

            await stage.ServeAsync([first, .. others]);
        }
    }

    private static async Task StopBeforeVoteAsync(Stage stage)
    {
        stage.Cluster.Configure = SendRareHeartbeats;
        var (first, _) = await stage.FoundAsync(1);
        var second = await stage.InstallStandbyAsync();
        await CrashAfterVoteAsync(stage, first, second);
        await stage.UntilAsync(() => !Leads(first), "the first voter misses the only other one");

        // Neither replica can lead without the other.
        await second.StartAsync();
        await stage.ServeAsync(first, second);
        await stage.AddAsync(first, second);
        Require(StatusOf(second).Role != ReplicaRole.Standby, "the second replica votes");
    }

    private static async Task AddSilentAsync(Stage stage)
    {
        stage.Cluster.Configure = options =>
        {
            SendRareHeartbeats(options);
            options.RequestLimitMs = 10_000;
        };
        var (leader, _) = await stage.FoundAsync(2);
        var adding = await CrashAfterVoteAsync(stage, leader, await stage.InstallStandbyAsync());
        await stage.UntilAsync(() => adding.IsCompletedSuccessfully, "the add completes", timeouts: 12);
        await stage.ServeAsync(stage.Voters);
    }

    private static async Task ReturnReplacedAsync(Stage stage)
    {
        var (first, followers) = await stage.FoundAsync(3);
        var (away, second, added) = (followers[0], followers[1], stage.Cluster.Machines[3]);
        away.Crash();
        await added.InstallAsync([added, second]);
        await first.StopAsync();
        await first.StartAsync();
        await stage.RemoveAsync(first, away);
        await stage.AddAsync(second, added);
        await second.StopAsync();
        await stage.ServeAsync(first, added);
        await second.StartAsync();
        var leader = await stage.ServeAsync(first, second, added);
        var term = TermOf(leader);

        // It returns with its old data and its old vote.
        away.Start();
        await stage.UntilAsync(() => FaultOf(away) == ReplicaFaultKind.Removed, "the replaced voter stops");
        await stage.KeepLeaderAsync(leader, term);
        await away.RequireRefusedFolderAsync();
    }

    private static async Task FindClusterAsync(Stage stage, bool knewThem)
    {
        var (former, away, added) = (stage.Cluster.Machines.Take(2).ToArray(), stage.Cluster.Machines[2], stage.Cluster.Machines.Skip(3).ToArray());
        await stage.FoundAsync(knewThem ? 5 : 3);
        if (knewThem) await RetireAsync(former[0], added);
        await stage.ServeAsync([.. former, away]);
        away.Crash();
        foreach (var machine in added)
        {
            await machine.InstallAsync([machine, former[0]]);
            await stage.AddAsync(former[0], machine);
        }

        await RetireAsync(added[0], former);
        var name = await stage.ChangeAsync(added[0]);
        stage.Cluster.Configure = options =>
        {
            if (!knewThem) options.Replicas.Add(added[0].Address);
            options.Bootstrap = false;
        };
        await away.StartAsync();
        await stage.UntilAsync(() => Has(away.Life!.Replica.State, name), "the voter catches up", timeouts: 20);

        async Task RetireAsync(Machine at, Machine[] machines)
        {
            foreach (var machine in machines)
            {
                await stage.RemoveAsync(at, machine);
                machine.Retire();
            }
        }
    }

    // Returns the leader's add, which is still running.
    private static async Task<Task> CrashAfterVoteAsync(Stage stage, Machine leader, Machine added)
    {
        stage.Log.Clear();
        var adding = leader.Life!.Replica.AddReplicaAsync(added.Address);
        await stage.UntilAsync(() => stage.HasLogged(leader, Added), "the leader gives the vote");
        Require(StatusOf(added).Role == ReplicaRole.Standby, "the new voter does not know its vote yet");
        added.Crash();
        return adding;
    }

    private static void SendRareHeartbeats(MembershipReplicaOptions options) =>
        (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs, options.HeartbeatThreshold) = (700, 800, 0.9);
}
