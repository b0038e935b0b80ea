using System.IO.Pipelines;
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

    /// <param name="connection">The connection.</param>
    /// <param name="stream">The stream of the connection, after its handshake.</param>
    public RaftConnection(INetworkConnection connection, Stream stream)
    {
        Connection = connection;
        _stream = stream;
        RemoteEndPoint = connection.RemoteEndPoint;
        Transport = _pipes = new(
            PipeReader.Create(stream, new(bufferSize: BlockBytes, leaveOpen: true)),
            PipeWriter.Create(stream, new(minimumBufferSize: BlockBytes, leaveOpen: true)));
    }

    /// <summary>The connection of the network.</summary>
    public INetworkConnection Connection { get; private set; }

    /// <summary>True when the other end has closed the connection. The value is reliable only while no request is in progress.</summary>
    public bool IsClosed => Connection.IsClosed;

    /// <inheritdoc/>
    public override IDuplexPipe Transport { get; set; }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; } = "";

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    /// <summary>Continues on another connection to the same replica. No request may be in progress.</summary>
    /// <param name="other">The other connection. It receives the former stream, and is disposed.</param>
    public ValueTask ContinueOnAsync(RaftConnection other)
    {
        (Connection, other.Connection) = (other.Connection, Connection);
        (_stream, other._stream) = (other._stream, _stream);
        (_pipes.Input, _pipes.Output) = (other._pipes.Input, other._pipes.Output);
        return other.DisposeAsync();
    }

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason) => Connection.Dispose();

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        // The connection is closed first, so that nothing waits for the other end to read.
        Connection.Dispose();
        await _stream.DisposeAsync();
        await base.DisposeAsync();
    }

    private sealed class Duplex(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input { get; set; } = input;

        public PipeWriter Output { get; set; } = output;
    }
}
