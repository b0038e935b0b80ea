using System.Net;
using System.Net.Sockets;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication;
using Membership.Server.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The exit codes of a replica, which tell a supervisor whether to restart it.</summary>
public sealed class ExitCodeTests : IDisposable
{
    // An address for documentation. This machine does not have it, so listening on it fails.
    private const string Nowhere = "192.0.2.1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-exit-");
    private readonly ReplicaPorts _ports = ReplicaPorts.Take();

    private string Data => Path.Combine(_folder.FullName, "data");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Normal_stop_ends_with_0_and_a_wrong_folder_with_78()
    {
        Assert.Equal(0, await RunAsync());
        Assert.Equal(ReplicaExitCode.NeedsOperator, await RunAsync("--cluster", "other"));
        var log = Directory.GetFiles(Path.Combine(Data, "log"), "*.log").Order().First();
        File.WriteAllText(log, "damaged");
        Assert.Equal(ReplicaExitCode.NeedsOperator, await RunAsync());
    }

    [Theory]
    [InlineData("raft")]
    [InlineData("peer")]
    [InlineData("--listen-wire")]
    [InlineData("--metrics")]
    [InlineData("--page")]
    public async Task Port_in_use_ends_with_75(string port)
    {
        using var other = new TcpListener(IPAddress.Loopback, port switch { "raft" => _ports.Raft.Port, "peer" => _ports.Peer.Port, _ => 0 });
        other.Start();
        var taken = (IPEndPoint)other.LocalEndpoint;
        string[] more = port.StartsWith("--", StringComparison.Ordinal) ? [port, port == "--page" ? $"{taken.Port}" : $"{taken}"] : [];
        Assert.Equal(ReplicaExitCode.TryAgain, await RunAsync(more));
    }

    [Theory]
    [InlineData("--listen")]
    [InlineData("--listen-peers")]
    [InlineData("--listen-wire")]
    public async Task Missing_address_ends_with_75(string setting) =>
        Assert.Equal(ReplicaExitCode.TryAgain, await RunAsync(setting, $"{Nowhere}:{_ports.Raft.Port}"));

    [Fact]
    public async Task Unwritable_folder_ends_with_78()
    {
        File.WriteAllText(Data, "a file where the folder should be");
        Assert.Equal(ReplicaExitCode.NeedsOperator, await RunAsync());
    }

    [Theory]
    [InlineData("--secret-file", "/nowhere/secret")]
    [InlineData("--admin-tokens-file", "/nowhere/tokens")]
    [InlineData("--tls-certificate", "/nowhere/certificate")]
    [InlineData("--election-ms", "1-2")]
    [InlineData("--no-such-setting", "x")]
    public async Task Wrong_settings_end_with_64(string setting, string value) =>
        Assert.Equal(ReplicaExitCode.WrongUsage, await RunAsync(setting, value));

    [Trait("Category", "Slow")]
    [SignalFact]
    public async Task Replica_survives_SIGHUP_and_a_second_process_on_its_folder_ends_with_75()
    {
        await using var process = ChildProcess.Start([.. Signals.Restore, ProcessCluster.Server, .. Arguments([])]);
        await Wait.UntilAsync(() => process.Log.Contains("is up", StringComparison.Ordinal), "the replica to start");
        process.Signal(UnixSignal.HangUp);
        await Wait.UntilAsync(() => process.Log.Contains("SIGHUP", StringComparison.Ordinal), "a line about SIGHUP");
        Assert.Equal(ReplicaExitCode.TryAgain, await RunAsync());
        Assert.False(process.HasExited);
        process.Signal(UnixSignal.Terminate);
        Assert.Equal(0, await process.Exit.WaitAsync(Wait.Limit));
    }

    [Fact]
    public void The_manual_lists_every_reason_for_an_exit_code()
    {
        var reasons = Enum.GetValues<ReplicaFaultKind>().Select(kind => (new ReplicaFault(kind, "").Code, Exit: ReplicaExitCode.Of(kind)))
            .Concat(Enum.GetValues<DataFolderProblem>().Select(problem => (new DataFolderException(problem, "", "").Code, Exit: ReplicaExitCode.Of(problem))))
            .ToList();
        Assert.All(reasons, reason => Assert.True(reason.Exit is ReplicaExitCode.TryAgain or ReplicaExitCode.NeedsOperator, $"{reason}"));
        Assert.Equal(reasons.Count, reasons.Select(reason => reason.Code).Distinct().Count());
        var rows = File.ReadAllLines(Path.Combine(SourceTree.Root, "src", "docs", "reference", "exit-codes.md"));
        Assert.All(reasons, reason => Assert.Contains(
            rows, row => row.StartsWith($"| {reason.Exit} |", StringComparison.Ordinal) && row.Contains($"`{reason.Code}`", StringComparison.Ordinal)));
    }

    // Runs a replica within this process, and stops it as soon as it has started.
    private Task<int> RunAsync(params string[] more) => ReplicaProgram.RunAsync(
        [.. Arguments(more)],
        services => services.AddSingleton<IHostedService, StopImmediately>()
            .Configure<MembershipReplicaOptions>(HostedReplica.Shrink)
            .Configure<MembershipReplicaOptions>(options => options.AllowPlaintextBeyondLoopback = true),
        new ConfigurationBuilder().Build());

    private IEnumerable<string> Arguments(string[] more)
    {
        var secret = Path.Combine(_folder.FullName, "secret");
        var tokens = Path.Combine(_folder.FullName, "tokens");
        File.WriteAllBytes(secret, new byte[32]);
        File.WriteAllText(tokens, "token");
        return
        [
            "--id", "a", "--cluster", "ops", "--replicas", $"a={_ports.Raft}/{_ports.Peer}", "--data", Data, "--bootstrap", "--listen-wire", $"{_ports.Wire}",
            "--secret-file", secret, "--admin-tokens-file", tokens, .. more,
        ];
    }

    private sealed class StopImmediately(IHostApplicationLifetime lifetime) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken)
        {
            lifetime.StopApplication();
            return Task.CompletedTask;
        }

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
