using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Membership.Replication.Transport;

namespace Membership.Testing.Transport;

/// <summary>A network in memory. It has one host, so the port alone identifies a listener. Thread-safe.</summary>
/// <param name="time">The clock of all delays and rates; null for the system clock.</param>
internal sealed class MemoryNetwork(TimeProvider? time = null)
{
    // A port keeps its last listener after that was closed. So a cut link hides the refusal, as a real network does.
    private readonly ConcurrentDictionary<int, Listener> _ports = [];

    public LinkFaults Links { get; } = new(time);

    /// <summary>Returns the network as one replica uses it.</summary>
    /// <param name="replica">The id of the replica.</param>
    /// <param name="raftPort">The port at which the replica listens for <see cref="Traffic.Raft"/>.</param>
    public IReplicaNetwork For(string replica, int raftPort = 0) => new Access(this, replica, raftPort);

    private static SocketException Refused() => new((int)SocketError.ConnectionRefused);

    private sealed class Access(MemoryNetwork network, string replica, int raftPort) : IReplicaNetwork
    {
        public INetworkListener Listen(IPEndPoint endPoint)
        {
            var listener = new Listener(endPoint, replica, endPoint.Port == raftPort ? Traffic.Raft : Traffic.Peers);
            return network._ports.AddOrUpdate(
                endPoint.Port, listener, (_, former) => former.IsClosed ? listener : throw new SocketException((int)SocketError.AddressAlreadyInUse));
        }

        public async ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token)
        {
            var port = to is DnsEndPoint named ? named.Port : ((IPEndPoint)to).Port;
            if (!network._ports.TryGetValue(port, out var known)) throw Refused();
            var link = new Link(replica, known.Replica, known.Traffic);
            foreach (var direction in new[] { link, link.Back })
            {
                if (!network.Links.ConnectsAtOnce) await Task.Delay(network.Links.DelayOf(direction), network.Links.Time, token).ConfigureAwait(false);
                if (!await network.Links.PassAsync(direction, bytes: 0, token).ConfigureAwait(false)) throw Refused();
            }

            var (near, far) = MemoryConnection.Pair(link, network.Links);
            return network._ports[port].TryAdd(far) ? near : throw Refused();
        }
    }

    private sealed class Listener(IPEndPoint endPoint, string replica, Traffic traffic) : INetworkListener
    {
        private readonly Channel<INetworkConnection> _waiting = Channel.CreateUnbounded<INetworkConnection>();

        public IPEndPoint EndPoint => endPoint;

        public string Replica => replica;

        public Traffic Traffic => traffic;

        public bool IsClosed { get; private set; }

        public bool TryAdd(INetworkConnection connection) => _waiting.Writer.TryWrite(connection);

        public async ValueTask<INetworkConnection> AcceptAsync(CancellationToken token)
        {
            while (await _waiting.Reader.WaitToReadAsync(token).ConfigureAwait(false))
            {
                if (_waiting.Reader.TryRead(out var connection)) return connection;
            }

            throw new ObjectDisposedException(nameof(Listener));
        }

        public void Dispose()
        {
            IsClosed = true;
            _waiting.Writer.TryComplete();
            while (_waiting.Reader.TryRead(out var connection)) connection.Dispose();
        }
    }
}
