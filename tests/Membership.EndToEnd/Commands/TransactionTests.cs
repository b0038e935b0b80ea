using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class TransactionTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("transaction run")]
    public async Task A_file_is_tried_and_run_and_its_rejection_names_the_line()
    {
        var (owner, guest) = (await cluster.RegisterAsync(), await cluster.RegisterAsync());
        var file = cluster.Write($$$"""
            {
              "conditions": [{"check": "exists", "node_id": {{{owner.Id}}}}],
              "steps": [
                {"type": "create_network", "node_id": {{{owner.Id}}}, "name": "from-a-file", "join_rule": "open"}, // A comment.
                {"type": "join_network", "network_id": {"step": 0}, "node_id": {{{guest.Id}}} },
              ]
            }
            """);

        var tried = (await cluster.RunAsync($"transaction run {file} --dry-run -o json")).Document();
        Assert.Equal(["network.created", "network.joined"], tried.GetProperty("events").EnumerateArray().Select(one => one.GetProperty("action").GetString()!));
        Assert.Null(await cluster.Client.FindNetworkAsync("from-a-file"));

        var done = (await cluster.RunAsync($"transaction run {file} -o json")).Document();
        Assert.Equal("member", done.GetProperty("steps")[1].GetProperty("role").GetString());
        Assert.Contains("line 4", (await cluster.RunAsync($"transaction run {file}")).Failed(ExitCode.Refused, "name_taken").Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"steps\": [],\n\"if\": []}", "line 2: if is unknown")]
    [InlineData("{\"steps\": [\n{\"type\": \"join_network\", \"node_id\": 1}]}", "line 2: network_id")]
    [InlineData("{\"steps\": [\n\n{\"type\": \"get_node\", \"node_id\": 1}]}", "line 3: type must name a change")]
    [InlineData("{}", "the steps are missing")]
    public async Task A_mistake_in_the_file_is_reported_with_its_line(string text, string expected) => Assert.Contains(
        expected, (await cluster.RunAsync($"transaction run {cluster.Write(text)}")).Failed(ExitCode.WrongArgument, "wrong_argument").Error, StringComparison.Ordinal);

    [Fact]
    public async Task A_dry_run_needs_no_confirmation_and_changes_nothing()
    {
        var (network, _) = await cluster.CreateAsync();
        var tried = await cluster.RunAsync($"network delete {network} --dry-run");
        Assert.Equal("yes", tried.Value("dry_run"));
        Assert.StartsWith("network.deleted", tried.Value("events"), StringComparison.Ordinal);
        Assert.True((await cluster.Client.GetNetworkAsync(network)).IsDone);
    }

    [Fact]
    public async Task A_change_with_an_idempotency_key_can_be_run_again()
    {
        var (network, owner) = await cluster.CreateAsync();
        var add = $"member tags {network} {owner.Id} --add a,b --idempotency-key {Guid.NewGuid()}";
        var first = (await cluster.RunAsync(add)).Value("revision");
        (await cluster.RunAsync($"member tags {network} {owner.Id} --remove a")).Succeeded();

        Assert.Equal(first, (await cluster.RunAsync(add)).Value("revision"));
        Assert.Equal("b", (await cluster.RunAsync($"member tags {network} {owner.Id}")).Value("tags"));
    }
}
