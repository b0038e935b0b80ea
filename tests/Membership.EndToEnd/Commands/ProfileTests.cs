using System.Text.RegularExpressions;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Profiles in <c>profiles.ini</c>.</summary>
[Collection(RunningCluster.Name)]
public sealed partial class ProfileTests(RunningCluster cluster)
{
    [Fact]
    public async Task Profile_options_and_environment_have_an_order_of_precedence()
    {
        await using var silent = new SilentReplica();
        var settings = Write(
            $"\uFEFF# clusters of the tests\r\n\r\n[test]\r\nMEMBERSHIP_ENDPOINTS = {cluster.EndPoints}\r\n; as admin\r\nmembership_token_file=tokens # of the admins\r\n"
            + $"[silent]\r\nMEMBERSHIP_ENDPOINTS={silent.EndPoint}\r\nMEMBERSHIP_TOKEN=x\r\n");
        File.Copy(cluster.TokenFile, Path.Combine(settings["XDG_CONFIG_HOME"], "membership", "tokens"));
        (await Tool.RunAsync(settings, "--profile", "test", "node", "list")).Succeeded();
        (await Tool.RunAsync(settings, "node", "list", "--profile", "silent", "--timeout", "200ms")).Failed(ExitCode.Unavailable, "unavailable");
        (await Tool.RunAsync(settings, "node", "list", "--profile", "test", "--token", "wrong")).Failed(ExitCode.Refused, "admin_token_invalid");

        // The environment has the settings of another cluster.
        (settings["MEMBERSHIP_ENDPOINTS"], settings["MEMBERSHIP_TOKEN"]) = ($"{silent.EndPoint}", "wrong");
        (await Tool.RunAsync(settings, "--profile", "test", "node", "list")).Succeeded();
        (settings["MEMBERSHIP_ENDPOINTS"], settings["MEMBERSHIP_TOKEN"]) = ("", "");

        settings["MEMBERSHIP_PROFILE"] = "silent";
        (await Tool.RunAsync(settings, "node", "list", "--profile", "test")).Succeeded();
        settings["MEMBERSHIP_ENDPOINTS"] = cluster.EndPoints;
        var conflict = (await Tool.RunAsync(settings, "node", "list")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains("unset MEMBERSHIP_ENDPOINTS or MEMBERSHIP_PROFILE", conflict.Error, StringComparison.Ordinal);

        // The same endpoints in another order are no conflict.
        settings["MEMBERSHIP_PROFILE"] = "test";
        settings["MEMBERSHIP_ENDPOINTS"] = string.Join(", ", cluster.EndPoints.Split(',').Reverse());
        settings["MEMBERSHIP_TOKEN"] = "wrong";
        (await Tool.RunAsync(settings, "node", "list")).Failed(ExitCode.Refused, "admin_token_invalid");
        settings["MEMBERSHIP_TOKEN"] = "";
        settings["MEMBERSHIP_TOKEN_FILE"] = cluster.TokenFile;
        (await Tool.RunAsync(settings, "node", "list")).Succeeded();
        settings["MEMBERSHIP_PROFILE"] = "";
        (await Tool.RunAsync(settings, "node", "list")).Succeeded();
    }

    [Theory]
    [InlineData("[test]\nMEMBERSHIP_ENDPOINT=127.0.0.1:1\n", "line 2: 'MEMBERSHIP_ENDPOINT' in [test] is not a setting")]
    [InlineData("[production]\nMEMBERSHIP_ENDPOINTS=127.0.0.1:1\n", "there is no profile 'test', use one of these: production")]
    [InlineData("MEMBERSHIP_ENDPOINTS=127.0.0.1:1\n", "'MEMBERSHIP_ENDPOINTS' is above the first profile")]
    [InlineData("[test]\n\nMEMBERSHIP_TOKEN: open-sesame-42\n", "line 3 is not a setting")]
    [InlineData("[test]\nMEMBERSHIP_TOKEN: b3Blbg==\n", "'MEMBERSHIP_TOKEN' in [test] has no =")]
    [InlineData("[test]\nMEMBERSHIP_NODE=1\nMEMBERSHIP_NODE=2\n", "MEMBERSHIP_NODE")]
    [InlineData("", "the file has no settings, write [test]")]
    [InlineData(null, "profiles.ini cannot be read")]
    public async Task Error_in_the_file_is_named(string? content, string expected)
    {
        var run = await Tool.RunAsync(Write(content), "health", "--profile", "test");
        var error = run.Failed(ExitCode.WrongArgument, "wrong_argument").Error;
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.DoesNotMatch("sesame|b3Blbg", error);
    }

    [FactNeeding(Needs.Linux)]
    public async Task Process_reads_its_environment_and_the_folder_of_its_user()
    {
        var settings = Write($"[test]\nMEMBERSHIP_ENDPOINTS={cluster.EndPoints}\n");
        (settings["MEMBERSHIP_PROFILE"], settings["MEMBERSHIP_TOKEN_FILE"]) = ("test", cluster.TokenFile);
        Assert.Equal("node_id", (await ToolProcess.RunAsync(settings, "node", "list", "--timeout", "1m")).Succeeded().Rows()[0][0]);
    }

    [Fact]
    public void Every_variable_can_be_set_in_a_profile()
    {
        var sources = Directory.GetFiles(Path.Combine(SourceTree.Root, "src", "Membership.Cli", "Connections"), "*.cs").Select(File.ReadAllText);
        var read = sources.SelectMany(text => VariableName().Matches(text)).Select(match => match.Value).ToHashSet();
        Assert.Subset(Profile.Names.ToHashSet(), read);
        Assert.NotEmpty(read);
    }

    private Dictionary<string, string> Write(string? content)
    {
        var folder = cluster.NewPath();
        Directory.CreateDirectory(Path.Combine(folder, "membership"));
        if (content is not null) File.WriteAllText(Path.Combine(folder, "membership", "profiles.ini"), content);
        return new() { ["XDG_CONFIG_HOME"] = folder };
    }

    [GeneratedRegex("MEMBERSHIP_[A-Z_]+")]
    private static partial Regex VariableName();
}
