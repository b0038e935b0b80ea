using System.Runtime.Versioning;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Harness;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>If a replaced token file would stop the next start, health fails now.</summary>
[Trait("Category", "Extended")]
[UnsupportedOSPlatform("windows")]
public sealed class ReloadedFileTests
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const string Added = "a token that the new file adds";

    [FactNeeding(Needs.Linux)]
    public async Task A_file_that_every_account_can_read_revokes_tokens_but_adds_none_until_it_is_private()
    {
        await using var replicas = await StartAsync();

        Replace(replicas, Added, Private | UnixFileMode.OtherRead);

        var remedy = $"chmod o= '{replicas.TokenFile}'";
        Assert.Contains(remedy, (await WaitForHealthAsync(replicas, ExitCode.Unhealthy)).Error, StringComparison.Ordinal);
        (await HealthAsync(replicas, ProcessCluster.AdminToken)).Failed(ExitCode.Refused, "admin_token_invalid");
        Assert.Contains(remedy, (await HealthAsync(replicas, Added)).Failed(ExitCode.Refused, "admin_token_invalid").Error, StringComparison.Ordinal);
        Assert.DoesNotContain("chmod", (await HealthAsync(replicas, "a guess")).Error, StringComparison.Ordinal);

        File.SetUnixFileMode(replicas.TokenFile, Private);
        await Tool.RunUntilOkAsync(() => HealthAsync(replicas, Added));
    }

    [FactNeeding(Needs.Linux)]
    public async Task Health_fails_for_each_replacement_that_the_next_start_would_refuse()
    {
        await using var replicas = await StartAsync();
        (string Content, UnixFileMode Mode, bool KeepsToken)[] replacements =
        [
            ($"{ProcessCluster.AdminToken}\n{Added}", Private | UnixFileMode.OtherRead, true),
            ($"{ProcessCluster.AdminToken}\n{new string('x', 300)}", Private, true),
            ("# nobody", Private, false),
        ];

        foreach (var (content, mode, keepsToken) in replacements)
        {
            Replace(replicas, content, mode);
            Assert.Contains("files_usable", (await WaitForHealthAsync(replicas, ExitCode.Unhealthy)).Error, StringComparison.Ordinal);
            Assert.Equal(keepsToken ? ExitCode.Unhealthy : ExitCode.Refused, (await HealthAsync(replicas, ProcessCluster.AdminToken)).ExitCode);
            Replace(replicas, ProcessCluster.AdminToken, Private);
            await WaitForHealthAsync(replicas, ExitCode.Ok);
        }
    }

    private static async Task<ProcessCluster> StartAsync()
    {
        var replicas = HostedReplica.Cluster("a");
        replicas.StartAll("ops", "--bootstrap", "--read-only-tokens-file", replicas.ReadOnlyTokenFile);
        await WaitForHealthAsync(replicas, ExitCode.Ok);
        foreach (var file in Directory.GetFiles(replicas.Folder)) File.SetUnixFileMode(file, Private);
        File.SetUnixFileMode(replicas.Folder, Private | UnixFileMode.UserExecute | UnixFileMode.OtherExecute);
        return replicas;
    }

    private static void Replace(ProcessCluster replicas, string content, UnixFileMode mode)
    {
        var next = $"{replicas.TokenFile}.next";
        File.WriteAllText(next, content);
        File.SetUnixFileMode(next, mode);
        File.Move(next, replicas.TokenFile, overwrite: true);
    }

    private static Task<ToolRun> HealthAsync(ProcessCluster replicas, string token) =>
        Tool.RunAsync(new Dictionary<string, string> { ["MEMBERSHIP_ENDPOINTS"] = replicas.EndPoints, ["MEMBERSHIP_TOKEN"] = token }, "health");

    private static Task<ToolRun> WaitForHealthAsync(ProcessCluster replicas, ExitCode code) =>
        Wait.ForAsync(() => HealthAsync(replicas, ProcessCluster.ReadOnlyToken), run => run.ExitCode == code, $"health to exit with {code}");
}
