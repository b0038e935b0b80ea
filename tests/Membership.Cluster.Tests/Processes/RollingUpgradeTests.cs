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
