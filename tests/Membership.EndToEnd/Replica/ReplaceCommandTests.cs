using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The command <c>cluster replace</c>.</summary>
[Trait("Category", "Slow")]
public sealed class ReplaceCommandTests
{
    [Fact]
    [RunsCommand("cluster replace")]
    public async Task Only_a_running_replica_without_its_folder_is_replaced()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        replicas.StartAll("replaced", "--bootstrap");
        await replicas.AgreeAsync();
        (await Tool.RunUntilDecidedAsync(() => ReplaceAsync("d"))).Failed(ExitCode.Refused, "replica_not_found");

        // A replica that answers late counts as unreachable, and is refused.
        (await Tool.RunUntilOkAsync(() => ReplaceAsync("b"))).Succeeded();
        await replicas.StopAsync("c");
        (await Tool.RunUntilDecidedAsync(() => ReplaceAsync("c"))).Failed(ExitCode.Refused, "replica_not_ready");
        Assert.DoesNotContain("Removed", replicas.Logs, StringComparison.Ordinal);

        replicas.Wipe("c");
        replicas.Start("c", "replaced", replicas.Ids, "--bootstrap");
        await Tool.RunUntilOkAsync(() => ReplaceAsync("c"));

        await Tool.RunUntilOkAsync(() => replicas.RunAsync("health"));
        Assert.Equal(3, (await replicas.AgreeAsync()).Length);

        Task<ToolRun> ReplaceAsync(string id) => replicas.RunAsync("cluster", "replace", id);
    }
}
