using Membership.Simulator.Rules;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Brief faults cause no election.</summary>
internal static class StabilitySchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("3 voters keep their leader during random brief faults", stage => DisturbAsync(stage, 3)),
        new("5 voters keep their leader during random brief faults", stage => DisturbAsync(stage, 5)),
        new("a leader stays when connections with TLS are closed", ReloadWithTlsAsync),
        new("a quiet leader stays after 2 slow flushes", stage => FlushSlowlyAsync(stage, count: 2, ms: 150)),
        new("a quiet leader stays after 5 slow flushes", stage => FlushSlowlyAsync(stage, count: 5, ms: 280)),
    ];

    private static async Task DisturbAsync(Stage stage, int voters)
    {
        var (leader, _) = await stage.FoundAsync(voters);
        var rules = new StabilityRules(stage.Cluster);
        for (var i = 0; i < 3; i++) await rules.CheckAsync(leader, faults => faults.RunAsync());
    }

    private static async Task ReloadWithTlsAsync(Stage stage)
    {
        stage.UseTls();
        var (leader, _) = await stage.FoundAsync(3);
        await new StabilityRules(stage.Cluster).CheckAsync(leader, faults => faults.ReloadProxiesAsync());
    }

    private static async Task FlushSlowlyAsync(Stage stage, int count, int ms)
    {
        stage.RemoveJitter();
        var (leader, _) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        await stage.KeepLeaderAsync(leader, term);
        leader.LogWrites.Spike = () => TimeSpan.FromMilliseconds(count-- > 0 ? ms : 0);
        for (var i = 0; i < 6; i++) await Task.WhenAll(stage.ChangeAsync(leader), stage.Cluster.WaitAsync(800, 900));
        await stage.KeepLeaderAsync(leader, term);
    }
}
