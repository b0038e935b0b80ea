using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

// The client compiles this file, too, because it must not depend on the replica's packages.
#if CLIENT
namespace Membership.Client;
#else
namespace Membership.Replication.Transport;
#endif

/// <summary>
/// Opens TCP connections to hosts. It tries every address of a name, and uses the last known addresses while the name server is slow or down. Its pauses
/// concern the real network, so they use the system clock.
/// </summary>
/// <param name="lookUp">Returns the addresses of a name. It may block for seconds.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class HostConnector(Func<string, IPAddress[]> lookUp)
{
    // The wait for a look-up when earlier addresses are known, and the head start of one address before the next one is tried (RFC 8305).
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SlowMin = TimeSpan.FromSeconds(1);
    private static readonly TimeProvider Clock = TimeProvider.System;

    private readonly ConcurrentDictionary<string, Name> _names = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Raised with a name and the problem after a look-up that failed or was slow.</summary>
    public event Action<string, string>? Troubled;

    /// <summary>The connector of the process.</summary>
    public static HostConnector Shared { get; } = new(Dns.GetHostAddresses);

    /// <summary>Connects to a name or an address.</summary>
    /// <exception cref="SocketException">No address accepts the connection, or the name has no known address.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled while connecting.</exception>
    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken token)
    {
        var addresses = IPAddress.TryParse(host, out var only) ? [only] : await ResolveAsync(host, token).ConfigureAwait(false);
        if (addresses.Length == 1) return await ConnectAsync(addresses[0], port, token).ConfigureAwait(false);

        using var race = CancellationTokenSource.CreateLinkedTokenSource(token);
        var untried = new Queue<IPAddress>(addresses);
        List<Task<Socket>> running = [];
        try
        {
            while (true)
            {
                if (untried.TryDequeue(out var next)) running.Add(ConnectAsync(next, port, race.Token));
                Task first = Task.WhenAny(running);
                await (untried.Count > 0 ? first.WaitAsync(Patience, Clock, token) : first).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (running.Find(attempt => attempt.IsCompleted) is not { } ended) continue;
                running.Remove(ended);
                if (ended.IsCompletedSuccessfully || running.Count + untried.Count == 0) return await ended.ConfigureAwait(false);
                _ = ended.Exception;
            }
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            foreach (var loser in running) _ = CloseAsync(loser);
        }
    }

    private static async Task<Socket> ConnectAsync(IPAddress address, int port, CancellationToken token)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, port, token).ConfigureAwait(false);
            return socket;
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is NotSupportedException) throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            throw;
        }
    }

    private static async Task CloseAsync(Task<Socket> attempt)
    {
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully) (await attempt.ConfigureAwait(false)).Dispose();
    }

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken token)
    {
        var name = _names.GetOrAdd(host, static _ => new());
        Task<SocketException?> running;
        TimeSpan patience;
        lock (name)
        {
            // A look-up blocks its thread, so it does not run in the pool. It continues when its caller gives up, and serves the next caller.
            if (name.LookUp is not { IsCompleted: false })
            {
                name.Began = Clock.GetTimestamp();
                name.LookUp = Task.Factory.StartNew(() => LookUp(host, name), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }

            running = name.LookUp;
            patience = Clock.GetElapsedTime(name.Began) < Patience ? Patience : TimeSpan.Zero;
        }

        await ((Task)running).WaitAsync(name.Addresses is null ? Timeout.InfiniteTimeSpan : patience, Clock, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (name.Addresses is { } known) return known;
        if (running.IsCompleted && await running.ConfigureAwait(false) is { } failure) throw new SocketException((int)failure.SocketErrorCode, $"{host}: {failure.Message}");
        throw new SocketException((int)SocketError.TryAgain, $"no name server responded for {host} in time");
    }

    private SocketException? LookUp(string host, Name name)
    {
        var began = Clock.GetTimestamp();
        try
        {
            name.Addresses = lookUp(host) is { Length: > 0 } found ? found : throw new SocketException((int)SocketError.NoData);
            if (Clock.GetElapsedTime(began) is var took && took > SlowMin) Troubled?.Invoke(host, $"The name server needed {took.TotalSeconds:0} s");
            return null;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            if (name.Addresses is not null) Troubled?.Invoke(host, e.Message);
            return e as SocketException ?? new((int)SocketError.HostNotFound);
        }
    }

    private sealed class Name
    {
        public volatile IPAddress[]? Addresses;

        public Task<SocketException?>? LookUp { get; set; }

        public long Began { get; set; }
    }
}
