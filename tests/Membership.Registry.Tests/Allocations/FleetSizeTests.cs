using Membership.Registry.Tests.Catalogue;
using Membership.Registry.Tests.Handlers;
using Membership.TestSupport.Catalogue;

namespace Membership.Registry.Tests.Allocations;

/// <summary>A request allocates about as much in a large fleet as in a small one, unless it has an exemption.</summary>
/// <remarks>
/// The requests of <see cref="ExampleStory"/> run as successes, rejections and dry runs, with 100 and 3 000 leased nodes. Clock skew, outages and mass expiry
/// are measured on immutable states. The handlers, and commands that need more than a state, are measured on a replica before and after an outage. The test
/// cannot detect a scan that allocates nothing.
/// </remarks>
[Trait("Category", "Extended")]
public sealed class FleetSizeTests
{
    private const int Small = 100;
    private const int Large = 3_000;

    // A write copies one path of each tree that it changes, and the trees of the large fleet are deeper. That takes up to half of this margin.
    // delete_network also fits, although it grows: its event keeps 4 bytes per member, to decide who may see it.
    private const long GrowthBytesMax = 8 * (Large - Small);
    private const long QueryGrowthBytesMax = Large - Small;
    private const int AttemptsMax = 5;

    private static readonly Exemption[] Exemptions =
    [
        new("The one log entry that follows a gap in time, or sets the time back, moves all leases.",
            probe => probe is { Route: Route.LogEntry, Situation: Situation.FastClock or Situation.ClockJump or Situation.MassExpiryAndSlowClock }),
        new("The first successful renewal after an outage ends the grace period, which moves all leases once.",
            probe => probe is
            {
                Command: "renew_node" or "set_node_ephemeral",
                Variant: Variant.Example,
                Route: Route.LogEntry,
                Situation: Situation.AfterOutage or Situation.AfterLongOutage,
            }),
        new("The first response of a peer stream lists the node's peers, and the request has no page size.",
            probe => probe is { Command: "watch_peers", Variant: Variant.Example }),
        new("A filter that matches few records decodes the whole audit trail. The trail has a fixed cap, which neither fleet reaches.",
            probe => probe is { Command: "get_audit", Variant: Variant.UnknownIds }),
    ];

    private readonly List<string> _failures = [];
    private readonly HashSet<Exemption> _needed = [];
    private readonly HashSet<string> _succeeded = [];
    private readonly HashSet<string> _rejected = [];

    [Fact]
    public async Task The_allocations_of_a_request_do_not_grow_with_the_fleet()
    {
        await using var smallHost = await ReplicaHost.StartAsync(limits: Fleet.Limits);
        await using var largeHost = await ReplicaHost.StartAsync(limits: Fleet.Limits);
        var small = new Fleet(smallHost, Small);
        var large = new Fleet(largeHost, Large);
        await Task.WhenAll(small.RunStoryAsync(), large.RunStoryAsync());

        await CompareAllAsync((probes, step) => probes.OnReplica(step, Situation.Normal, writes: false));
        smallHost.Time.Advance(TimeSpan.FromMilliseconds(Fleet.OutageMs));
        largeHost.Time.Advance(TimeSpan.FromMilliseconds(Fleet.OutageMs));
        await CompareAllAsync((probes, step) => probes.OnReplica(step, Situation.AfterOutage, writes: false));
        await CompareAllAsync((probes, step) => probes.OnReplica(step, Situation.AfterOutage, writes: true));
        await CompareAllAsync((probes, step) => probes.OnStates(step));

        var commands = CommandCatalogue.All.Select(entry => entry.Name).ToList();
        _failures.AddRange(commands.Except(_succeeded).Select(command => $"No successful {command} was measured. Add one to ExampleStory."));
        _failures.AddRange(commands.Except(_rejected).Select(command => $"No rejected {command} was measured."));
        _failures.AddRange(Exemptions.Except(_needed).Select(exemption => $"This exemption is no longer needed: {exemption.Reason}"));
        Assert.True(_failures.Count == 0, string.Join('\n', _failures));

        async Task CompareAllAsync(Func<Probes, StoryStep, IEnumerable<Probe>> select)
        {
            var ofSmall = new Probes(small);
            var ofLarge = new Probes(large);
            var pairs = small.Steps.SelectMany(step => select(ofSmall, step)).Zip(large.Steps.SelectMany(step => select(ofLarge, step)));
            foreach (var (inSmall, inLarge) in pairs) await CompareAsync(inSmall, inLarge);
        }
    }

    private async Task CompareAsync(Probe inSmall, Probe inLarge)
    {
        // Exempt calls are slow, so they run only until one of them justifies the exemption.
        var exemption = Array.Find(Exemptions, candidate => candidate.Covers(inLarge));
        if (exemption is not null && _needed.Contains(exemption)) return;

        var growthMax = inLarge.Route == Route.Query ? QueryGrowthBytesMax : GrowthBytesMax;

        // Lazy initialization and empty buffer pools only add bytes, so the lowest count is the true cost.
        var small = long.MaxValue;
        var large = long.MaxValue;
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            small = Math.Min(small, await MeasureAsync(inSmall));
            large = Math.Min(large, await MeasureAsync(inLarge));
            if (attempt > 1 && large - small <= growthMax) return;
        }

        if (exemption is not null) _needed.Add(exemption);
        else _failures.Add($"{inLarge} allocates {small} bytes with {Small} nodes, and {large} bytes with {Large}.");
    }

    private async Task<long> MeasureAsync(Probe probe)
    {
        var (bytes, code) = await AllocationMeter.MeasureAsync(probe.CallAsync);
        if (code == Code.Ok) _succeeded.Add(probe.Command);
        else _rejected.Add(probe.Command);
        return bytes;
    }

    private sealed record Exemption(string Reason, Func<Probe, bool> Covers);
}
