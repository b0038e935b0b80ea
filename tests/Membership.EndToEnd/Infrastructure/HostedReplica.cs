using System.Collections.Concurrent;
using Membership.Replication;
using Membership.Server.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>The program of a replica within this process. It saves the seconds that a new process needs to compile its code.</summary>
internal sealed class HostedReplica : IRunningReplica
{
    private readonly ConcurrentQueue<string> _log = [];
    private readonly TaskCompletionSource<IHostApplicationLifetime> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="arguments">The command line.</param>
    /// <param name="variables">The environment, without the prefix of its names.</param>
    public HostedReplica(string[] arguments, IEnumerable<KeyValuePair<string, string?>>? variables = null) =>
        Exit = Task.Run(() => ReplicaProgram.RunAsync(arguments, Adapt, new ConfigurationBuilder().AddInMemoryCollection(variables).Build()));

    public string Log => string.Join('\n', _log);

    public Task<int> Exit { get; }

    /// <summary>Completes when the replica listens on all its ports, or has ended.</summary>
    public Task Started => Task.WhenAny(_started.Task, Exit).WaitAsync(Wait.Limit);

    /// <summary>Returns a cluster whose replicas run within this process. They can be stopped, but not killed.</summary>
    /// <remarks>With <c>MEMBERSHIP_SERVER</c>, the replicas are processes of that program.</remarks>
    public static ProcessCluster Cluster(params string[] ids) => ProcessCluster.OtherBuild is null ? new(ids) { Launcher = Launch } : new(ids);

    public static HostedReplica Launch(Launch launch) => new(launch.Arguments);

    /// <summary>Sets small log files, and no pause before a replica founds a cluster alone.</summary>
    public static void Shrink(MembershipReplicaOptions options) => (options.SegmentBytes, options.FoundingPauseMs) = (1 << 20, 0);

    public async ValueTask DisposeAsync()
    {
        await Started;
        if (!Exit.IsCompleted) (await _started.Task).StopApplication();
        await Exit.WaitAsync(Wait.Limit);
    }

    private void Adapt(IServiceCollection services) => services
        .RemoveAll<ILoggerProvider>()
        .AddSingleton<ILoggerProvider>(new Logger(_log))
        .AddSingleton<IHostLifetime>(provider => new Lifetime(provider.GetRequiredService<IHostApplicationLifetime>(), _started))
        .Configure<MembershipReplicaOptions>(Shrink);

    // Replaces the lifetime of a console program, which would take over the signals of the test process.
    private sealed class Lifetime(IHostApplicationLifetime application, TaskCompletionSource<IHostApplicationLifetime> started) : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken)
        {
            application.ApplicationStarted.Register(() => started.SetResult(application));
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Logger(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {logLevel}: {formatter(state, exception)} {exception}");

        public void Dispose()
        {
        }
    }
}
