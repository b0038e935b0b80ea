using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Membership.Protocol.Frames;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Wire;

/// <summary>Reads the frames of one connection, and counts their bytes as soon as they are received.</summary>
/// <param name="input">The received bytes.</param>
/// <param name="limits">The limits for frames.</param>
/// <param name="buffers">Counts the memory of the connection.</param>
/// <param name="history">Shows whether the connection is authenticated. The frames of an authenticated connection may be larger.</param>
/// <param name="order">Shows whether the connection still has to send answers.</param>
/// <param name="socket">
/// The socket of the connection; null if it has none. The socket may have received bytes that are not in <paramref name="input"/> yet.
/// </param>
/// <remarks>Only one thread may read at a time. <see cref="Cancel"/> is thread-safe.</remarks>
internal sealed class FrameReader(
    PipeReader input, ClientLimits limits, BufferedBytes.Account buffers, ConnectionHistory history, ConnectionOrder order, Socket? socket) : IDisposable
{
    // The maximum wait for the start of the next read. The read may never start, for example when the client has sent half a frame.
    private static readonly TimeSpan UntilReadingMax = TimeSpan.FromMilliseconds(20);

    private long _heldBytes;
    private volatile bool _isReading;

    /// <summary>True when the read of the last frame started before any of its bytes had arrived.</summary>
    public bool WasQuiet { get; private set; }

    /// <summary>True when the client started a TLS handshake at an endpoint without TLS.</summary>
    public bool ReceivedTls { get; private set; }

    private int BytesMax => limits.RequestBytesMax(history.IsAuthenticated);

    /// <summary>Reads the next frame. Its bytes count as buffered until the caller of <see cref="TakeHeldBytes"/> releases them.</summary>
    /// <param name="waitForAnswers">
    /// Waits for the pending answers. Called for a large frame, which only an authenticated connection may send. An earlier request may still authenticate
    /// the connection.
    /// </param>
    public async ValueTask<ReceivedFrame> ReadAsync(Func<Task> waitForAnswers)
    {
        var reading = input.ReadAsync();
        WasQuiet = !reading.IsCompleted && (!order.IsRejecting || !HasMoreInSocket());
        _isReading = WasQuiet;
        while (true)
        {
            var read = await reading.ConfigureAwait(false);
            _isReading = false;
            if (read.IsCanceled) return default;
            if (NeedsAuthentication(read.Buffer)) await waitForAnswers().ConfigureAwait(false);
            if (TryTake(read.Buffer, out var frame)) return frame;
            if (read.IsCompleted) return default;
            reading = input.ReadAsync();
        }
    }

    /// <summary>
    /// Waits until the next read has started. Call this method before you send the last pending rejection. Otherwise the client's next request could arrive
    /// before the read starts. <see cref="WasQuiet"/> would then be false, as if the client had sent the request before it received the rejection. Returns at
    /// once while other answers are pending.
    /// </summary>
    public async ValueTask WaitUntilReadingAsync()
    {
        // This loop occupies a processor, so its limit is real time.
        var end = Deadline.After(UntilReadingMax, TimeProvider.System);
        while (!_isReading && order.AreAllSent && !end.IsOver) await Task.Yield();
    }

    /// <summary>
    /// Reads and ignores further bytes until the client closes the connection, or sends nothing for the time <paramref name="quiet"/>. The method returns after
    /// about the time <paramref name="limit"/> in any case.
    /// </summary>
    public Task DiscardAsync(TimeSpan quiet, TimeSpan limit, TimeProvider time) => DiscardAsync(input, quiet, limit, time);

    /// <inheritdoc cref="DiscardAsync(TimeSpan,TimeSpan,TimeProvider)"/>
    public static async Task DiscardAsync(PipeReader input, TimeSpan quiet, TimeSpan limit, TimeProvider time)
    {
        var began = time.GetTimestamp();
        try
        {
            while (time.GetElapsedTime(began) < limit)
            {
                using var silence = new CancellationTokenSource(quiet, time);
                var read = await input.ReadAsync(silence.Token).ConfigureAwait(false);
                input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted) return;
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Ends the current or the next read without a frame.</summary>
    public void Cancel() => input.CancelPendingRead();

    /// <summary>Returns the number of buffered bytes of the last frame. The caller must release them.</summary>
    public long TakeHeldBytes() => Interlocked.Exchange(ref _heldBytes, 0);

    public void Dispose() => buffers.Release(TakeHeldBytes());

    // The transport reads the next bytes from the socket only after the previous ones are processed. Received bytes can therefore still be in the socket.
    private bool HasMoreInSocket()
    {
        try
        {
            return socket is { Available: > 0 };
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            return false;
        }
    }

    private bool NeedsAuthentication(ReadOnlySequence<byte> buffer) =>
        !history.IsAuthenticated && Frame.Read(ref buffer, BytesMax, out _) == FrameStatus.Invalid;

    private bool TryTake(ReadOnlySequence<byte> read, out ReceivedFrame frame)
    {
        var buffer = read;
        switch (Frame.Read(ref buffer, BytesMax, out var content))
        {
            case FrameStatus.Invalid:
                ReceivedTls = IsTls(read);
                if (!ReceivedTls && AnnouncedBytes(read) != 0) limits.ReportTooLarge(history.IsAuthenticated, buffers.Address);
                input.AdvanceTo(read.Start, read.End);
                frame = ReceivedFrame.Refused(limits.TooLarge);
                return true;
            case FrameStatus.Complete:
                frame = TryHold(content.Length) ? ReceivedFrame.Of(content.ToArray()) : ReceivedFrame.Refused(ErrorContent.Overloaded);
                input.AdvanceTo(buffer.Start);
                return true;
            default:
                var hasRoom = TryHold(Math.Max(buffer.Length - Frame.HeaderBytes, 0));
                frame = hasRoom ? default : new(null, ErrorContent.OverloadedClosing, AnnouncedBytes(read));
                input.AdvanceTo(hasRoom ? read.Start : read.End, read.End);
                return !hasRoom;
        }
    }

    private static int AnnouncedBytes(ReadOnlySequence<byte> read)
    {
        var reader = new SequenceReader<byte>(read);
        return reader.TryReadBigEndian(out int length) ? length : 0;
    }

    // A TLS handshake starts with these bytes. As the length of a frame they would mean hundreds of megabytes.
    private static bool IsTls(ReadOnlySequence<byte> read) => read.Slice(0, 2).ToArray() is [0x16, 3];

    // Counts only received bytes, not the announced length of the frame. A client can announce any length without sending the bytes.
    private bool TryHold(long bytes)
    {
        if (bytes <= _heldBytes) return true;
        if (!buffers.TryHoldRequest(_heldBytes, bytes, history.Caller, isOnly: order.AreAllSent))
        {
            buffers.ReportRefusal();
            Dispose();
            return false;
        }

        _heldBytes = bytes;
        return true;
    }
}

/// <summary>The result of reading one frame. The default value means that the connection has ended.</summary>
/// <param name="Content">A copy of the frame's content; null when there is no valid frame.</param>
/// <param name="Refusal">The error to send; null when there is none.</param>
/// <param name="DiscardedBytes">The size of a frame that was refused before its end; otherwise 0.</param>
internal readonly record struct ReceivedFrame(byte[]? Content, RegistryAnswer? Refusal, int DiscardedBytes = 0)
{
    public static ReceivedFrame Of(byte[] content) => new(content, null);

    public static ReceivedFrame Refused(RegistryAnswer answer) => new(null, answer);
}
