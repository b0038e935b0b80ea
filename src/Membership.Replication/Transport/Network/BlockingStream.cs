using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using Microsoft.AspNetCore.Connections;

namespace Membership.Replication.Transport;

/// <summary>
/// The stream of a connection that another replica has opened. A thread of its own waits for the next bytes, and then continues the caller of
/// <see cref="ReadAsync(Memory{byte}, CancellationToken)"/>. So a request wakes only one thread. With the asynchronous operations of .NET, each request wakes
/// the thread of all sockets, which then wakes threads of the pool.
/// </summary>
/// <remarks>Only one read may run at a time. Writes block, too, but a replica sends only a few bytes in answer to these requests.</remarks>
internal sealed class BlockingStream : Stream, IValueTaskSource<int>
{
    private readonly Socket _socket;
    private readonly Thread _thread;
    private readonly object _signal = new();
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte> _buffer;
    private CancellationToken _token;
    private bool _isAsked;
    private volatile bool _isEnding;

    /// <param name="socket">A connected socket. No asynchronous operation may have used it, because such an operation makes it non-blocking.</param>
    public BlockingStream(Socket socket)
    {
        _socket = socket;
        _thread = new(Run) { IsBackground = true, Name = "Membership peer" };
        _thread.Start();
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Ends the thread. All later operations are asynchronous, because they may transfer many bytes. Must not be called during a read.</summary>
    public void ContinueAsynchronously()
    {
        lock (_signal)
        {
            _isEnding = true;
            Monitor.Pulse(_signal);
        }
    }

    /// <exception cref="ConnectionResetException">The connection is broken.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The connection is closed.</exception>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_isEnding && Thread.CurrentThread == _thread) return new(Receive(buffer, cancellationToken));
        lock (_signal)
        {
            if (_isEnding) return _socket.ReceiveAsync(buffer, cancellationToken);
            (_buffer, _token, _isAsked) = (buffer, cancellationToken, true);
            _read.Reset();
            Monitor.Pulse(_signal);
            return new(this, _read.Version);
        }
    }

    /// <exception cref="ConnectionResetException">The connection is broken.</exception>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (buffer.Length > 0) buffer = buffer[(_isEnding ? await _socket.SendAsync(buffer, cancellationToken) : Send(buffer, cancellationToken))..];
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            throw new ConnectionResetException(e.Message, e);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);

    protected override void Dispose(bool disposing)
    {
        // A read in progress ends. The other end sees a regular end first, even if this end has not read everything.
        TryShutdown();
        _socket.Dispose();
        ContinueAsynchronously();
        base.Dispose(disposing);
    }

    private void TryShutdown()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The other end has closed the connection already.
        }
    }

    // Only closing the socket ends a blocking call.
    private CancellationTokenRegistration CloseOn(CancellationToken token) => token.UnsafeRegister(static socket => ((Socket)socket!).Dispose(), _socket);

    private int Send(ReadOnlyMemory<byte> buffer, CancellationToken token)
    {
        using var cancelled = CloseOn(token);
        return _socket.Send(buffer.Span);
    }

    private int Receive(Memory<byte> buffer, CancellationToken token)
    {
        using var cancelled = CloseOn(token);
        try
        {
            return _socket.Receive(buffer.Span);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            token.ThrowIfCancellationRequested();
            throw new ConnectionResetException(e.Message, e);
        }
    }

    private void Run()
    {
        while (WaitForRead())
        {
            int count;
            try
            {
                count = Receive(_buffer, _token);
            }
            catch (Exception e)
            {
                _read.SetException(e);
                continue;
            }

            // The caller continues here. It handles the request on this thread until it has to wait for the disk.
            _read.SetResult(count);
        }
    }

    private bool WaitForRead()
    {
        lock (_signal)
        {
            while (!_isAsked && !_isEnding) Monitor.Wait(_signal);
            var isAsked = _isAsked;
            _isAsked = false;
            return isAsked;
        }
    }
}
