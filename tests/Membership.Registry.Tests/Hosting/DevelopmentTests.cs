using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Membership.Replication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Registry.Tests.Hosting;

/// <summary>A replica for development, and what happens to a replica on a developer's machine.</summary>
public sealed class DevelopmentTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("membership-development-");
    private readonly Lines _log = new();

    [Fact]
    public async Task Two_hosts_run_at_once_without_settings_and_leave_nothing()
    {
        string folder;
        using (IHost first = await StartAsync(), second = await StartAsync())
        {
            Assert.Equal((new NodeId(1), new NodeId(1)), (await RegisterAsync(first), await RegisterAsync(second)));
            folder = first.Services.GetRequiredService<IOptions<MembershipReplicaOptions>>().Value.DataFolder;

            // A killed process would leave this behind.
            Assert.Equal([folder], Directory.GetFileSystemEntries(Path.GetDirectoryName(folder)!));
            await Task.WhenAll(first.StopAsync(), second.StopAsync());
        }

        Assert.False(Directory.Exists(Path.GetDirectoryName(folder)));
        Assert.Empty(_root.EnumerateFileSystemInfos());
        Assert.Contains(_log.All, line => line.StartsWith("Warning This replica is for development", StringComparison.Ordinal));
        Assert.Contains(_log.All, line => line.StartsWith("Information Bootstrapping the new cluster dev", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_named_folder_keeps_the_state_out_of_the_repository()
    {
        for (var run = 1u; run <= 2; run++)
        {
            using var host = await StartAsync("kept");
            Assert.Equal(new(run), await RegisterAsync(host));
            await host.StopAsync();
        }

        Assert.Equal("/.gitignore\n/data/\n/secret\n", await File.ReadAllTextAsync(Path.Combine(_root.FullName, "kept", ".gitignore")));
        Assert.Single(_log.All, line => line.Contains("Bootstrapping the new cluster", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Production", "Other:Setting")]
    [InlineData("Staging", "Other:Setting")]
    [InlineData("Development", "Membership:DataFolder")]
    [InlineData("Development", "Membership:Replicas:0:Id")]
    [InlineData("Development", "Registry:SecretFile")]
    public void A_deployed_host_cannot_use_it(string environment, string setting)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        builder.Configuration[setting] = "set";
        Assert.Contains("call AddMembership", Assert.Throws<InvalidOperationException>(() => builder.AddDevelopmentMembership()).Message);
    }

    // Windows does not move a folder with open files.
    [TheoryNeeding(Needs.Unix)]
    [InlineData("deleted")]
    [InlineData("moved")]
    [InlineData("replaced by an older copy")]
    public async Task A_replica_whose_folder_has_vanished_acknowledges_nothing_more(string how)
    {
        using var host = await StartAsync("kept");
        await RegisterAsync(host);
        var folder = Path.Combine(_root.FullName, "kept");
        Directory.Move(folder, folder + "-moved");
        if (how == "deleted") Directory.Delete(folder + "-moved", recursive: true);
        else if (how != "moved") CopyLog(folder + "-moved", folder);

        Assert.False((await host.Services.GetRequiredService<IMembership>().Within(TimeSpan.FromSeconds(2)).SetValueAsync(Scope.Cluster, "a", "b")).IsDone);

        Assert.Contains("has vanished", (await host.Services.GetRequiredService<MembershipReplica>().Fault.WaitAsync(Wait.Limit)).Message);
        await host.StopAsync();
    }

    public void Dispose()
    {
        _root.Delete(recursive: true);
        _log.Dispose();
    }

    private static void CopyLog(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*.log", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Create(copy).Dispose();
            File.SetLastWriteTimeUtc(copy, DateTime.UtcNow.AddMinutes(-1));
        }
    }

    private static async Task<NodeId> RegisterAsync(IHost host) =>
        (await host.Services.GetRequiredService<IMembership>().RegisterNodeAsync(TestNode.NewKey().PublicKey)).Require().Node;

    private async Task<IHost> StartAsync(string? folder = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development, ContentRootPath = _root.FullName });
        builder.Configuration["Membership:StopHostOnFault"] = "false";
        builder.Logging.AddProvider(_log);
        builder.AddDevelopmentMembership(folder);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public System.Collections.Concurrent.ConcurrentQueue<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            All.Enqueue($"{logLevel} {formatter(state, exception)}");

        public void Dispose()
        {
        }
    }
}
