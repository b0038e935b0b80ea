using System.Diagnostics;
using Membership.Replication.Requests;
using Membership.State;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Three processes of an earlier release are upgraded one after another under load.</summary>
public sealed class RollingUpgradeTests(ITestOutputHelper output)
{
    private const int Workers = 4;
    private const int AcknowledgementsBetween = 200;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Trait("Category", "Slow")]
    [FormerReleaseFact]
    public async Task A_rolling_upgrade_loses_no_acknowledged_change_and_raises_the_state_version()
    {
        await using var cluster = await ProcessCluster.StartFormerAsync("upgrade", FormerReleaseFactAttribute.Program!);
        await using var load = await Load.StartAsync(cluster, Workers);
        var random = new Random(Seed.Value);
        foreach (var id in cluster.Ids.OrderBy(_ => random.Next()).ToArray())
        {
            await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween, Limit);
            output.WriteLine($"{id} is upgraded, {await cluster.Client.FindLeaderAsync()} leads");
            await cluster.UpgradeAsync(id, Limit);
        }

        await cluster.WaitForAsync(statuses => statuses.All(status => status?.StateVersion == MembershipState.NewestVersion), "the version to rise", Limit);
        await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween, Limit);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        Assert.Single((await cluster.WaitForEqualDigestsAsync(Limit)).Distinct());
    }

    [Trait("Category", "Slow")]
    [FormerReleaseFact]
    public async Task A_held_upgrade_has_a_way_back_and_loses_no_acknowledged_change()
    {
        var former = FormerReleaseFactAttribute.Program!;
        await using var cluster = await ProcessCluster.StartFormerAsync("held", former, "--snapshot-bytes", "65536");
        await using var load = await Load.StartAsync(cluster, Workers);
        var held = (await cluster.WaitForAsync(all => all.All(s => s is not null && s.StateVersion == s.NewestStateVersion), "the former version", Limit))[0]!.StateVersion;
        var random = new Random(Seed.Value);

        await ReplaceAllAsync(program: null, "--hold-state-version", $"{held}");

        // Each replica writes a snapshot with this release, from which the former release must start. The leader has time to raise the version.
        var (upgraded, since) = ((await cluster.WaitForAsync(all => all.All(s => s?.HeldStateVersion == held), "the hold", Limit)).Max(s => s!.AppliedIndex), Stopwatch.StartNew());
        var observed = await cluster.WaitForAsync(all => all.All(s => s?.SnapshotIndex > upgraded) && since.Elapsed > 3 * VersionUpgrade.Period, "snapshots", Limit);
        Assert.All(observed, status => Assert.Equal(held, status!.StateVersion));

        // A state has the id of its founding since version 9.
        if (held < 9) Assert.All(observed, status => Assert.Equal(0ul, status!.FoundingId));

        await ReplaceAllAsync(former);
        await cluster.WaitForAsync(all => all.All(s => s is { HeldStateVersion: null, Fault: null } && s.StateVersion == held), "the former release", Limit);
        await ReplaceAllAsync(program: null);

        var risen = await cluster.WaitForAsync(all => all.All(s => s is { StateVersion: MembershipState.NewestVersion, FoundingId: not 0 }), "the version to rise", Limit);
        Assert.Single(risen.DistinctBy(status => status!.FoundingId));
        await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween, Limit);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        Assert.Single((await cluster.WaitForEqualDigestsAsync(Limit)).Distinct());

        async Task ReplaceAllAsync(string? program, params string[] arguments)
        {
            foreach (var id in cluster.Ids.OrderBy(_ => random.Next()).ToArray())
            {
                await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween, Limit);
                await cluster.ReplaceAsync(id, program, Limit, arguments);
            }
        }
    }
}

/// <summary>
/// A test that needs the <c>RegistryReplica</c> program of an earlier release. <c>MEMBERSHIP_FORMER</c> names it, and without it the test is skipped.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class FormerReleaseFactAttribute : FactAttribute
{
    public FormerReleaseFactAttribute()
    {
        if (Program is null) Skip = "MEMBERSHIP_FORMER names no program of another release";
    }

    /// <summary>The path of the program, or null.</summary>
    public static string? Program { get; } = Environment.GetEnvironmentVariable("MEMBERSHIP_FORMER") is { Length: > 0 } program ? program : null;
}
