using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Membership.Registry.Tests.Machines;

internal enum PathFault
{
    None,
    Refused,
    Silent,
    LostResponse,
    BadGateway,
}

/// <summary>The network between one machine and the hosts, which differ only in their port. It notes what the machine has been told.</summary>
internal sealed partial class FaultyPath : DelegatingHandler
{
    private readonly PathFault[] _faults;
    private int _pending;
    private int _endings;
    private int _taken;

    /// <param name="world">The registry behind all hosts.</param>
    /// <param name="faults">The present fault of each host. Host 0 has port 1.</param>
    public FaultyPath(MachineWorld world, PathFault[] faults)
    {
        _faults = faults;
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

    /// <summary>True while no request waits for the real host.</summary>
    public bool IsIdle => Volatile.Read(ref _pending) == 0;

    /// <summary>How often any route has told the machine that its access has ended.</summary>
    public int Endings => Volatile.Read(ref _endings);

    /// <summary>True when the stream has said so, and no enrolment has succeeded since.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Returns true if the machine has been told so since the previous call.</summary>
    public bool TakeEnding() => Interlocked.Exchange(ref _taken, Endings) < _taken;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var host = request.RequestUri!.Port - 1;
        if (_faults[host] == PathFault.BadGateway) return new(HttpStatusCode.BadGateway) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(5)) } };
        if (_faults[host] != PathFault.LostResponse) await SufferAsync(host, cancellationToken);
        Interlocked.Increment(ref _pending);
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (_faults[host] != PathFault.LostResponse) return await DeliverAsync(request, response, host);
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

    private async Task<HttpResponseMessage> DeliverAsync(HttpRequestMessage request, HttpResponseMessage response, int host)
    {
        var isStream = request.Method == HttpMethod.Get;
        if (!response.IsSuccessStatusCode) Note(await response.Content.ReadAsStringAsync(), isStream);
        else if (isStream) response.Content = new StreamContent(new Events(this, await response.Content.ReadAsStreamAsync(), host));
        else if (request.RequestUri!.AbsolutePath == "/enrol") HasEnded = false;
        return response;
    }

    private void Note(string text, bool isStream)
    {
        if (!EndOfAccess().IsMatch(text)) return;
        Interlocked.Increment(ref _endings);
        HasEnded |= isStream;
    }

    private Task SufferAsync(int host, CancellationToken cancel) => _faults[host] switch
    {
        PathFault.None => Task.CompletedTask,
        PathFault.Silent => Task.Delay(Timeout.Infinite, cancel),
        _ => throw new HttpRequestException(HttpRequestError.ConnectionError),
    };

    private sealed class Events(FaultyPath path, Stream inner, int host) : MemoryStream
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await inner.ReadAsync(buffer, cancellationToken);
            await path.SufferAsync(host, cancellationToken);
            path.Note(Encoding.UTF8.GetString(buffer.Span[..count]), isStream: true);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
