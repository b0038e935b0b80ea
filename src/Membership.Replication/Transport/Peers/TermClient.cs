using System.Buffers.Binary;
using Membership.Protocol.Requests;
using Membership.Replication.Peers;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>
/// Requests the current term of a peer on a separate connection. Confirmed reads need thousands of these answers per second. An exchange of a few bytes
/// takes only a fraction of the time of a call on the peer channel.
/// </summary>
/// <remarks>
/// The question and the answer have 8 bytes each. The answer is the term, big-endian. The bytes of the question have no meaning yet. Thread-safe.
/// </remarks>
internal sealed class TermClient(PeerAddress peer, PeerIdentity self, ReplicaTls? tls, PeerOptions options, TimeProvider time) : IAsyncDisposable
{
    private const int Bytes = sizeof(long);

    // The pause after a failure begins at PauseMin and doubles up to PauseMax. It spares an overloaded peer.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly byte[] _bytes = new byte[Bytes];
    private Stream? _stream;
    private Task _opening = Task.CompletedTask;
    private BackOff _backOff = new(PauseMin, PauseMax, time);
    private TimeSpan _pause;
    private long? _failed;
    private int _isBusy;

    /// <summary>
    /// Returns a term that the peer had after this call began. Returns null when there is no answer in time or no connection yet, or when another question is
    /// in progress.
    /// </summary>
    public async ValueTask<long?> GetAsync(TimeSpan answerMax, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isBusy, 1) != 0) return null;
        try
        {
            // Read this value before the stream, because a successful attempt sets the stream before it completes.
            var isOpening = !_opening.IsCompleted;
            if (_stream is { } stream) return await GetAsync(stream, answerMax, token).ConfigureAwait(false);
            var isPause = _failed is { } failed && time.GetElapsedTime(failed) < _pause;
            if (!isOpening && !isPause && !_stop.IsCancellationRequested) _opening = Task.Run(OpenAsync, CancellationToken.None);
            return null;
        }
        finally
        {
            Volatile.Write(ref _isBusy, 0);
        }
    }

    /// <summary>Answers the questions on a connection until it ends.</summary>
    /// <param name="stream">The connection after its handshake.</param>
    /// <param name="term">Returns the current term; 0 when there is none.</param>
    /// <param name="token">Cancels the loop.</param>
    public static async Task AnswerAsync(Stream stream, Func<long> term, CancellationToken token)
    {
        var bytes = new byte[Bytes];
        while (await stream.ReadAtLeastAsync(bytes, Bytes, throwOnEndOfStream: false, token).ConfigureAwait(false) == Bytes)
        {
            BinaryPrimitives.WriteInt64BigEndian(bytes, term());
            await stream.WriteAsync(bytes, token).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _opening.ConfigureAwait(false);
        if (Interlocked.Exchange(ref _stream, null) is { } stream) await stream.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async ValueTask<long?> GetAsync(Stream stream, TimeSpan answerMax, CancellationToken token)
    {
        using var end = new TimeLimit(answerMax, time, token);
        try
        {
            await stream.WriteAsync(_bytes, end.Token).ConfigureAwait(false);
            await stream.ReadExactlyAsync(_bytes, end.Token).ConfigureAwait(false);
            _backOff = new(PauseMin, PauseMax, time);
            return BinaryPrimitives.ReadInt64BigEndian(_bytes);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Close the connection, so that a late answer is not mistaken for the answer to the next question.
            if (Interlocked.CompareExchange(ref _stream, null, stream) == stream) await stream.DisposeAsync().ConfigureAwait(false);
            if (!token.IsCancellationRequested) Fail();
            return null;
        }
    }

    private async Task OpenAsync()
    {
        try
        {
            _stream = (await PeerHandshake.OpenAsync(peer, PreambleProtocol.Term, self, tls, options, time, _stop.Token).ConfigureAwait(false)).Stream;
            _failed = null;
        }
        catch (Exception)
        {
            // Ignore the error. The Raft package confirms reads meanwhile, and the peer channel logs the cause.
            Fail();
        }
    }

    private void Fail() => (_failed, _pause) = (time.GetTimestamp(), _backOff.Next());
}
