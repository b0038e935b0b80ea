using System.Net;
using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Protocol.Tokens;
using Membership.Registry.Wire;
using Membership.Replication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>The log of each of the first three replicas, started one after another by a new user.</summary>
[Trait("Category", "Slow")]
public sealed class FirstStartTests(ITestOutputHelper output)
{
    // Events that report an overloaded machine, as the test machine may be.
    private static readonly int[] OfLoad = [106, 110, 111, 152, 153, 168, 200, 201, 202, 217];

    [Fact]
    public async Task The_log_names_the_missing_replicas_once_without_warnings()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Sockets | Real.Timeouts);
        var logs = group.Addresses.ToDictionary(address => address.Id, _ => new HostLog());
        var hosts = new List<IHost>();
        try
        {
            foreach (var (id, log) in logs)
            {
                hosts.Add(ReplicaHosts.Build(ReplicaHosts.SettingsOf(group, id), new LoggerFactory([log]), services => services.AddMembershipRegistry(
                    new WireOptions { EndPoint = new(IPAddress.Loopback, 0) }, new ClusterSecret(new byte[32]))));
                await hosts[^1].StartAsync();
                if (hosts.Count < 3) await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("Waiting to create the cluster", StringComparison.Ordinal)), "a word of waiting");
            }

            var replica = hosts[0].Services.GetRequiredService<MembershipReplica>();
            await Wait.UntilAsync(() => replica.Status.Leader is not null, "a leader");
            Assert.True((await replica.RegisterAsync()).IsOk);
        }
        finally
        {
            foreach (var host in hosts)
            {
                await host.StopAsync();
                host.Dispose();
            }
        }

        foreach (var (id, log) in logs)
        {
            foreach (var line in log.Lines) output.WriteLine($"{id} {line}");
            Assert.DoesNotContain(log.Lines, line => line.Contains("http://", StringComparison.Ordinal) || line.Contains("task was canceled", StringComparison.Ordinal));
            Assert.DoesNotContain(log.Events, entry => !OfLoad.Contains(entry.Id) && (entry.HasException || entry.Level >= LogLevel.Warning));
            Assert.All(log.Lines.Where(line => line.Contains("Waiting to create", StringComparison.Ordinal)).CountBy(line => line), line => Assert.Equal(1, line.Value));
        }
    }

    /// <summary>Keeps the events that a host logs at level Information and above.</summary>
    private sealed class HostLog : ILoggerProvider, ILogger
    {
        private readonly List<(LogLevel Level, int Id, bool HasException, string Text)> _events = [];

        public (LogLevel Level, int Id, bool HasException, string Text)[] Events
        {
            get
            {
                lock (_events) return [.. _events];
            }
        }

        public string[] Lines => [.. Events.Select(entry => $"{entry.Level} {entry.Id} {entry.Text}")];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel)) return;
            lock (_events) _events.Add((logLevel, eventId.Id, exception is not null, formatter(state, exception)));
        }

        public void Dispose()
        {
        }
    }
}
