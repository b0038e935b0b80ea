using System.Text;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>The tool reads files as people save them, and names the place of an error.</summary>
[Collection(RunningCluster.Name)]
public sealed class InputFileTests(RunningCluster cluster)
{
    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-8", false)]
    [InlineData("utf-16BE", true)]
    public async Task Tokens_and_documents_may_have_any_Unicode_encoding_comments_and_trailing_commas(string name, bool hasMark)
    {
        var (network, _) = await cluster.CreateAsync();
        var tokens = Save($"# of the admins\r\n{RunningCluster.AdminToken}\r\n");
        var roles = Save("[\r\n  // the first, and the last\r\n  { \"external_id\": \"zoë\", \"role\": \"admin\", /* why, ] */ },\r\n]\r\n");
        (await Tool.RunAsync("network", "rbac", $"{network}", "--set", roles, "--endpoints", cluster.EndPoints, "--token-file", tokens)).Succeeded();
        Assert.Equal(["zoë", "admin"], (await cluster.RunAsync($"network rbac {network}")).Rows()[1]);

        string Save(string text)
        {
            var (path, encoding) = (cluster.NewPath(), Encoding.GetEncoding(name));
            File.WriteAllBytes(path, [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(text)]);
            return path;
        }
    }

    [Theory]
    [InlineData("61006200", "without a byte order mark")]
    [InlineData("61EB62", "invalid bytes EB")]
    [InlineData("EFBBBF61EB62", "invalid bytes EB")]
    [InlineData("FFFE610000D86200", "invalid character")]
    public async Task Text_that_would_be_misread_is_refused_with_the_cause(string hex, string cause)
    {
        var file = cluster.NewPath();
        await File.WriteAllBytesAsync(file, Convert.FromHexString(hex));
        var run = await Tool.RunAsync("network", "list", "--endpoints", cluster.EndPoints, "--token-file", file);
        Assert.Contains(cause, run.Failed(ExitCode.WrongArgument, "wrong_argument").Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\n\"links\": 2,\n\"cycle\": \"1d\"\n}", "line 3: cycle must be a duration")]
    [InlineData("{\n\"links\": 2, \"cycle\": \"1h\",\n\n\"pruneBy\": \"age\"}", "line 4: pruneBy is not a field: write prune_by")]
    [InlineData("{\n\"links\": 2,\n\"links\": 3}", "line 3: links is given twice")]
    [InlineData("{\n\"links\" 2}", "line 2: this is not JSON")]
    [InlineData("[]", "line 1: this must be an object")]
    public async Task An_error_names_the_file_the_line_and_the_field(string rules, string expected)
    {
        var file = cluster.Write(rules);
        var run = (await cluster.RunAsync($"network create {RunningCluster.NewName()} --owner 1 --rules {file}")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains($"{file}, {expected}", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rbac", "roles", """[{"external_id":"ann","role":"admin"}]""")]
    [InlineData("expr-policy", "expr_policy", "{\r\n\t\"version\": 1,\r\n\t\"rules\": [1]\r\n}")]
    public async Task The_JSON_output_is_valid_and_is_accepted_as_input(string command, string field, string document)
    {
        var (from, to) = ((await cluster.CreateAsync()).Network, (await cluster.CreateAsync()).Network);
        (await cluster.RunAsync($"network {command} {from} --set {cluster.Write(document)}")).Succeeded();
        var shown = await cluster.RunAsync($"network {command} {from} -o json");
        (await cluster.RunAsync($"network {command} {to} --set {cluster.Write(shown.Output)}")).Succeeded();
        var copy = (await cluster.RunAsync($"network {command} {to} -o json")).Document();
        Assert.True(System.Text.Json.JsonElement.DeepEquals(shown.Document().GetProperty(field), copy.GetProperty(field)));
    }

    [Fact]
    public async Task A_join_token_for_an_open_network_is_refused()
    {
        var (network, owner) = await cluster.CreateAsync(JoinRule.Token, "open-sesame-42");
        string[] commands = [$"network create {RunningCluster.NewName()} --owner {owner.Id}", $"network join-rule {network} open"];
        foreach (var command in commands) (await cluster.RunAsync(command, "--join-token", "open-sesame-42")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }
}
