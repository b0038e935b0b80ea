using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Failed runs print one line of error and have the documented exit code.</summary>
[Collection(RunningCluster.Name)]
public sealed class EndTests(RunningCluster cluster)
{
    [Fact]
    public async Task Refusal_has_a_code_and_advice()
    {
        var run = (await cluster.RunAsync("network get 65535")).Failed(ExitCode.Refused, "network_not_found");
        Assert.Equal("error: network_not_found: network not found, see 'membership network list' for the networks that you can see\n", run.Error);
        Assert.Empty(run.Output);
        (await Tool.RunAsync("network", "rename", "1", "name", "--endpoints", cluster.EndPoints, "--token", "wrong"))
            .Failed(ExitCode.Refused, "admin_token_invalid");
        (await cluster.RunAsync("network rename 0 name")).Failed(ExitCode.Refused, "backbone");
    }

    [Theory]
    [InlineData("health")]
    [InlineData("status")]
    [InlineData("peers")]
    public async Task Wrong_token_is_reported(string command) =>
        (await Tool.RunAsync(command, "--endpoints", cluster.EndPoints, "--token", "wrong")).Failed(ExitCode.Refused, "admin_token_invalid");

    [Trait("Category", "Slow")]
    [FactNeeding("sh", Needs.FullDevice)]
    public async Task Failed_output_is_reported()
    {
        string[] arguments = ["network", "list", "--endpoints", cluster.EndPoints, "--token-file", cluster.TokenFile];
        using var process = ToolProcess.StartInShell("\"$@\" >/dev/full", arguments);
        var run = (await ToolProcess.EndAsync(process, arguments)).Failed(ExitCode.FileFailed, "file_failed");
        Assert.Contains("cannot write the output", run.Error, StringComparison.Ordinal);
    }

    [Trait("Category", "Slow")]
    [FactNeeding("sh", "head")]
    public async Task Watch_ends_when_the_output_is_closed()
    {
        string[] arguments = ["watch", "--from-revision", "1", "--endpoints", cluster.EndPoints, "--token-file", cluster.TokenFile];
        using var process = ToolProcess.StartInShell("\"$@\" | head -n 1", arguments);
        var end = ToolProcess.EndAsync(process, arguments);
        await Wait.ForAsync(cluster.RegisterAsync, _ => end.IsCompleted, "the watch to end");
        (await end).Succeeded();
    }

    [Fact]
    public async Task Argument_with_an_at_sign_is_not_a_file()
    {
        var node = (await cluster.RegisterAsync()).Id;
        (await cluster.RunAsync($"node external-id {node} @alice")).Succeeded();
        Assert.Equal("@alice", (await cluster.RunAsync($"node get {node}")).Value("external_id"));
    }

    [Fact]
    public async Task Token_file_can_have_comments_and_a_byte_order_mark()
    {
        var file = cluster.Write($"\uFEFF# for the tests\r\n\r\n{RunningCluster.AdminToken}\r\n");
        (await Tool.RunAsync("peers", "--endpoints", cluster.EndPoints, "--token-file", file)).Succeeded();
    }

    [Fact]
    public async Task Unreachable_replica_is_skipped()
    {
        using var first = new ClosedPort();
        using var second = new ClosedPort();
        var run = await Tool.RunAsync("network", "get", "0", "--endpoints", $"{first},{cluster.EndPoints},{second}");
        Assert.Equal("backbone", run.Value("name"));
    }

    [Fact]
    public async Task Environment_has_settings_and_options_have_priority()
    {
        var environment = new Dictionary<string, string>
        {
            ["MEMBERSHIP_ENDPOINTS"] = cluster.EndPoints,
            ["MEMBERSHIP_TOKEN_FILE"] = cluster.TokenFile,
        };
        (await Tool.RunAsync(environment, "node", "list")).Succeeded();
        (await Tool.RunAsync(environment, "node", "list", "--token", "wrong")).Failed(ExitCode.Refused, "admin_token_invalid");
        var node = await cluster.RegisterAsync();
        environment = new() { ["MEMBERSHIP_ENDPOINTS"] = cluster.EndPoints, ["MEMBERSHIP_CLUSTER"] = RunningCluster.ClusterId };
        (environment["MEMBERSHIP_KEY"], environment["MEMBERSHIP_NODE"]) = (node.KeyFile, $"{node.Id}");
        (await Tool.RunAsync(environment, "invite", "inbox", $"{node.Id}")).Succeeded();
        environment["MEMBERSHIP_TOKEN"] = "x";
        (await Tool.RunAsync(environment, "invite", "inbox", $"{node.Id}")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }
}
