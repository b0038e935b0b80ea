using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>
/// Connects replicas, for Raft and for the peer channel. Each replica connects to an address of this network, which forwards the bytes as the link
/// allows.
/// </summary>
internal sealed class FaultyNetwork : IAsyncDisposable
{
    // A connection starts with a header that contains the lengths of the two ids after it: the cluster's and the replica's.
    private const int HeaderLength = 19;
    private const int ClusterLengthAt = 9;
    private const int ReplicaLengthAt = 10;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<(string From, string To), Link> _links = new();
    private readonly ConcurrentBag<TcpListener> _listeners = [];

    public Link this[string from, string to] => _links.GetOrAdd((from, to), _ => new());

    /// <summary>Returns a new address for a replica that itself listens at another one.</summary>
    public IPEndPoint Publish(string replica, IPEndPoint listensAt)
    {
        var address = LoopbackPorts.Take(1)[0];
        var listener = new TcpListener(address);
        listener.Start();
        _listeners.Add(listener);
        _ = AcceptAsync(listener, replica, listensAt);
        return address;
    }

    public void Mend()
    {
        foreach (var link in _links.Values) link.Mend();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var listener in _listeners) listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(TcpListener listener, string to, IPEndPoint listensAt)
    {
        try
        {
            while (true) _ = ConnectAsync(await listener.AcceptSocketAsync(_stop.Token), to, listensAt);
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The run is over.
        }
    }

    private async Task ConnectAsync(Socket near, string to, IPEndPoint listensAt)
    {
        using var far = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using (near)
        {
            near.NoDelay = true;
            try
            {
                await far.ConnectAsync(listensAt, _stop.Token);
                var preamble = await ReadPreambleAsync(near);
                var from = Encoding.ASCII.GetString(preamble.AsSpan(^preamble[ReplicaLengthAt]..));
                await this[from, to].PassAsync(preamble.Length, _stop.Token);
                await far.SendAsync(preamble, _stop.Token);
                await Task.WhenAny(PassAsync(near, far, this[from, to]), PassAsync(far, near, this[to, from]));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or EndOfStreamException or ObjectDisposedException)
            {
                // The target does not listen, or one end has closed. The other end sees its connection close.
            }
        }
    }

    private async Task<byte[]> ReadPreambleAsync(Socket near)
    {
        await using var stream = new NetworkStream(near, ownsSocket: false);
        var header = new byte[HeaderLength];
        await stream.ReadExactlyAsync(header, _stop.Token);
        var ids = new byte[header[ClusterLengthAt] + header[ReplicaLengthAt]];
        await stream.ReadExactlyAsync(ids, _stop.Token);
        return [.. header, .. ids];
    }

    private async Task PassAsync(Socket from, Socket to, Link link)
    {
        var buffer = new byte[16 << 10];
        try
        {
            while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and var count)
            {
                await link.PassAsync(count, _stop.Token);
                await to.SendAsync(buffer.AsMemory(0, count), _stop.Token);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The other direction ends with this one.
        }
    }
}

/// <summary>One direction between two replicas.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Link
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _cut;
    private TimeSpan _delay;
    private int _bytesPerSecond;

    /// <summary>Holds back all bytes without an error at either end.</summary>
    public void Cut()
    {
        lock (_gate) _cut ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Delays each piece by a fixed time plus its length at the given rate.</summary>
    public void Slow(TimeSpan delay, int bytesPerSecond)
    {
        lock (_gate) (_delay, _bytesPerSecond) = (delay, bytesPerSecond);
    }

    public void Mend()
    {
        lock (_gate)
        {
            (_delay, _bytesPerSecond) = (default, 0);
            _cut?.SetResult();
            _cut = null;
        }
    }

    /// <summary>Returns when the given number of bytes may pass.</summary>
    public async ValueTask PassAsync(int bytes, CancellationToken stop)
    {
        Task? cut;
        TimeSpan takes;
        lock (_gate)
        {
            cut = _cut?.Task;
            takes = _delay + (_bytesPerSecond > 0 ? TimeSpan.FromSeconds((double)bytes / _bytesPerSecond) : default);
        }

        if (cut is not null) await cut.WaitAsync(stop);
        if (takes > TimeSpan.Zero) await Task.Delay(takes, stop);
    }
}
