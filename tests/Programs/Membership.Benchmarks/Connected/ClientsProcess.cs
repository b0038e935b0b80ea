using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.Benchmarks.Infrastructure;
using Microsoft.Extensions.Logging;

namespace Membership.Benchmarks.Connected;

/// <summary>A process with a part of a connected fleet. Several of them keep within the limit of open files.</summary>
internal static partial class ClientsProcess
{
    public const string Mode = "connected-clients";

    public static async Task<int> RunAsync(string planJson)
    {
        var plan = JsonSerializer.Deserialize<Plan>(planJson)!;
        var (clients, failures) = (new List<ConnectedClient>(), new FailureCounts());

        // etcd authenticates its clients by their certificates.
        var certificate = plan.Tls.ToClientOptions(Etcd.EtcdClient.Root).ClientCertificateContext!;
        await new CommandLoop()
            .On<NewGroup>("start", group =>
            {
                clients.AddRange(Enumerable.Range(group.Number * ConnectedClient.GroupSize, ConnectedClient.GroupSize).Select(index => Start(index, group)));
                return Task.FromResult<object>(clients.Count(client => !client.IsCurrent));
            })
            .On<object>("waiting", _ => Task.FromResult<object>(clients.Count(client => !client.IsCurrent)))
            .On<object>("states", _ => Task.FromResult<object>(clients.ConvertAll(ClientState.Of)))
            .On<object>("failures", _ => Task.FromResult<object>(failures.Take()))
            .On<Expected>("peers", async expected => await WaitAsync(clients.FindAll(client => client.Group == expected.Group), expected.Peers))
            .RunAsync(ready: true);
        return 0;

        ConnectedClient Start(int index, NewGroup group)
        {
            ConnectedClient client = plan.IsEtcd ? new ConnectedEtcdClient(index, certificate) : new ConnectedMachine(index);
            _ = client is ConnectedMachine machine
                ? machine.RunAsync(plan.Ports, group.JoinKey, failures)
                : ((ConnectedEtcdClient)client).RunAsync(plan.Ports);
            return client;
        }
    }

    // Returns the time at which the last client got that number of peers.
    private static async Task<long> WaitAsync(List<ConnectedClient> group, int peers)
    {
        await Wait.UntilAsync(() => group.TrueForAll(client => client.HasPeersSince(peers) is not null), $"{peers} peers");
        return group.Max(client => client.HasPeersSince(peers)!.Value);
    }

    [GeneratedRegex(@"https?://[^/]*|\d{4,}| failed, and will be retried")]
    private static partial Regex Particulars();

    public sealed record Plan(bool IsEtcd, int[] Ports, CertificateFolder Tls);

    public sealed record NewGroup(int Number, string JoinKey);

    public sealed record Expected(int Group, int Peers);

    private sealed class FailureCounts : ILogger
    {
        private ConcurrentDictionary<string, int> _counts = [];

        public ConcurrentDictionary<string, int> Take() => Interlocked.Exchange(ref _counts, []);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _counts.AddOrUpdate(Particulars().Replace(formatter(state, exception), ""), 1, (_, count) => count + 1);
    }
}

/// <summary>The state of a <see cref="ConnectedClient"/> at one moment.</summary>
internal sealed record ClientState(bool IsCurrent, long CurrentAt, int Port, int LostPort, int Connections, int Handshakes)
{
    public static ClientState Of(ConnectedClient client) =>
        new(client.IsCurrent, client.CurrentAt, client.Port, client.LostPort, client.Connections, client.Handshakes);

    /// <summary>Returns the seconds from an event until the client was current again; 0 if it stayed current.</summary>
    public double SecondsAfter(long start) => Math.Max(0, Stopwatch.GetElapsedTime(start, CurrentAt).TotalSeconds);
}
