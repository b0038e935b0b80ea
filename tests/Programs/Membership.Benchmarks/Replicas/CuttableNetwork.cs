using System.Collections.Concurrent;
using System.Net;
using Membership.Replication;
using Membership.Replication.Transport;

namespace Membership.Benchmarks.Replicas;

/// <summary>
/// TCP on which the Raft connections from this replica to another one can be cut, without an error at either end. A cut holds back the requests and their
/// answers. Both replicas must cut their own connections to be separated.
/// </summary>
internal sealed class CuttableNetwork(IList<ReplicaAddress> replicas) : IReplicaNetwork
{
    private readonly ConcurrentDictionary<EndPoint, TaskCompletionSource> _cut = [];

    public void Cut(string to) => _cut.TryAdd(replicas.Single(replica => replica.Id == to).RaftEndPoint, new(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Restores all links. Held data passes first.</summary>
    public void Mend()
    {
        foreach (var to in _cut.Keys)
        {
            if (_cut.TryRemove(to, out var held)) held.SetResult();
        }
    }

    public INetworkListener Listen(IPEndPoint endPoint) => TcpNetwork.Instance.Listen(endPoint);

    public async ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token) => new Connection(
        await TcpNetwork.Instance.ConnectAsync(to, token), end => _cut.TryGetValue(to, out var held) ? held.Task.WaitAsync(end) : Task.CompletedTask);

    private sealed class Connection(INetworkConnection inner, Func<CancellationToken, Task> pass) : Stream, INetworkConnection
    {
        private readonly Stream _stream = inner.OpenStream();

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
            var count = await _stream.ReadAsync(buffer, cancellationToken);
            await pass(cancellationToken);
            return count;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await pass(cancellationToken);
            await _stream.WriteAsync(buffer, cancellationToken);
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
            _stream.Dispose();
            base.Dispose(disposing);
        }
    }
}
