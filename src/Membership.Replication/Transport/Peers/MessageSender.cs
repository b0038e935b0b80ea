using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Membership.Private.MessagePack;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>Writes a value in the MessagePack format.</summary>
internal delegate void ValueWriter(ref BufferWriterWriteBuffer writer);

/// <summary>
/// Sends messages. The length of each message, in four bytes, comes before the message. Messages that are added during a write are sent together in the next
/// write. Thread-safe.
/// </summary>
internal sealed class MessageSender(Stream stream)
{
    private const int HeaderLength = 4;
    private const int KeptBytesMax = 256 * 1024;

    private readonly Lock _sync = new();
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _sending = new();
    private TaskCompletionSource _sent = NewSource();
    private bool _isSending;
    private bool _isBroken;

    /// <summary>Sends a message. A broken connection is reported by the reading side.</summary>
    /// <returns>A task that completes when the message was sent or the connection is broken. It never fails.</returns>
    public Task SendAsync(ValueWriter write)
    {
        Task sent;
        lock (_sync)
        {
            if (_isBroken) return Task.CompletedTask;
            Enqueue(write);
            sent = _sent.Task;
            if (_isSending) return sent;
            _isSending = true;
        }

        _ = SendAllAsync();
        return sent;
    }

    private void Enqueue(ValueWriter write)
    {
        var begin = _waiting.WrittenCount;
        _waiting.GetSpan(HeaderLength);
        _waiting.Advance(HeaderLength);
        var writer = new BufferWriterWriteBuffer(_waiting);
        write(ref writer);
        writer.Flush();
        var header = MemoryMarshal.AsMemory(_waiting.WrittenMemory).Span[begin..];
        BinaryPrimitives.WriteInt32BigEndian(header, header.Length - HeaderLength);
    }

    private async Task SendAllAsync()
    {
        for (var isFirst = true; TryTake(out var sent); isFirst = false)
        {
            // Continue on another thread. Otherwise the caller that sent the first message might also have to send the messages of other callers.
            if (!isFirst) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            try
            {
                await stream.WriteAsync(_sending.WrittenMemory).ConfigureAwait(false);
                await stream.FlushAsync().ConfigureAwait(false);
            }
            catch (Exception)
            {
                lock (_sync) _isBroken = true;
                sent.SetResult();
                _sent.SetResult();
                return;
            }

            if (_sending.Capacity > KeptBytesMax) _sending = new();
            else _sending.ResetWrittenCount();
            sent.SetResult();
        }
    }

    private bool TryTake(out TaskCompletionSource sent)
    {
        lock (_sync)
        {
            sent = _sent;
            _isSending = _waiting.WrittenCount > 0;
            if (!_isSending) return false;
            (_waiting, _sending) = (_sending, _waiting);
            _sent = NewSource();
            return true;
        }
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
