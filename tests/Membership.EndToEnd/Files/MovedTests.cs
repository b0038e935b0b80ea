using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Files;

/// <summary>Moves all replicas of a cluster to new addresses.</summary>
[Trait("Category", "Extended")]
public sealed class MovedTests
{
    private const string Key = "jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4=";

    [Theory]
    [InlineData("a")]
    [InlineData("a,b,c")]
    [RunsCommand("cluster move")]
    public async Task Cluster_continues_at_new_addresses(string list)
    {
        var ids = list.Split(',');
        await using var replicas = HostedReplica.Cluster(ids);
        replicas.StartAll("moving", "--bootstrap");
        await Tool.RunUntilOkAsync(() => replicas.RunAsync("node", "register", "--public-key", Key));
        Assert.Equal(ExitCode.Ok, (await replicas.RunAsync("network", "create", "ops", "--owner", "1")).ExitCode);
        await replicas.AgreeAsync();
        await replicas.StopAllAsync();

        foreach (var id in ids) replicas.Move(id, ReplicaPorts.Take());
        string[] Command(string id, string voters) => ["cluster", "move", "--data", replicas.DataOf(id), "--replicas", voters];
        (await Tool.RunAsync(Command("a", $"{replicas.ListOf(ids)},{replicas.ListOf("a").Replace("a=", "z=", StringComparison.Ordinal)}")))
            .Failed(ExitCode.WrongArgument, "wrong_argument");
        foreach (var id in ids)
        {
            var moved = (await Tool.RunAsync([.. Command(id, replicas.ListOf(ids)), "-o", "json"])).Document();
            Assert.Equal(("moving", id), (moved.GetProperty("cluster").GetString(), moved.GetProperty("replica").GetString()));
            Assert.Contains(replicas.ListOf(ids), moved.GetProperty("next").EnumerateArray().Last().GetString(), StringComparison.Ordinal);
        }

        replicas.StartAll("moving");
        await replicas.AgreeAsync();
        Assert.Contains("ops", (await replicas.RunAsync("network", "list")).Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await replicas.RunAsync("network", "create", "more", "--owner", "1")).ExitCode);
    }
}
