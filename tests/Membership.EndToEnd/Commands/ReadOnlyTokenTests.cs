using System.Net;
using System.Text;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Trait("Category", "Extended")]
public sealed class ReadOnlyTokenTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    [Fact]
    public async Task At_each_replica_the_token_takes_backups_and_plans_but_changes_nothing()
    {
        var (network, owner) = await cluster.CreateAsync();
        var file = cluster.Write($$"""{"networks":[{"name":"new","join_rule":"open","members":[{"node_id":{{owner.Id}},"role":"owner"}]}]}""");

        foreach (var endPoint in cluster.EndPoints.Split(','))
        {
            foreach (var words in new[] { $"snapshot save {cluster.NewPath()}", $"export {cluster.NewPath()}", $"plan {file}", "audit", "cluster status" })
                (await RunAsync(words)).Succeeded();
            foreach (var words in new[] { $"apply {file} --yes", $"network delete {network} --yes", "cluster remove a --yes", $"member certificate {network} {owner.Id}" })
                Assert.Contains("error: read_only: ", (await RunAsync(words)).Error, StringComparison.Ordinal);

            Task<ToolRun> RunAsync(string words) => Tool.RunAsync([.. words.Split(' '), "--endpoints", endPoint, "--token-file", cluster.Replicas.ReadOnlyTokenFile]);
        }

        Assert.Equal(1, await cluster.Client.EnumerateNetworksAsync().CountAsync(one => !one.Network.IsBackbone));
    }

    [Theory]
    [InlineData("get_audit", HttpStatusCode.OK)]
    [InlineData("rotate_signing_key", HttpStatusCode.Forbidden)]
    public async Task Over_HTTP_the_token_only_reads(string command, HttpStatusCode status)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", ProcessCluster.ReadOnlyToken) } };
        using var body = new StringContent("{}", Encoding.UTF8, "application/json");

        using var answer = await http.PostAsync(new Uri(cluster.HttpOf("b"), command), body);

        Assert.Equal(status, answer.StatusCode);
    }
}
