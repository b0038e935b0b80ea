using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Replication.Transport;

/// <summary>A connection of the Raft package to a verified replica. The package reads and writes the stream without further threads or buffers.</summary>
internal sealed class RaftConnection : ConnectionContext
{
    // A request of usual size fits into one block, so a single write sends it.
    private const int BlockBytes = 64 * 1024;

    private readonly Duplex _pipes;
    private Stream _stream;

    /// <param name="socket">The connected socket.</param>
    /// <param name="stream">The stream over the socket, after its handshake.</param>
    public RaftConnection(Socket socket, Stream stream)
    {
        Socket = socket;
        _stream = stream;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        Transport = _pipes = new(
            PipeReader.Create(stream, new(bufferSize: BlockBytes, leaveOpen: true)),
            PipeWriter.Create(stream, new(minimumBufferSize: BlockBytes, leaveOpen: true)));
    }

    /// <summary>The socket of the connection.</summary>
    public Socket Socket { get; private set; }

    /// <summary>True when the other end has closed the connection. The value is reliable only while no request is in progress.</summary>
    public bool IsClosed => Socket.Poll(TimeSpan.Zero, SelectMode.SelectRead) && Socket.Available == 0;

    /// <inheritdoc/>
    public override IDuplexPipe Transport { get; set; }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; } = "";

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    /// <summary>Continues on the socket of another connection to the same replica. No request may be in progress.</summary>
    /// <param name="other">The other connection. It receives the former socket, and is disposed.</param>
    public ValueTask ContinueOnAsync(RaftConnection other)
    {
        (Socket, other.Socket) = (other.Socket, Socket);
        (_stream, other._stream) = (other._stream, _stream);
        (_pipes.Input, _pipes.Output, LocalEndPoint) = (other._pipes.Input, other._pipes.Output, other.LocalEndPoint);
        return other.DisposeAsync();
    }

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason) => Socket.Dispose();

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        // The socket is closed first, so that nothing waits for the other end to read.
        Socket.Dispose();
        await _stream.DisposeAsync();
        await base.DisposeAsync();
    }

    private sealed class Duplex(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input { get; set; } = input;

        public PipeWriter Output { get; set; } = output;
    }
}
