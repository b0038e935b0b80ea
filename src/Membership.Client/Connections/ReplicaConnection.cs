using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Membership.Protocol.Answers;
using Membership.Protocol.Frames;

namespace Membership.Client;

/// <summary>The result of opening a connection: the connection, or the reason why there is none.</summary>
internal readonly record struct OpenResult(ReplicaConnection? Connection, ConnectionFailure? Failure);

/// <summary>One connection to a replica. It sends requests without waiting for earlier answers, and each answer names its request.</summary>
/// <remarks>
/// A connection breaks when either side closes it, when an answer is late, or when an answer does not belong to a request. All open requests of the
/// connection then end without an answer, and the connection is never used again. See reference/protocol.md. Thread-safe.
/// </remarks>
internal sealed class ReplicaConnection : IThreadPoolWorkItem, IDisposable
{
    /// <summary>The maximum number of open requests on a connection. A replica stops reading from a connection with this number of open requests.</summary>
    public const int InFlightMax = 64;

    private const int JoinedBytesKept = 64 * 1024;

    private readonly Stream _stream;
    private readonly TimeProvider _time;
    private readonly TimeSpan _reconnectAge;
    private readonly long _openedAt;
    private readonly AnswerBuffer _input = new();
    private readonly Watchdog _watchdog;
    private readonly SemaphoreSlim _slots = new(InFlightMax);
    private readonly Lock _gate = new();
    private readonly List<PendingAnswer> _pending = new(InFlightMax);
    private readonly Queue<ReadOnlyMemory<byte>> _unsent = new();
    private readonly Action _onRead;
    private ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter _read;
    private ArrayBufferWriter<byte>? _joined;
    private FollowingAnswers? _following;
    private bool _isWriting;
    private bool _isPaused;
    private bool _hasAnswered;
    private bool _hasWritten;
    private bool _isClosing;
    private volatile bool _isBroken;

    private ReplicaConnection(Stream stream, bool isSecured, bool isWithinMachine, TimeSpan answerLimit, TimeSpan reconnectAge, TimeProvider time)
    {
        _stream = stream;
        (_time, _reconnectAge) = (time, reconnectAge);
        _openedAt = time.GetTimestamp();
        IsPrivate = isSecured || isWithinMachine;
        IsWithinMachine = isWithinMachine;
        _watchdog = new(answerLimit, time, _gate, Break);
        _onRead = () => ContinueReading(hasRead: true);
        ContinueReading(hasRead: false);
    }

    /// <summary>True when nobody on a network can read the traffic, because it uses TLS or stays on this machine.</summary>
    public bool IsPrivate { get; }

    /// <summary>True when the replica runs on this machine.</summary>
    public bool IsWithinMachine { get; }

    /// <summary>True when the replica has accepted a credential on this connection.</summary>
    public bool IsIntroduced { get; private set; }

    public bool IsBroken => _isBroken;

    /// <param name="replica">The replica.</param>
    /// <param name="tls">TLS options; null for plain text.</param>
    /// <param name="answerLimit">The time limit for an answer.</param>
    /// <param name="reconnectAge">The age from which the connection closes after the replica has reported that it cannot serve.</param>
    /// <param name="time">The clock.</param>
    /// <param name="timeout">Cancelled when the time for connecting is over.</param>
    public static async Task<OpenResult> OpenAsync(
        ReplicaEndPoint replica, ClientTls? tls, TimeSpan answerLimit, TimeSpan reconnectAge, TimeProvider time, CancellationToken timeout)
    {
        Socket? socket = null;
        var handshake = tls is null ? null : new TlsHandshake(replica, tls);
        Stream? stream = null;
        ConnectionFailure failure;
        try
        {
            socket = await HostConnector.Shared.ConnectAsync(replica.Host, replica.Port, timeout).ConfigureAwait(false);
            socket.NoDelay = true;
            stream = new NetworkStream(socket, ownsSocket: true);
            if (handshake is not null)
            {
                var secured = new SslStream(stream);
                stream = secured;
                await handshake.RunAsync(secured, timeout).ConfigureAwait(false);
            }

            var isLoopback = socket.RemoteEndPoint is IPEndPoint { Address: var address } && IPAddress.IsLoopback(
                address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
            return new(new(stream, tls is not null, isLoopback, answerLimit, reconnectAge, time), null);
        }
        catch (AuthenticationException e)
        {
            failure = handshake!.FailureOf(e);
        }
        catch (SocketException e)
        {
            failure = ConnectionFailure.Of(replica, e);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            failure = ConnectionFailure.Of(replica, e is IOException ? ConnectionFault.Unreachable : ConnectionFault.Timeout);
        }

        if (stream is not null) await stream.DisposeAsync().ConfigureAwait(false);
        socket?.Dispose();
        return new(null, failure);
    }

    /// <summary>Sends a request and waits for its answer.</summary>
    /// <param name="request">The request.</param>
    /// <param name="deadline">Ends the wait. A request that is partly written is still written completely.</param>
    public Task<Attempt> SendAsync(SealedRequest request, RequestDeadline deadline)
    {
        if (request.Introduction is { } introduce && !IsIntroduced) return IntroduceAsync(introduce(), request, deadline);
        return _slots.Wait(0) ? Send(request, deadline) : SendLaterAsync(request, deadline);
    }

    /// <summary>Closes the connection. Open requests end without an answer.</summary>
    public void Dispose() => Break();

    // Sends a small request first. If the credential is wrong, the answer to the small request reports it, and the large request is not sent.
    private async Task<Attempt> IntroduceAsync(SealedRequest introduction, SealedRequest request, RequestDeadline deadline)
    {
        var introduced = await SendAsync(introduction, deadline).ConfigureAwait(false);
        if (introduced.Answer is not { } answer) return Attempt.NotSent;
        if (answer.IsError) return introduced;
        IsIntroduced = true;
        return await SendAsync(request, deadline).ConfigureAwait(false);
    }

    private async Task<Attempt> SendLaterAsync(SealedRequest request, RequestDeadline deadline)
    {
        try
        {
            await _slots.WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return Attempt.NotSent;
        }

        return await Send(request, deadline).ConfigureAwait(false);
    }

    private Task<Attempt> Send(SealedRequest request, RequestDeadline deadline)
    {
        var pending = new PendingAnswer(request.Command.Name, request.Call) { TransferTime = request.TransferTime, IsStaleRead = request.IsStaleRead };
        var isOneOfSeveral = ArrivedAnswers.IsCompletingSeveral;
        bool isFirst;
        lock (_gate)
        {
            if (_isBroken || _isClosing)
            {
                _slots.Release();
                return Attempt.NotSentTask;
            }

            _pending.Add(pending);
            _hasWritten |= request.Id is not null;
            if (_pending.Count == 1) _watchdog.Start(pending.TransferTime);
            isFirst = !_isWriting;
            if (!isFirst || isOneOfSeveral) _unsent.Enqueue(request.Frame);
            _isWriting = true;
        }

        // This thread completes several requests, and their callers probably send new requests now. A work item of the pool sends the new requests in one
        // write. The work item does not wait for all callers, because a caller can run for a long time.
        if (isFirst && isOneOfSeveral) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        else if (isFirst) _ = WriteAsync(request.Frame);
        deadline.WaitFor(pending);
        request.Slot?.Pass();
        return pending.Task;
    }

    void IThreadPoolWorkItem.Execute()
    {
        if (TryTakeUnsent(out var frames)) _ = WriteAsync(frames);
    }

    // A cancelled caller does not stop this method, because half a frame would make the connection unusable. Usually the socket accepts a frame immediately.
    // Frames that callers add while the socket is busy are sent together afterwards.
    private async Task WriteAsync(ReadOnlyMemory<byte> frames)
    {
        try
        {
            do await _stream.WriteAsync(frames).ConfigureAwait(false);
            while (TryTakeUnsent(out frames));
        }
        catch (Exception e) when (IsConnectionError(e))
        {
            Break();
        }
    }

    // Returns false when there is nothing left to send. The next request then starts a new write.
    private bool TryTakeUnsent(out ReadOnlyMemory<byte> frames)
    {
        lock (_gate)
        {
            _isWriting = _unsent.TryDequeue(out frames);
            if (_unsent.Count == 0) return _isWriting;

            // The previous write has ended, so its memory is free.
            var all = _joined ?? new();
            all.ResetWrittenCount();
            all.Write(frames.Span);
            while (_unsent.TryDequeue(out var frame)) all.Write(frame.Span);
            (frames, _joined) = (all.WrittenMemory, all.Capacity <= JoinedBytesKept ? all : null);
            return true;
        }
    }

    // Callers that wait for an answer continue on the thread that has read it. This method starts the next read before any caller continues. So the other
    // answers of the connection arrive even if a caller blocks.
    private void ContinueReading(bool hasRead)
    {
        var arrived = default(ArrivedAnswers);
        try
        {
            var isOpen = !hasRead || TryTake(_read.GetResult(), ref arrived);
            while (isOpen && !TryPause())
            {
#pragma warning disable CA2012 // The result is read once: here, or after the awaiter has called _onRead.
                var read = _stream.ReadAsync(_input.Free).ConfigureAwait(false).GetAwaiter();
#pragma warning restore CA2012
                if (!read.IsCompleted)
                {
                    _read = read;
                    read.UnsafeOnCompleted(_onRead);
                    break;
                }

                isOpen = TryTake(read.GetResult(), ref arrived);
            }

            if (!isOpen) Break();
        }
        catch (Exception e) when (IsConnectionError(e))
        {
            // The connection was closed by either side.
            Break();
        }

        arrived.Complete();
    }

    // Stops reading while an answer waits in FollowingAnswers. The replica can then send only until the network buffers are full.
    private bool TryPause()
    {
        lock (_gate) return _isPaused = _following is { AreWaiting: true };
    }

    private void Resume()
    {
        lock (_gate)
        {
            if (!_isPaused) return;
            _isPaused = false;
        }

        ContinueReading(hasRead: false);
    }

    // Returns false at the end of the stream, and after an answer that is invalid or closes the connection.
    private bool TryTake(int count, ref ArrivedAnswers arrived)
    {
        _input.Advance(count);
        while (count > 0)
        {
            switch (_input.Take(out var content))
            {
                case FrameStatus.Incomplete:
                    return true;
                case FrameStatus.Complete when Answer.TryParse(content, out var answer) && TryDequeue(answer, ref arrived):
                    break;
                default:
                    return false;
            }
        }

        return false;
    }

    private bool TryDequeue(Answer answer, ref ArrivedAnswers arrived)
    {
        bool closes;
        lock (_gate)
        {
            if (_pending.Count == 0 && _following is { } following)
            {
                following.Add(answer);
                if (!answer.IsFollowed) _following = null;
                return true;
            }

            if (!_hasAnswered && answer is { Code: Code.TlsRequired, Call: null }) return EndWithoutTls(answer, ref arrived);
            _hasAnswered = true;
            var index = IndexOf(answer);
            if (index < 0 || !_pending[index].Accepts(answer)) return false;
            if (answer.IsFollowed) _following = _pending[index].Following = new(Resume, Break);
            arrived.Add(_pending[index], answer);

            // A stale read may be waiting for an earlier write of this connection. On a new one, it would miss that write.
            var mustStay = _hasWritten && _pending[index].IsStaleRead;
            _pending.RemoveAt(index);
            if (_pending.Count == 0) _watchdog.Stop();
            else if (index == 0) _watchdog.Start(_pending[0].TransferTime);
            closes = _isClosing = _pending.Count == 0 && !mustStay && ShouldReconnect(answer);
        }

        _slots.Release();
        return !closes;
    }

    // Behind a TCP load balancer, only a new connection can reach another replica. The replica does not close this one, because the outcomes of the open
    // requests would then be unknown.
    private bool ShouldReconnect(Answer answer) => answer.Code is Code.Unavailable or Code.OutcomeUnknown
        && _time.GetElapsedTime(_openedAt) >= _reconnectAge;

    // A replica that requires TLS sends a single error for all requests in plain text, and then closes the connection. So this error applies to every open
    // request.
    private bool EndWithoutTls(Answer answer, ref ArrivedAnswers arrived)
    {
        foreach (var pending in _pending) arrived.Add(pending, answer);
        if (_pending.Count > 0) _slots.Release(_pending.Count);
        _pending.Clear();
        return false;
    }

    // A replica cannot number its answer to a request that it could not parse. Such an answer belongs to the oldest request.
    private int IndexOf(Answer answer)
    {
        if (answer.Call is not { } call) return _pending.Count > 0 ? 0 : -1;
        for (var i = 0; i < _pending.Count; i++)
        {
            if (_pending[i].Call == call) return i;
        }

        return -1;
    }

    private void Break()
    {
        List<PendingAnswer> lost;
        lock (_gate)
        {
            if (_isBroken) return;
            _isBroken = true;
            lost = [.. _pending];
            _pending.Clear();
            _unsent.Clear();
        }

        _watchdog.Dispose();
        _stream.Dispose();
        _following?.End();
        foreach (var pending in lost) pending.Abandon();
        if (lost.Count > 0) _slots.Release(lost.Count);
    }

    private static bool IsConnectionError(Exception e) =>
        e is IOException or SocketException or ObjectDisposedException or OperationCanceledException or InvalidOperationException;
}
