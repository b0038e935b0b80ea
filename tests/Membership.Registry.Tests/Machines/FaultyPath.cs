using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Membership.Registry.Tests.Machines;

public enum PathFault
{
    None,
    Refused,
    Silent,
    LostResponse,
    BadGateway,

    /// <summary>A proxy responds with a 4xx that has no code, or a code of its own.</summary>
    Rejected,

    /// <summary>A proxy responds with status 200 and a maintenance page.</summary>
    WebPage,
    Endless,

    /// <summary>A page of a long list takes longer than a response may, and the stream breaks before the whole list has arrived.</summary>
    SlowLink,
}

/// <summary>The network between one machine and the hosts, which differ only in their port. It notes what the machine has been told.</summary>
internal sealed partial class FaultyPath : DelegatingHandler
{
    private const int SlowBytesPerSecond = 1_500;
    private const int SlowStreamBytes = 90 << 10;

    private static readonly TimeSpan PoolIdleTimeout = TimeSpan.FromMinutes(1);

    private readonly PathFault[] _faults;
    private readonly Connection?[] _pool;
    private readonly TimeProvider _time;
    private int _pending;
    private int _reads;
    private int _endings;
    private int _taken;

    /// <param name="world">The registry behind all hosts.</param>
    /// <param name="faults">The present fault of each host. Host 0 has port 1.</param>
    public FaultyPath(MachineWorld world, PathFault[] faults)
    {
        (_faults, _pool, _time) = (faults, new Connection?[faults.Length], world.Timers);
        InnerHandler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, cancel) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await socket.ConnectAsync(IPAddress.Loopback, world.Service.Address.Port, cancel);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
    }

    /// <summary>True while no request waits for the real host, and the machine reads no endless response.</summary>
    public bool IsIdle => Volatile.Read(ref _pending) == 0;

    /// <summary>True while the stream waits for bytes from the real host.</summary>
    public bool IsReading => Volatile.Read(ref _reads) > 0;

    /// <summary>How often any route has told the machine that its access has ended.</summary>
    public int Endings => Volatile.Read(ref _endings);

    /// <summary>True when the stream has said so, and no enrolment has succeeded since.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>True when the machine has read twice its limit of an endless response.</summary>
    public bool HasReadTooMuch { get; private set; }

    /// <summary>Lets an open stream outlive a proxy's fault, as it does when the proxy reloads its configuration.</summary>
    public bool KeepsStreams { get; set; }

    /// <summary>The status of <see cref="PathFault.Rejected"/>.</summary>
    public HttpStatusCode Rejection { get; set; } = HttpStatusCode.Forbidden;

    private int StreamHost { get; set; }

    /// <summary>Returns true if the machine has been told so since the previous call.</summary>
    public bool TakeEnding() => Interlocked.Exchange(ref _taken, Endings) < _taken;

    /// <summary>Gives a fault to the host of the machine's stream.</summary>
    public void BreakHost(PathFault fault) => _faults[StreamHost] = fault;

    public void BreakAllHosts(PathFault fault) => Array.Fill(_faults, fault);

    /// <summary>Gives a fault to the pooled HTTP/2 connections, until they have been idle for long enough to be closed. New connections work.</summary>
    public void BreakPool(PathFault fault)
    {
        foreach (var connection in _pool) connection?.Fault = fault;
    }

    public void Mend()
    {
        Array.Clear(_faults);
        BreakPool(PathFault.None);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var connection = Connect(request);
        if (Intercept(request, FaultOf(connection)) is { } foreign) return foreign;
        if (FaultOf(connection) != PathFault.LostResponse) await SufferAsync(connection, cancellationToken);
        Interlocked.Increment(ref _pending);
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (FaultOf(connection) != PathFault.LostResponse) return await DeliverAsync(request, response, connection);
            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded);
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    [GeneratedRegex("\"code\":\"(unknown_signer|stale_credential|node_not_found|not_a_member)\"")]
    private static partial Regex EndOfAccess();

    private static bool IsEnrolment(HttpRequestMessage request) => request.RequestUri!.AbsolutePath.EndsWith("/enrol", StringComparison.Ordinal);

    private Connection Connect(HttpRequestMessage request)
    {
        var host = request.RequestUri!.Port - 1;
        if (request.Version != HttpVersion.Version20) return new(host);
        lock (_pool)
        {
            var connection = _pool[host] is { } open && _time.GetElapsedTime(open.UsedAt) < PoolIdleTimeout ? open : new(host);
            connection.UsedAt = _time.GetTimestamp();
            return _pool[host] = connection;
        }
    }

    private PathFault FaultOf(Connection connection) => connection.Fault is PathFault.None ? _faults[connection.Host] : connection.Fault;

    private HttpResponseMessage? Intercept(HttpRequestMessage request, PathFault fault) => fault switch
    {
        PathFault.BadGateway => new(HttpStatusCode.BadGateway) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(5)) } },
        PathFault.Rejected when Rejection is HttpStatusCode.BadRequest =>
            new(Rejection) { Content = new StringContent("""{"code":"NoSuchApi"}""", Encoding.UTF8, "application/json") },
        PathFault.Rejected => new(Rejection),
        PathFault.WebPage => new() { Content = new StringContent("<html>Back soon</html>", Encoding.UTF8, "text/html") },
        PathFault.Endless when request.Method == HttpMethod.Get => Flood(HttpStatusCode.OK, "text/event-stream"),
        PathFault.Endless when IsEnrolment(request) => Flood(HttpStatusCode.OK, "application/json"),
        PathFault.Endless => Flood(HttpStatusCode.InternalServerError, "application/problem+json"),
        _ => null,
    };

    private HttpResponseMessage Flood(HttpStatusCode status, string type)
    {
        Interlocked.Increment(ref _pending);
        return new(status) { Content = new StreamContent(new EndlessBody(this)) { Headers = { ContentType = new(type) } } };
    }

    private async Task<HttpResponseMessage> DeliverAsync(HttpRequestMessage request, HttpResponseMessage response, Connection connection)
    {
        var isStream = request.Method == HttpMethod.Get;
        if (!response.IsSuccessStatusCode)
        {
            Note(await response.Content.ReadAsStringAsync(), isStream);
        }
        else if (isStream)
        {
            var events = new Events(this, await response.Content.ReadAsStreamAsync(), connection);
            response.Content = new StreamContent(events) { Headers = { ContentType = response.Content.Headers.ContentType } };
            StreamHost = connection.Host;
        }
        else if (IsEnrolment(request))
        {
            HasEnded = false;
        }

        return response;
    }

    private void Note(string text, bool isStream)
    {
        if (!EndOfAccess().IsMatch(text)) return;
        Interlocked.Increment(ref _endings);
        HasEnded |= isStream;
    }

    private Task SufferAsync(Connection connection, CancellationToken cancel) => FaultOf(connection) switch
    {
        PathFault.None or PathFault.SlowLink => Task.CompletedTask,
        PathFault.Rejected or PathFault.WebPage or PathFault.Endless when KeepsStreams => Task.CompletedTask,
        PathFault.Silent => Task.Delay(Timeout.Infinite, cancel),
        _ => throw new HttpRequestException(HttpRequestError.ConnectionError),
    };

    private sealed class Connection(int host)
    {
        public int Host => host;

        public PathFault Fault { get; set; }

        public long UsedAt { get; set; }
    }

    private sealed class Events(FaultyPath path, Stream inner, Connection connection) : MemoryStream
    {
        private readonly long _openedAt = path._time.GetTimestamp();
        private int _slowBytes;
        private string _unfinished = "";

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await ReadFromHostAsync(buffer[..Math.Min(buffer.Length, 4096)], cancellationToken);
            await path.SufferAsync(connection, cancellationToken);
            if (path.FaultOf(connection) is PathFault.SlowLink) await TrickleAsync(count, cancellationToken);
            connection.UsedAt = path._time.GetTimestamp();

            // A read can end anywhere, even inside a code, and the machine sees only whole events.
            var events = (_unfinished + Encoding.UTF8.GetString(buffer.Span[..count])).Split("\n\n");
            _unfinished = events[^1];
            foreach (var text in events[..^1]) path.Note(text, isStream: true);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }

        private async Task<int> ReadFromHostAsync(Memory<byte> buffer, CancellationToken cancel)
        {
            Interlocked.Increment(ref path._reads);
            try
            {
                return await inner.ReadAsync(buffer, cancel);
            }
            finally
            {
                Interlocked.Decrement(ref path._reads);
            }
        }

        // The steps of the clock are seconds long, so a short event passes at once.
        private async Task TrickleAsync(int count, CancellationToken cancel)
        {
            _slowBytes += count;
            if (_slowBytes > SlowStreamBytes) throw new IOException("The host has reset the stream of a slow reader.");
            var wait = TimeSpan.FromSeconds(_slowBytes / SlowBytesPerSecond) - path._time.GetElapsedTime(_openedAt);
            if (wait > TimeSpan.Zero) await Task.Delay(wait, path._time, cancel);
        }
    }

    private sealed class EndlessBody(FaultyPath path) : MemoryStream
    {
        private int _bytes;
        private int _disposals;

        public override bool CanSeek => false;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            buffer.Span.Fill((byte)'x');
            _bytes += buffer.Length;
            if (_bytes <= 32 << 20) return new(buffer.Length);
            path.HasReadTooMuch = true;
            throw new IOException("The test protects its own memory.");
        }

        public override async Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken)
        {
            var buffer = new byte[bufferSize];
            while (true) await destination.WriteAsync(buffer.AsMemory(0, await ReadAsync(buffer, cancellationToken)), cancellationToken);
        }

        protected override void Dispose(bool disposing)
        {
            if (Interlocked.Increment(ref _disposals) == 1) Interlocked.Decrement(ref path._pending);
            base.Dispose(disposing);
        }
    }
}
