using Membership.Simulator.Rules;
using Membership.Simulator.World;

namespace Membership.Simulator.Schedules;

/// <summary>A fixed order of faults and requests, with the behaviour that it must cause. The seed varies only delays and timeouts.</summary>
/// <param name="Name">The class and the expected behaviour.</param>
/// <param name="Play">Plays the schedule.</param>
internal sealed record Schedule(string Name, Func<Stage, Task> Play)
{
    private static readonly TimeSpan LengthMax = TimeSpan.FromMinutes(2);

    public static IReadOnlyList<Schedule> All { get; } =
    [
        .. Group(nameof(ElectionSchedules), ElectionSchedules.All),
        .. Group(nameof(DisruptionSchedules), DisruptionSchedules.All),
        .. Group(nameof(TransferSchedules), TransferSchedules.All),
        .. Group(nameof(ReadSchedules), ReadSchedules.All),
        .. Group(nameof(ExpirySchedules), ExpirySchedules.All),
        .. Group(nameof(TimeoutSchedules), TimeoutSchedules.All),
        .. Group(nameof(DiskSchedules), DiskSchedules.All),
        .. Group(nameof(LinkSchedules), LinkSchedules.All),
        .. Group(nameof(ClockSchedules), ClockSchedules.All),
        .. Group(nameof(VoterSchedules), VoterSchedules.All),
        .. Group(nameof(FoundingSchedules), FoundingSchedules.All),
        .. Group(nameof(AddressSchedules), AddressSchedules.All),
        .. Group(nameof(VersionSchedules), VersionSchedules.All),
        .. Group(nameof(BatchSchedules), BatchSchedules.All),
        .. Group(nameof(SubscriptionSchedules), SubscriptionSchedules.All),
        .. Group(nameof(ProgressSchedules), ProgressSchedules.All),
        .. Group(nameof(StabilitySchedules), StabilitySchedules.All),
        .. Group(nameof(ModelSchedules), ModelSchedules.All),
    ];

    /// <summary>True when the schedule founds a second cluster. The safety rules describe one cluster, so they are not checked.</summary>
    public bool HasTwoClusters { get; init; }

    /// <summary>Plays the schedule under the safety rules. The parameters are those of <see cref="Simulation.Run(int, string, TextWriter)"/>.</summary>
    public SimulationResult Run(int seed, string folder, TextWriter? output) => Simulation.Run(seed, folder, output, hasReaders: true, cluster =>
    {
        var (stage, rules, readerRules) = (new Stage(cluster), new RaftRules(cluster), new ReaderRules(cluster));
        Task? story = null;
        cluster.Trace.Log = [];
        cluster.Time.After(TimeSpan.Zero, () =>
        {
            cluster.Chance.SeedShared();
            story = Play(stage);
        });
        cluster.Time.Run(() =>
        {
            if (!HasTwoClusters) rules.Check();
            readerRules.Check();
            stage.AfterStep();
            if (cluster.Time.Now > LengthMax) throw new ViolationException("The schedule does not end.");
            return story is not { IsCompleted: true };
        });
        story!.GetAwaiter().GetResult();
    });

    private static IEnumerable<Schedule> Group(string group, IEnumerable<Schedule> schedules) => schedules.Select(one => one with { Name = $"{group}: {one.Name}" });
}
