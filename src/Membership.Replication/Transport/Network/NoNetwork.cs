using System.Net;
using System.Net.Sockets;

namespace Membership.Replication.Transport;

/// <summary>The network of a replica that never has peers. It opens no port.</summary>
internal sealed class NoNetwork : IReplicaNetwork
{
    /// <inheritdoc/>
    public INetworkListener Listen(IPEndPoint endPoint) => new Listener(endPoint);

    /// <inheritdoc/>
    public ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token) =>
        ValueTask.FromException<INetworkConnection>(new SocketException((int)SocketError.NetworkUnreachable));

    private sealed class Listener(IPEndPoint endPoint) : INetworkListener
    {
        private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IPEndPoint EndPoint => endPoint;

        public async ValueTask<INetworkConnection> AcceptAsync(CancellationToken token)
        {
            await _closed.Task.WaitAsync(token).ConfigureAwait(false);
            throw new ObjectDisposedException(nameof(NoNetwork));
        }

        public void Dispose() => _closed.TrySetResult();
    }
}
