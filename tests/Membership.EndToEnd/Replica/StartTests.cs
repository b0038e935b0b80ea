using System.Text.RegularExpressions;
using Membership.Replication;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The server's answers at its start: its version, its help, the cause of a failure, and the limits of <c>--dev</c>.</summary>
public sealed class StartTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-start-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_server_prints_its_version() => Assert.Matches(@"^\d+\.\d+\.\d+\S*$", await ChildProcess.RunAsync(ProcessCluster.Server, "--version"));

    [Fact]
    public void A_failure_names_its_innermost_cause_once()
    {
        var missing = new DllNotFoundException("Unable to load 'libsodium'.\nNo such file\n");
        var wrapped = new TypeInitializationException("Keys", new PlatformNotSupportedException("Not supported.", missing));
        Assert.EndsWith(". Cause: Unable to load 'libsodium'. No such file", FailureText.Of(wrapped), StringComparison.Ordinal);
        Assert.Equal("data: disk full", FailureText.Of(new IOException("data: disk full", new IOException("Disk full."))));
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("data secret-file replicas", true, false)]
    [InlineData("cluster", true, true)]
    [InlineData("cluster data replicas", true, true)]
    [InlineData("cluster secret-file", true, true)]
    [InlineData("cluster replicas secret-file", false, true)]
    [InlineData("cluster replicas tls-certificate", false, true)]
    [InlineData("cluster replicas Membership:AllowPlaintextBeyondLoopback", false, true)]
    public void A_trial_founds_no_cluster_under_the_settings_of_a_deployment(string given, bool founds, bool warns)
    {
        var names = given.Split(' ', StringSplitOptions.RemoveEmptyEntries).Append("dev");
        var settings = new ConfigurationBuilder().AddInMemoryCollection(names.Select(name => KeyValuePair.Create(name, (string?)"true"))).Build();
        Assert.Equal(founds, TrialSettings.DefaultsFor(settings).ContainsKey("bootstrap"));
        Assert.Equal(warns, TrialSettings.FindWarning(settings) is not null);
    }

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Linux)]
    public async Task A_forgotten_dev_leaves_the_empty_folder_of_a_deployment_alone()
    {
        var ports = ReplicaPorts.Take();
        await File.WriteAllBytesAsync(Path.Combine(_folder.FullName, "secret"), new byte[32]);
        await using var server = ChildProcess.Start(
        [
            "env", "-C", _folder.FullName, ProcessCluster.Server, "--dev", "--id", "a", "--cluster", "ops", "--replicas", $"a={ports.Raft}", "--data", "data",
            "--secret-file", "secret",
        ]);
        Assert.Equal(ReplicaExitCode.NeedsOperator, await server.Exit.WaitAsync(Wait.Limit));
        Assert.Contains("Remove --dev.", server.Log, StringComparison.Ordinal);
    }
}
