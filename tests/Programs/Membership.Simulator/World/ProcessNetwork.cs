using System.Net;
using Membership.Replication.Transport;

namespace Membership.Simulator.World;

/// <summary>The network as one process uses it. Its operations end only while the process runs, and a kill closes its connections.</summary>
/// <param name="network">The network in memory.</param>
/// <param name="process">The process.</param>
/// <param name="tap">Creates the observer of a new connection. The argument is the address that the process has called; null for an accepted connection.</param>
internal sealed class ProcessNetwork(IReplicaNetwork network, SimulatedProcess process, Func<EndPoint?, ITap> tap) : IReplicaNetwork
{
    private readonly List<IDisposable> _open = [];
    private readonly List<(Connection Connection, EndPoint? To)> _connections = [];

    public INetworkListener Listen(IPEndPoint endPoint) => new Listener(this, Open(network.Listen(endPoint)));

    public async ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token) => await WrapAsync(network.ConnectAsync(to, token), to);

    /// <summary>Closes all listeners and connections, as the operating system does for a killed process.</summary>
    public void CloseAll() => _open.ForEach(open => open.Dispose());

    /// <summary>Closes all connections, as a proxy does at a reload. New connections work.</summary>
    public void CloseConnections() => _connections.ForEach(open => open.Connection.Dispose());

    /// <summary>Lets the open connections to an address send large writes only in a trickle. New connections work.</summary>
    public void StallLargeWrites(EndPoint to) => _connections.ForEach(open => open.Connection.Stalls |= to.Equals(open.To));

    private T Open<T>(T open)
        where T : IDisposable
    {
        _open.Add(open);
        if (process.Killed.IsCompleted) open.Dispose();
        return open;
    }

    private async Task<INetworkConnection> WrapAsync(ValueTask<INetworkConnection> opening, EndPoint? to)
    {
        try
        {
            var connection = new Connection(Open(await opening), process, tap(to));
            _connections.Add((connection, to));
            return connection;
        }
        finally
        {
            await process.WhenRunning();
        }
    }

    private sealed class Listener(ProcessNetwork owner, INetworkListener inner) : INetworkListener
    {
        public IPEndPoint EndPoint => inner.EndPoint;

        public ValueTask<INetworkConnection> AcceptAsync(CancellationToken token) => new(owner.WrapAsync(inner.AcceptAsync(token), null));

        public void Dispose() => inner.Dispose();
    }

    private sealed class Connection(INetworkConnection inner, SimulatedProcess process, ITap tap) : Stream, INetworkConnection
    {
        private const int StalledBytesMin = 16_000;
        private const int TrickleBytes = 1_400;

        private static readonly TimeSpan TricklePause = TimeSpan.FromMilliseconds(200);

        private readonly Stream _stream = inner.OpenStream();

        public bool Stalls { get; set; }

        public IPEndPoint? RemoteEndPoint => inner.RemoteEndPoint;

        public bool IsClosed => inner.IsClosed;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public Stream OpenStream() => this;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            // Each throw takes as long as many messages, so a failure passes through this method only once.
            var reading = _stream.ReadAsync(buffer, cancellationToken).AsTask();
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await process.WhenRunning();
            var count = await reading;
            tap.OnReceived(buffer.Span[..count]);
            return count;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            tap.OnSent(buffer.Span);

            // The write ends with an exception when the connection is closed.
            for (; Stalls && buffer.Length > StalledBytesMin; buffer = buffer[TrickleBytes..])
            {
                await _stream.WriteAsync(buffer[..TrickleBytes], cancellationToken);
                await Task.Delay(TricklePause, process, cancellationToken);
            }

            var writing = _stream.WriteAsync(buffer, cancellationToken).AsTask();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await process.WhenRunning();
            await writing;
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}

/// <summary>Observes one end of a connection.</summary>
internal interface ITap
{
    void OnSent(ReadOnlySpan<byte> bytes);

    void OnReceived(ReadOnlySpan<byte> bytes);
}
