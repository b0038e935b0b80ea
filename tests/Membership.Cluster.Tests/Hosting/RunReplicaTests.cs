using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>A host that runs as a program ends with an exit code, never with an exception.</summary>
public sealed class RunReplicaTests(ITestOutputHelper output) : IDisposable
{
    // A fault also sets the exit code of the process, here the test host's.
    public void Dispose() => Environment.ExitCode = 0;

    [Theory]
    [InlineData(ReplicaFaultKind.Removed, ReplicaExitCode.NeedsOperator)]
    [InlineData(ReplicaFaultKind.DiskFull, ReplicaExitCode.TryAgain)]
    public async Task A_replica_fault_sets_the_exit_code(ReplicaFaultKind kind, int exitCode)
    {
        await using var group = new ReplicaGroup(output, 1, Real.Sockets);
        using var host = ReplicaHosts.Build(ReplicaHosts.SettingsOf(group, "r1"), group.Log.For("r1"));
        var running = host.RunReplicaAsync();
        var replica = host.Services.GetRequiredService<MembershipReplica>();
        await Wait.UntilAsync(() => replica.IsStarted, "the replica to start");
        replica.Engine.Fault.Raise(new(kind, "for this test"));
        Assert.Equal(exitCode, await running.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(exitCode, Environment.ExitCode);
    }

    [Fact]
    public async Task A_failed_service_of_the_host_gives_a_nonzero_exit_code()
    {
        await using var group = new ReplicaGroup(output, 1, Real.Sockets);
        using var host = ReplicaHosts.Build(
            ReplicaHosts.SettingsOf(group, "r1"), group.Log.For("r1"), services => services.AddHostedService<FailingService>());
        Assert.Equal(ReplicaExitCode.TryAgain, await host.RunReplicaAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Contains(group.Log.Lines, line => line.Contains("a service of the program", StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_wrong_options_are_logged()
    {
        await using var group = new ReplicaGroup(output, 1, Real.Sockets);
        var settings = ReplicaHosts.SettingsOf(group, "r1");
        (settings["Membership:ClusterId"], settings["Membership:SnapshotBytes"]) = ("Not An Id", "7");
        using var host = ReplicaHosts.Build(settings, group.Log.For("r1"));
        Assert.Equal(ReplicaExitCode.WrongUsage, await host.RunReplicaAsync());
        Assert.Contains(group.Log.Lines, line => line.Contains("ClusterId is", StringComparison.Ordinal) && line.Contains("SnapshotBytes is", StringComparison.Ordinal));
    }

    private sealed class FailingService(IHostApplicationLifetime lifetime) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            var started = new TaskCompletionSource();
            using var registration = lifetime.ApplicationStarted.Register(started.SetResult);
            await started.Task;
            throw new InvalidOperationException("a service of the program");
        }
    }
}
