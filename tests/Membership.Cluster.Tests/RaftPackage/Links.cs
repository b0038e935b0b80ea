using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>
/// The connections of a cluster in one process, which a test can cut. A cut is silent: sent bytes vanish, nothing comes back, and new connections are
/// not answered. Connections from before the cut stay dead. New connections work once the link is mended.
/// </summary>
internal sealed class Links
{
    private readonly ConcurrentDictionary<(EndPoint From, EndPoint To), Link> links = new();

    /// <summary>The speed limit of new connections in bytes per second; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>The request that new connections send in two pieces; null for none.</summary>
    public RequestSplit? Split { get; set; }

    /// <summary>The factory with which the node at <paramref name="from"/> connects to the others.</summary>
    public IConnectionFactory FactoryFor(EndPoint from) => new Factory(this, from);

    /// <summary>Cuts the requests from one node to another, including their answers.</summary>
    public void CutOneWay(EndPoint from, EndPoint to) => Between(from, to).Cut();

    /// <summary>Cuts all links between a node and the others.</summary>
    public void Cut(EndPoint node, params IEnumerable<EndPoint> others)
    {
        foreach (var other in others)
        {
            CutOneWay(node, other);
            CutOneWay(other, node);
        }
    }

    /// <summary>Mends all links.</summary>
    public void Mend()
    {
        foreach (var link in links.Values)
            link.Mend();
    }

    private Link Between(EndPoint from, EndPoint to) => links.GetOrAdd((from, to), _ => new Link());

    private sealed class Link
    {
        private volatile TaskCompletionSource? mended;
        private int cuts;

        public int Cuts => Volatile.Read(ref cuts);

        public Task Open => mended?.Task ?? Task.CompletedTask;

        public void Cut()
        {
            mended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Increment(ref cuts);
        }

        public void Mend()
        {
            mended?.TrySetResult();
            mended = null;
        }
    }

    private sealed class Factory(Links links, EndPoint from) : IConnectionFactory
    {
        public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var link = links.Between(from, endpoint);
            await link.Open.WaitAsync(cancellationToken);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await socket.ConnectAsync(endpoint, cancellationToken);
                return new Connection(new LinkStream(socket, link, links.BytesPerSecond, links.Split));
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }

    private sealed class LinkStream(Socket socket, Link link, int bytesPerSecond, RequestSplit? split) : NetworkStream(socket, ownsSocket: true)
    {
        private static readonly TimeSpan slice = TimeSpan.FromMilliseconds(10);
        private static readonly TaskCompletionSource never = new();
        private readonly int born = link.Cuts;
        private readonly long bytesPerSlice = (long)(bytesPerSecond * slice.TotalSeconds);
        private long bytesInSlice;
        private bool hasSplit;

        private bool Dead => link.Cuts != born;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var read = 0;
            try
            {
                read = await base.ReadAsync(buffer, cancellationToken);
            }
            finally
            {
                if (hasSplit) split!.IsAnswered.TrySetResult(read > 0);
            }

            if (Dead)
                await never.Task.WaitAsync(cancellationToken);
            return read;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (buffer.Length == split?.Length)
            {
                await base.WriteAsync(buffer[..split.At], cancellationToken);
                await Task.Delay(20 * slice, cancellationToken);
                (buffer, hasSplit) = (buffer[split.At..], true);
            }

            if (bytesPerSecond > 0)
                await PaceAsync(buffer.Length, cancellationToken);
            if (!Dead)
                await base.WriteAsync(buffer, cancellationToken);
        }

        private async ValueTask PaceAsync(int bytes, CancellationToken cancellationToken)
        {
            using var timer = new PeriodicTimer(slice);
            for (bytesInSlice += bytes; bytesInSlice >= bytesPerSlice; bytesInSlice -= bytesPerSlice)
                await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    private sealed class Connection : ConnectionContext, IDuplexPipe
    {
        private readonly LinkStream stream;

        public Connection(LinkStream stream)
        {
            this.stream = stream;
            Input = PipeReader.Create(stream);
            Output = PipeWriter.Create(stream);
            Transport = this;
        }

        public PipeReader Input { get; }

        public PipeWriter Output { get; }

        public override IDuplexPipe Transport { get; set; }

        public override string ConnectionId { get; set; } = Guid.NewGuid().ToString("N");

        public override IFeatureCollection Features { get; } = new FeatureCollection();

        public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

        public override void Abort(ConnectionAbortedException abortReason) => stream.Dispose();

        public override async ValueTask DisposeAsync()
        {
            await stream.DisposeAsync();
            await base.DisposeAsync();
        }
    }
}

/// <summary>Selects requests by their length, and gives the place at which they are split.</summary>
internal sealed record RequestSplit(int Length, int At)
{
    /// <summary>Completes when the first such request was answered or given up.</summary>
    public TaskCompletionSource<bool> IsAnswered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
