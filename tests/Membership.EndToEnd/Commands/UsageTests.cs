using System.Globalization;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>The help, and errors that the tool finds before it sends a request.</summary>
public sealed class UsageTests
{
    [Theory]
    [InlineData("bogus", "'bogus' is not a command, see 'membership --help'")]
    [InlineData("network", "see 'membership network --help'")]
    [InlineData("network rename 1", "NAME")]
    [InlineData("network enterprise 1", "on|off")]
    [InlineData("node task-exec 1 maybe", "'maybe' is not on or off")]
    [InlineData("invite respond 1", "accept|decline")]
    [InlineData("network rename X name", "'X' is not a network id (0 to 65535)")]
    [InlineData("network rename 65536 name", "'65536' is not a network id (0 to 65535)")]
    [InlineData("node get 0", "'0' is not a node id, an IP address, a name")]
    [InlineData("node get 10.8.1", "'10.8.1' is not a node id, an IP address, a name")]
    [InlineData("network list -o xml", "'xml' is not table or json")]
    [InlineData("network list --timeout 0s", "a time such as 10s")]
    [InlineData("network list --endpoints nowhere", "'nowhere' is not host:port,host:port")]
    [InlineData("network list --endpoints CLOSED --endpoints CLOSED", "--endpoints takes one value")]
    [InlineData("network list", "MEMBERSHIP_ENDPOINTS")]
    [InlineData("network list --endpoints CLOSED --token-file /nowhere/at/all", "/nowhere/at/all cannot be read")]
    [InlineData("network list --endpoints CLOSED --token x --token-file y", "exclude each other")]
    [InlineData("network list --endpoints CLOSED --token x --key y", "one credential")]
    [InlineData("network list --endpoints CLOSED --key y", "set --cluster")]
    [InlineData("network list --endpoints CLOSED --key EMPTY --cluster c", "no Ed25519 private key")]
    [InlineData("network list --endpoints CLOSED --tls-authority EMPTY", "no certificate")]
    public async Task Wrong_argument_is_reported_before_a_request(string words, string expected)
    {
        using var closed = new ClosedPort();
        var empty = Path.GetTempFileName();
        var run = await Tool.RunAsync([.. words.Split(' ').Select(word => word switch { "CLOSED" => $"{closed}", "EMPTY" => empty, _ => word })]);
        File.Delete(empty);
        run.Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    [Fact]
    public void No_repeated_option_crashes_the_parser()
    {
        var root = Tool.CommandLine.Root;
        List<string[]> lines = [.. LinesOf(root, [])];
        Assert.Contains(lines, line => line.Contains("--endpoints"));
        Assert.All(lines, line => Assert.NotNull(root.Parse(line).Errors));

        static IEnumerable<string[]> LinesOf(System.CommandLine.Command command, string[] path) =>
            command.Options.Select(option => (string[])[.. path, option.Name, "1", option.Name, "2"])
                .Concat(command.Subcommands.SelectMany(below => LinesOf(below, [.. path, below.Name])));
    }

    [Fact]
    public async Task Three_shells_are_supported()
    {
        foreach (var shell in new[] { "bash", "zsh", "fish" })
            Assert.Contains("membership", (await Tool.RunAsync("completion", shell)).Succeeded().Output, StringComparison.Ordinal);
        (await Tool.RunAsync("completion", "csh")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }

    [Fact]
    public async Task Help_ends_with_the_exit_codes()
    {
        var help = (await Tool.RunAsync("--help")).Succeeded();
        Assert.All(ExitCodes.All, code => Assert.Contains(
            string.Create(CultureInfo.InvariantCulture, $"  {(int)code.Code,-4} {code.Meaning}\n"), help.Output, StringComparison.Ordinal));
        Assert.Contains("--owner", (await Tool.RunAsync("network", "create", "--help")).Succeeded().Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_exit_code_has_a_meaning_and_every_error_code_has_advice()
    {
        Assert.Equal(Enum.GetValues<ExitCode>(), ExitCodes.All.Select(row => row.Code));
        var fallback = Advice.For(null);
        Assert.All(Enum.GetValues<Code>().Where(code => code is not (Code.Ok or Code.OutcomeUnknown)), code => Assert.NotEqual(fallback, Advice.For(code)));
    }
}
