using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>
/// The connections of a cluster in one process. A link carries the requests from one node to another, and their answers. On a cut link, requests wait. On a
/// broken link they fail, which the package treats like a timeout.
/// </summary>
internal sealed class Links
{
    private readonly ConcurrentDictionary<(EndPoint From, EndPoint To), Link> links = new();
    private int oversized;
    private Action? beforeAnswer;

    /// <summary>A larger request fails, as on a link that is too slow for the request timeout.</summary>
    public long RequestBytesMax { get; set; } = long.MaxValue;

    /// <summary>The number of requests that have failed for their size.</summary>
    public int OversizedRequests => Volatile.Read(ref oversized);

    /// <summary>The factory with which the node at <paramref name="from"/> connects to the others.</summary>
    public IConnectionFactory FactoryFor(EndPoint from) => new Factory(this, from);

    /// <summary>Makes the requests of a link wait until it is broken or mended.</summary>
    public void Cut(EndPoint from, EndPoint to) => Between(from, to).Cut();

    /// <summary>Makes the waiting and all later requests of a link fail.</summary>
    public void Break(EndPoint from, EndPoint to) => Between(from, to).Current.Break();

    /// <summary>Makes the waiting requests of a cut link fail. Later requests wait again.</summary>
    public void TimeOut(EndPoint from, EndPoint to) => Between(from, to).TimeOut();

    /// <summary>Runs the action once, when the next answer has passed its link and before its node sees it.</summary>
    public void BeforeNextAnswer(Action action) => Volatile.Write(ref beforeAnswer, action);

    /// <summary>Makes the waiting requests of a link fail. New connections work.</summary>
    public void Mend(EndPoint from, EndPoint to) => Between(from, to).Mend();

    /// <summary>Mends all links.</summary>
    public void Mend()
    {
        foreach (var link in links.Values) link.Mend();
    }

    /// <summary>Returns whether a request waits on a cut link.</summary>
    public bool HoldsRequest(EndPoint from, EndPoint to) => Between(from, to).Current.HoldsRequest;

    private Link Between(EndPoint from, EndPoint to) => links.GetOrAdd((from, to), _ => new Link());

    private sealed class Link
    {
        private volatile Generation current = new();

        public Generation Current => current;

        public void Cut()
        {
            if (current.Broken.IsCompleted) current = new() { IsCut = true };
            else current.IsCut = true;
        }

        public void TimeOut() => Interlocked.Exchange(ref current, new() { IsCut = true }).Break();

        public void Mend()
        {
            if (current.IsCut) Interlocked.Exchange(ref current, new()).Break();
        }
    }

    /// <summary>The connections that share one fault. They never work again after it.</summary>
    private sealed class Generation
    {
        private readonly TaskCompletionSource broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool isCut;
        private int waiting;

        public bool IsCut
        {
            get => isCut;
            set => isCut = value;
        }

        public Task Broken => broken.Task;

        public bool HoldsRequest => Volatile.Read(ref waiting) > 0;

        public void Break()
        {
            isCut = true;
            broken.TrySetResult();
        }

        public async ValueTask PassAsync(CancellationToken token)
        {
            if (!isCut) return;
            Interlocked.Increment(ref waiting);
            await Broken.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Decrement(ref waiting);
            token.ThrowIfCancellationRequested();
            throw new IOException("The link is broken.");
        }
    }

    private sealed class Factory(Links links, EndPoint from) : IConnectionFactory
    {
        public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var generation = links.Between(from, endpoint).Current;
            await generation.PassAsync(cancellationToken);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await socket.ConnectAsync(endpoint, cancellationToken);
                var stream = new LinkStream(socket, generation, links);
                _ = generation.Broken.ContinueWith(_ => stream.Dispose(), TaskScheduler.Default);
                return new StreamConnection(stream);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }

    private sealed class LinkStream(Socket socket, Generation generation, Links links) : NetworkStream(socket, ownsSocket: true)
    {
        private long requestBytes;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            requestBytes = 0;
            var read = await base.ReadAsync(buffer, cancellationToken);
            await generation.PassAsync(cancellationToken);
            Interlocked.Exchange(ref links.beforeAnswer, null)?.Invoke();
            return read;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await generation.PassAsync(cancellationToken);
            if ((requestBytes += buffer.Length) > links.RequestBytesMax)
            {
                Interlocked.Increment(ref links.oversized);
                throw new IOException("The request is too large for the link.");
            }

            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}

/// <summary>A stream in the form that the package's transport needs.</summary>
internal sealed class StreamConnection : ConnectionContext, IDuplexPipe
{
    private readonly Stream stream;

    public StreamConnection(Stream stream)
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
