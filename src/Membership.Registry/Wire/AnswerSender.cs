using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Membership.Protocol.Frames;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Microsoft.AspNetCore.Connections;

namespace Membership.Registry.Wire;

/// <summary>Writes the answers of one connection, and aborts the connection when its client does not read them.</summary>
/// <param name="output">Receives the answers.</param>
/// <param name="limits">The clock, and the time for which a client may read nothing.</param>
/// <param name="abort">Aborts the connection.</param>
/// <remarks>Only one thread may write at a time.</remarks>
internal sealed class AnswerSender(PipeWriter output, ClientLimits limits, Action abort)
{
    /// <summary>The reason for aborting a connection whose client does not read.</summary>
    public const string Stalled = "The client is not reading responses.";

    // A large answer is sent in pieces. Each piece that the transport accepts shows that the client reads.
    private const int PieceBytes = 64 * 1024;

    /// <summary>Creates the sender for a connection of the TCP endpoint.</summary>
    public AnswerSender(ConnectionContext connection, ClientLimits limits)
        : this(connection.Transport.Output, limits, () => connection.Abort(new ConnectionAbortedException(Stalled)))
    {
    }

    /// <summary>Writes an answer as a frame. A small answer may stay in memory until <see cref="FlushAsync"/>.</summary>
    /// <returns>False when the connection is broken.</returns>
    public ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> content)
    {
        BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(Frame.HeaderBytes), content.Length);
        output.Advance(Frame.HeaderBytes);
        return WriteUnframedAsync(content);
    }

    /// <summary>Writes bytes without the header of a frame.</summary>
    /// <returns>False when the connection is broken.</returns>
    public async ValueTask<bool> WriteUnframedAsync(ReadOnlyMemory<byte> content)
    {
        while (content.Length > PieceBytes)
        {
            output.Write(content.Span[..PieceBytes]);
            content = content[PieceBytes..];
            if (!await FlushAsync().ConfigureAwait(false)) return false;
        }

        output.Write(content.Span);
        return !output.CanGetUnflushedBytes || output.UnflushedBytes < PieceBytes || await FlushAsync().ConfigureAwait(false);
    }

    /// <summary>Sends the written answers.</summary>
    /// <returns>False when the connection is broken.</returns>
    public async ValueTask<bool> FlushAsync()
    {
        var flushing = output.FlushAsync();
        using var stall = flushing.IsCompleted
            ? null
            : limits.Time.CreateTimer(static abort => ((Action)abort!)(), abort, limits.StallTimeout, Timeout.InfiniteTimeSpan);
        return await flushing.ConfigureAwait(false) is { IsCompleted: false, IsCanceled: false };
    }
}

/// <summary>An answer that must be sent.</summary>
/// <param name="Answer">The answer. Its bytes count as buffered as soon as the answer is complete.</param>
/// <param name="FrameBytes">The number of bytes of the request's frame that count as buffered.</param>
/// <param name="Lease">Counts the request for its source; null when the request was not counted.</param>
/// <param name="Ticket">The request in the order of its connection.</param>
internal readonly record struct PendingAnswer(Task<RegistryAnswer> Answer, long FrameBytes, SourceLease? Lease, Ticket Ticket);

/// <summary>The queues in which the answers of a connection wait. An answer waits only for earlier answers in the same queue.</summary>
internal enum AnswerQueue
{
    Ordered = 0,
    UnorderedQueries = 1,
    UnorderedMutations = 2,
}
