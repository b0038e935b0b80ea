using System.Collections;
using System.Diagnostics;
using PilotFront;
using Xunit;

namespace Membership.EndToEnd.Front;

/// <summary>The settings of the front, and its errors at the start.</summary>
public sealed class FrontSettingsTests : IDisposable
{
    private static readonly Dictionary<string, string> Complete = new()
    {
        ["PILOT_FRONT_LISTEN"] = "127.0.0.1:9000",
        ["PILOT_FRONT_OLD"] = "127.0.0.1:9100",
        ["PILOT_FRONT_REPLICAS"] = "127.0.0.1:7001, replica.example:7001",
        ["PILOT_FRONT_CLUSTER"] = "ops",
        ["PILOT_FRONT_DATA"] = "/var/lib/front",
        ["PILOT_FRONT_TOKEN"] = "one",
        ["PILOT_FRONT_OLD_TOKEN"] = "two",
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-front-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Settings_come_from_the_environment_and_the_command_line()
    {
        var tokens = Path.Combine(_folder.FullName, "tokens");
        File.WriteAllText(tokens, "\uFEFF# the admins\r\n\r\n  three  \r\n");
        var settings = Read(("PILOT_FRONT_HEALTH", ""), "--old", "old.example:9100", $"--old-token-file={tokens}", "--register-unsigned");
        Assert.Equal("old.example:9100", $"{settings.Old}");
        Assert.Equal(2, settings.Replicas.Count);
        Assert.Equal(("one", "three"), (settings.AdminToken, settings.OldAdminToken));
        Assert.True(settings.RegisterUnsigned);
        Assert.Null(settings.HealthPort);
    }

    [Theory]
    [InlineData("--lisen", "--lisen is not a setting: see --help")]
    [InlineData("--token=secret", "--token is not a setting: see --help")]
    [InlineData("--old", "old: its value is missing")]
    [InlineData("--old=nowhere", "old: 'nowhere' is not host:port")]
    [InlineData("--listen=localhost:9000", "listen: 'localhost:9000' is not an IP address with a port")]
    [InlineData("--register-unsigned=yes", "register-unsigned: 'yes' is not true or false")]
    [InlineData("--health=0", "health: '0' is not a port")]
    [InlineData("--replicas=127.0.0.1:7001,10.0.0.2:7001", "replicas-tls: missing, so 10.0.0.2:7001 would receive the admin token in plain text")]
    public void Wrong_setting_is_named(string argument, string error) => Assert.Equal(error, Assert.Throws<FormatException>(() => Read(default, argument)).Message);

    [Trait("Category", "Nightly")]
    [Fact]
    public async Task Missing_setting_and_unreachable_side_end_the_start_with_one_line()
    {
        Assert.Equal((64, "cluster: missing"), await RunAsync("PILOT_FRONT_CLUSTER", ""));
        var (exitCode, error) = await RunAsync("PILOT_FRONT_REPLICAS", $"{LoopbackPorts.Take(1)[0]}");
        Assert.Equal(75, exitCode);
        Assert.Contains("unavailable", error, StringComparison.Ordinal);
    }

    private static FrontSettings Read((string Name, string Value) more, params string[] arguments)
    {
        var environment = new Hashtable(Complete);
        if (more.Name is not null) environment[more.Name] = more.Value;
        return FrontSettings.Read(arguments, environment);
    }

    private async Task<(int ExitCode, string Error)> RunAsync(string name, string value)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "PilotFront"), ["--data", _folder.FullName]) { RedirectStandardError = true };
        foreach (var (setting, given) in Complete) start.Environment[setting] = given;
        foreach (var setting in new[] { "PILOT_FRONT_LISTEN", "PILOT_FRONT_OLD" }) start.Environment[setting] = $"{LoopbackPorts.Take(1)[0]}";
        start.Environment[name] = value;
        using var front = Process.Start(start)!;
        var error = await front.StandardError.ReadToEndAsync();
        await front.WaitForExitAsync();
        return (front.ExitCode, error.Trim());
    }
}
