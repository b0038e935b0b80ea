using System.Runtime.CompilerServices;
using Membership.State;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Three processes of the last release are upgraded one after another under load.</summary>
public sealed class RollingUpgradeTests
{
    private const int Workers = 4;
    private const int AcknowledgementsBetween = 200;

    private static readonly string Current = ChildProcess.Built("RegistryReplica");

    [Trait("Category", "Slow")]
    [FormerReleaseFact]
    public async Task A_held_upgrade_has_a_way_back_and_loses_no_acknowledged_change()
    {
        var former = FormerReleaseFactAttribute.Program!;
        await using var cluster = await PeerCluster.StartAsync("held", [former], ["--snapshot-bytes", "65536"]);
        await using var load = await Load.StartAsync(cluster, Workers);
        var first = await cluster.WaitForPeersAsync(all => all.All(s => s is not null && s.StateVersion == s.NewestStateVersion), "the former version");
        var held = first[0]!.StateVersion;
        var random = new Random(Seed.Value);

        await ReplaceAllAsync(Current, "--hold-state-version", $"{held}");

        // Each replica writes a snapshot with this release, from which the former release must start.
        var upgraded = (await cluster.WaitForPeersAsync(all => all.All(s => s?.HeldStateVersion == held), "the hold")).Max(s => s!.AppliedIndex);
        var observed = await cluster.WaitForPeersAsync(all => all.All(s => s?.SnapshotIndex > upgraded), "snapshots");

        // The leader raises the version only to the newest one that all voters report.
        Assert.All(observed, status => Assert.Equal((held, held), (status!.StateVersion, status.NewestStateVersion)));

        await ReplaceAllAsync(former);
        await cluster.WaitForPeersAsync(all => all.All(s => s is { HeldStateVersion: null, Fault: null } && s.StateVersion == held), "the former release");
        await ReplaceAllAsync(Current);

        var risen = await cluster.WaitForPeersAsync(
            all => all.All(s => s is { StateVersion: MembershipState.NewestVersion, FoundingId: not 0 }), "the version to rise");
        Assert.Single(risen.DistinctBy(status => status!.FoundingId));
        await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        await cluster.AssertEqualDigestsAsync();

        async Task ReplaceAllAsync(string program, params string[] arguments)
        {
            foreach (var id in cluster.Ids.OrderBy(_ => random.Next()).ToArray())
            {
                await load.WaitForAcknowledgementsAsync(AcknowledgementsBetween);
                await cluster.ReplaceAsync(id, program, arguments);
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
    public FormerReleaseFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber)
    {
        if (Program is null) Skip = "MEMBERSHIP_FORMER names no program of another release";
    }

    /// <summary>The path of the program, or null.</summary>
    public static string? Program { get; } = Environment.GetEnvironmentVariable("MEMBERSHIP_FORMER") is { Length: > 0 } program ? program : null;
}
