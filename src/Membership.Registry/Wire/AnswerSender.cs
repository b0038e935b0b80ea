using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Membership.Protocol.Frames;
using Membership.Registry.Throttling;

namespace Membership.Registry.Wire;

/// <summary>Writes the answers of one connection, and detects a client that does not read them.</summary>
/// <param name="output">Receives the answers.</param>
/// <param name="time">The clock.</param>
/// <remarks>Only one thread may write at a time. <see cref="IsStalled"/> is thread-safe.</remarks>
internal sealed class AnswerSender(PipeWriter output, TimeProvider time)
{
    // A large answer is sent in pieces. Each piece that the transport accepts shows that the client reads.
    private const int PieceBytes = 64 * 1024;
    private const long NotWaiting = -1;

    private long _waitingSince = NotWaiting;

    /// <summary>Returns true when the client has not read anything for longer than the limit, although an answer was waiting.</summary>
    public bool IsStalled(TimeSpan limit) =>
        Interlocked.Read(ref _waitingSince) is var since and not NotWaiting && time.GetElapsedTime(since) > limit;

    /// <summary>Writes an answer. A small answer may stay in memory until <see cref="FlushAsync"/>.</summary>
    /// <returns>False when the connection is broken.</returns>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> content)
    {
        BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(Frame.HeaderBytes), content.Length);
        output.Advance(Frame.HeaderBytes);
        while (content.Length > PieceBytes)
        {
            output.Write(content.Span[..PieceBytes]);
            content = content[PieceBytes..];
            if (!await FlushAsync()) return false;
        }

        output.Write(content.Span);
        return output.UnflushedBytes < PieceBytes || await FlushAsync();
    }

    /// <summary>Sends the written answers.</summary>
    /// <returns>False when the connection is broken.</returns>
    public async ValueTask<bool> FlushAsync()
    {
        Interlocked.Exchange(ref _waitingSince, time.GetTimestamp());
        try
        {
            var flushed = await output.FlushAsync();
            return !flushed.IsCompleted && !flushed.IsCanceled;
        }
        finally
        {
            Interlocked.Exchange(ref _waitingSince, NotWaiting);
        }
    }
}

/// <summary>An answer that must be sent.</summary>
/// <param name="Answer">The answer. Its bytes count as buffered as soon as the answer is complete.</param>
/// <param name="FrameBytes">The number of bytes of the request's frame that count as buffered.</param>
/// <param name="Lease">Counts the request for its source; null when the request was not counted.</param>
/// <param name="IsUnordered">True when the request has a call number, so that its answer may be sent at any time.</param>
internal readonly record struct PendingAnswer(Task<RegistryAnswer> Answer, long FrameBytes, SourceLease? Lease, bool IsUnordered = false);

/// <summary>The queues in which the answers of a connection wait. An answer waits only for earlier answers in the same queue.</summary>
internal enum AnswerQueue
{
    Ordered = 0,
    UnorderedQueries = 1,
    UnorderedMutations = 2,
}
