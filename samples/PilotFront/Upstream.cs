using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Membership.Client;

namespace PilotFront;

/// <summary>A connection of the front to a registry. It has one request at a time.</summary>
internal sealed class Upstream : IAsyncDisposable
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(20);

    private readonly ReplicaEndPoint _endPoint;
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly FrameLink _frames;
    private bool _isWaiting;

    private Upstream(ReplicaEndPoint endPoint, Socket socket, Stream stream, int answerBytesMax)
    {
        _endPoint = endPoint;
        _socket = socket;
        _stream = stream;
        _frames = new(PipeReader.Create(stream), PipeWriter.Create(stream), answerBytesMax);
        LocalAddress = ((IPEndPoint)socket.LocalEndPoint!).Address;
    }

    /// <summary>The address of the front that the other side sees, if no address translation lies between them.</summary>
    public IPAddress LocalAddress { get; }

    /// <summary>True when the other side has closed the connection, or when the answer to an earlier request can still arrive.</summary>
    public bool IsStale => _isWaiting || _socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Opens a connection.</summary>
    /// <param name="endPoint">The registry.</param>
    /// <param name="tls">The TLS options; null for plain text.</param>
    /// <param name="answerBytesMax">The largest answer.</param>
    /// <param name="cancel">Ends the attempt.</param>
    /// <exception cref="IOException">The registry is unreachable, or TLS failed.</exception>
    public static async Task<Upstream> OpenAsync(ReplicaEndPoint endPoint, SslClientAuthenticationOptions? tls, int answerBytesMax, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(ConnectLimit);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endPoint.Host, endPoint.Port, limit.Token);
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            if (tls is not null)
            {
                limit.CancelAfter(HandshakeLimit);
                var secure = new SslStream(stream);
                stream = secure;
                await secure.AuthenticateAsClientAsync(tls, limit.Token);
            }

            return new(endPoint, socket, stream, answerBytesMax);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested)
        {
            socket.Dispose();
            var reason = e is OperationCanceledException ? "no answer in time" : (e.InnerException ?? e).Message;
            throw new IOException($"{endPoint} cannot be reached: {reason.TrimEnd('.')}.", e);
        }
    }

    /// <summary>Sends a request, and returns the answer.</summary>
    /// <exception cref="IOException">The connection ended, or the answer did not arrive in time. The request may have taken effect.</exception>
    public async Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, TimeSpan within, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(within);
        try
        {
            _isWaiting = true;
            await _frames.WriteAsync(request, limit.Token);
            var answer = await _frames.ReadAsync(limit.Token)
                ?? throw new IOException($"{_endPoint} has closed the connection. If this is the old registry, it must run without -tls.");
            _isWaiting = false;
            return answer;
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            throw new IOException($"{_endPoint} did not answer within {within.TotalSeconds} s.", e);
        }
        catch (InvalidDataException e)
        {
            throw new IOException($"{_endPoint} sent an invalid answer, or uses TLS: {e.Message}", e);
        }
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();
}
