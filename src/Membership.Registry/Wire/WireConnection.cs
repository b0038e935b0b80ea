using System.Threading.Channels;
using Membership.Protocol.Requests;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Membership.Registry.Wire;

/// <summary>One connection of a client.</summary>
/// <remarks>
/// One loop reads frames and starts their requests, when <see cref="ConnectionOrder"/> allows it. Up to three other loops send answers: one in the
/// order of the requests, one for queries with a call number, and one for mutations in any order. So a slow mutation does not delay the answer to a query.
/// </remarks>
internal sealed class WireConnection : IDisposable
{
    // Before it closes the socket, the endpoint discards received bytes until the client pauses for this time. Closing a socket with unread bytes would reset
    // the connection, and the client might lose the last answer.
    internal static readonly TimeSpan DiscardQuiet = TimeSpan.FromMilliseconds(200);
    internal static readonly TimeSpan DiscardLimit = TimeSpan.FromSeconds(2);

    private const int AnswersInARow = 64;
    private const int HealthCheckBytesMax = 4096;

    private readonly ConnectionContext _context;
    private readonly RequestSource _source;
    private readonly SourceLease? _lease;
    private readonly WireServices _services;
    private readonly ConnectionHistory _history;
    private readonly BufferedBytes.Account _buffers;
    private readonly FrameReader _frames;
    private readonly AnswerSender _sender;
    private readonly SemaphoreSlim _slots;
    private readonly SemaphoreSlim _writeLock = new(1, 1);
    private readonly Channel<PendingAnswer>?[] _queues = new Channel<PendingAnswer>?[3];
    private readonly List<Task> _sendLoops = [];
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenSource _broken = new();
    private readonly Lock _sync = new();
    private readonly ConnectionOrder _order;
    private CancellationTokenSource? _waitEnd;
    private bool _isDisposed;
    private bool _closesAfterAnswer;
    private long _lastActive;

    public WireConnection(ConnectionContext context, RequestSource source, SourceLease? lease, WireServices services)
    {
        _context = context;
        _order = new(services.Options.InFlightMax);
        _source = source with { SendPage = SendPageAsync, Order = _order, Lease = lease, Closed = context.ConnectionClosed };
        _lease = lease;
        _services = services;
        _history = source.History ?? new();
        _buffers = new(services.Buffers, source.Address);
        _frames = new(context.Transport.Input, services.Limits, _buffers, _history, _order, context.Features.Get<IConnectionSocketFeature>()?.Socket);
        _sender = new(context.Transport.Output, services.Limits, () => Abort(AnswerSender.Stalled));
        _slots = new(services.Options.InFlightMax);
        _lastActive = services.Time.GetTimestamp();
    }

    /// <inheritdoc cref="FrameReader.ReceivedTls"/>
    public bool ReceivedTls => _frames.ReceivedTls;

    /// <summary>Serves the client until either side ends the connection.</summary>
    public async Task RunAsync()
    {
        try
        {
            await ReceiveAllAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (IsBreak(e))
        {
            // The client has disconnected, or the connection was aborted.
            Break();
        }
        finally
        {
            foreach (var queue in _queues) queue?.Writer.Complete();
            await Task.WhenAll(_sendLoops).ConfigureAwait(false);
        }

        if (_closesAfterAnswer && !_broken.IsCancellationRequested) await _frames.DiscardAsync(DiscardQuiet, DiscardLimit, _services.Time).ConfigureAwait(false);
    }

    /// <summary>Stops reading requests, and answers those that have started. A request that waits for events is cancelled.</summary>
    public void End()
    {
        lock (_sync)
        {
            if (_isDisposed) return;
            _ = _ending.CancelAsync();
            _frames.Cancel();
        }
    }

    /// <summary>Aborts the connection and its requests.</summary>
    public void Abort(string reason)
    {
        lock (_sync)
        {
            if (_isDisposed) return;
            _ = _broken.CancelAsync();
            _context.Abort(new ConnectionAbortedException(reason));
        }
    }

    /// <summary>Ends the connection when it was idle for too long.</summary>
    public void EndIfIdle()
    {
        if (_order.AreAllSent && _services.Time.GetElapsedTime(Interlocked.Read(ref _lastActive)) > _services.Options.IdleTimeout) End();
    }

    public void Dispose()
    {
        lock (_sync) _isDisposed = true;
        _frames.Dispose();
        _buffers.Dispose();
        _slots.Dispose();
        _writeLock.Dispose();
        _waitEnd?.Dispose();
        _ending.Dispose();
        _broken.Dispose();
    }

    private static bool IsBreak(Exception e) => e is OperationCanceledException or IOException;

    // Stops waiting for outcomes. Mutations that were proposed may still be applied.
    private void Break()
    {
        _broken.Cancel();
        _frames.Cancel();
    }

    private async Task ReceiveAllAsync()
    {
        var waitForAll = () => _order.WaitForAllAsync(_broken.Token);
        var goesOn = true;
        while (goesOn)
        {
            await _slots.WaitAsync(_broken.Token).ConfigureAwait(false);
            if (_ending.IsCancellationRequested) return;
            var frame = await _frames.ReadAsync(waitForAll).ConfigureAwait(false);
            if (_frames.WasQuiet) _order.NotePause();
            if (frame.Refusal is { } refusal) goesOn = await RefuseAsync(refusal, frame.DiscardedBytes).ConfigureAwait(false);
            else if (frame.Content is { } content) goesOn = await StartAsync(content).ConfigureAwait(false);
            else goesOn = false;
        }
    }

    // Returns false when the connection ends with this refusal.
    private async Task<bool> RefuseAsync(RegistryAnswer refusal, int discardedBytes = 0)
    {
        _order.StartRejecting();
        if (discardedBytes > 0) await DelayDiscardAsync(discardedBytes).ConfigureAwait(false);
        _buffers.Add(refusal.Content.Length);
        var ticket = await _order.AddRefusalAsync().ConfigureAwait(false);
        Enqueue(AnswerQueue.Ordered, new(Task.FromResult(refusal), _frames.TakeHeldBytes(), Lease: null, ticket));
        return !refusal.CloseAfter;
    }

    // The rest of a refused frame must still be received. A sender that repeats the frame on new connections would otherwise keep a core busy. HTTP has no
    // such delay, because an unread body would block the other requests of an HTTP/2 connection.
    private Task DelayDiscardAsync(int bytes) =>
        Gate.DelayAsync(_history.Caller ?? Payer.Of(_source.Address), _services.Limits.Budgets, Cost.OfDiscarded(bytes), _services.Time, _broken.Token);

    // Returns false when the connection ends with this request.
    private async ValueTask<bool> StartAsync(byte[] content)
    {
        if (FindOverload(content) is { } refusal) return await RefuseAsync(refusal).ConfigureAwait(false);
        var request = await _services.Limits.Large.ParseAsync(content.Length, (content, _services.Parser), static of => ReadRequest.Of(of.content, of.Parser))
            .ConfigureAwait(false);
        var rule = StartRules.Of(request);
        try
        {
            await _order.WaitToStartAsync(rule, _broken.Token).ConfigureAwait(false);
        }
        catch
        {
            // The send loop ends a request in the lease, but only if the request has a pending answer. This request has none.
            _lease?.EndRequest();
            throw;
        }

        if (rule == StartRule.Waiting) return await RunWaitingAsync(request).ConfigureAwait(false);
        var answering = Start(request, rule, _broken.Token);
        if (rule is not (StartRule.Exclusive or StartRule.AloneAmongMutations)) return true;
        var answer = await answering.ConfigureAwait(false);
        return !answer.CloseAfter;
    }

    // Counts the request for its source. Returns the refusal if there is no room.
    private RegistryAnswer? FindOverload(byte[] content)
    {
        if (_lease is null || _lease.TryBeginRequest()) return null;
        if (IsHealthCheck(content) && _lease.TryBeginHealthCheck()) return null;
        if (!_lease.IsInReserve) return ErrorContent.Overloaded;
        _lease.WasRefused = true;
        return ErrorContent.OverloadedClosing;
    }

    private bool IsHealthCheck(byte[] content) =>
        content.Length <= HealthCheckBytesMax && HealthReserve.Serves(ReadRequest.Of(content, _services.Parser).Request?.Type);

    private async ValueTask<bool> RunWaitingAsync(ReadRequest request)
    {
        // No frame is read during the wait, so only the transport reports that the client has disconnected.
        _waitEnd ??= CancellationTokenSource.CreateLinkedTokenSource(_broken.Token, _ending.Token, _context.ConnectionClosed);

        // Continue on another thread. The thread that completed the answer may have to notify other watchers.
        var answer = await Start(request, StartRule.Waiting, _waitEnd.Token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return !answer.CloseAfter;
    }

    private Task<RegistryAnswer> Start(ReadRequest request, StartRule rule, CancellationToken token)
    {
        var ticket = _order.Start(rule);
        var answer = HandleAsync(request, ticket, token);
        Enqueue(QueueOf(request, rule), new(answer, _frames.TakeHeldBytes(), _lease, ticket));
        return answer;
    }

    private static AnswerQueue QueueOf(in ReadRequest request, StartRule rule)
    {
        if (rule != StartRule.Unordered) return AnswerQueue.Ordered;
        return request.Request?.Command is MutationCommand ? AnswerQueue.UnorderedMutations : AnswerQueue.UnorderedQueries;
    }

    // Each queue has its own loop, which starts with the first answer.
    private void Enqueue(AnswerQueue kind, in PendingAnswer answer)
    {
        if (_queues[(int)kind] is not { } queue)
        {
            queue = Channel.CreateUnbounded<PendingAnswer>(new() { SingleReader = true, SingleWriter = true, AllowSynchronousContinuations = true });
            _queues[(int)kind] = queue;
            _sendLoops.Add(SendAllAsync(queue.Reader));
        }

        queue.Writer.TryWrite(answer);
    }

    private async Task<RegistryAnswer> HandleAsync(ReadRequest request, Ticket ticket, CancellationToken token)
    {
        try
        {
            var answer = await _services.Handle(request, _source, ticket.Slot, token).ConfigureAwait(false);
            if (answer.HasShownCredential) _history.SetAuthenticated(answer.Caller);
            _lease?.SetAuthenticated(_history.Caller);
            return _buffers.HoldAnswer(request, answer, _history.Caller);
        }
        catch (Exception e)
        {
            // Break the connection before the answer counts as complete. Otherwise later requests could start.
            Break();
            if (e is OperationCanceledException) throw;
            _services.Logger.RequestUnanswered(e);
            throw new ConnectionAbortedException("A request failed without a response.", e);
        }
        finally
        {
            _order.Complete(ticket);
        }
    }

    // Each queue of answers has such a loop, and all these loops share one output. The loop with the write lock writes all answers that are ready, and
    // flushes them together. After 64 answers it lets the other loops write, because new answers may become ready all the time.
    private async Task SendAllAsync(ChannelReader<PendingAnswer> queue)
    {
        var hasLock = false;
        var inARow = 0;
        while (queue.TryRead(out var pending) || (await queue.WaitToReadAsync().ConfigureAwait(false) && queue.TryRead(out pending)))
        {
            var heldBytes = pending.FrameBytes;
            var isReleased = false;
            var isMoreReady = false;
            try
            {
                var answer = await pending.Answer.ConfigureAwait(false);
                heldBytes += answer.Content.Length;

                // Requests of one entry or one confirmation continue in the thread pool. Let them finish, so that their answers share a write.
                if (!hasLock && queue.TryPeek(out _)) await Task.Yield();
                if (!hasLock) await _writeLock.WaitAsync().ConfigureAwait(false);
                hasLock = true;
                var isWritten = !_closesAfterAnswer && !_broken.IsCancellationRequested && await WriteAsync(answer).ConfigureAwait(false);

                // Release this request before the flush, so that its place is free when the client's next request arrives.
                Release(pending, heldBytes, ref isReleased);
                isMoreReady = ++inARow < AnswersInARow && queue.TryPeek(out var next) && next.Answer.IsCompleted;
                if (isWritten && _order.IsRejecting && !_closesAfterAnswer) await _frames.WaitUntilReadingAsync().ConfigureAwait(false);
                if (isWritten) await FlushAsync(isMoreReady).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // The loop must continue after any exception, because it releases the leases and bytes of all pending answers.
                if (!IsBreak(e)) _services.Logger.AnswerUnsent(e);
                Break();
            }
            finally
            {
                Release(pending, heldBytes, ref isReleased);
                _slots.Release();
                if (!isMoreReady)
                {
                    if (hasLock) _writeLock.Release();
                    hasLock = false;
                    inARow = 0;
                }
            }
        }
    }

    // Sends a page that is not the last answer to its request. No other request of the connection runs at the same time, so no other answer comes between the
    // pages.
    private async ValueTask SendPageAsync(ReadOnlyMemory<byte> page)
    {
        _lease?.SetAuthenticated(_history.Caller);
        await _writeLock.WaitAsync(_broken.Token).ConfigureAwait(false);
        try
        {
            using var held = _buffers.HoldPage(page, _history.Caller);
            if (!await _sender.WriteAsync(page).ConfigureAwait(false) || !await _sender.FlushAsync().ConfigureAwait(false)) Break();
            _broken.Token.ThrowIfCancellationRequested();
        }
        finally
        {
            _writeLock.Release();
        }
    }

    private void Release(in PendingAnswer answer, long heldBytes, ref bool isReleased)
    {
        if (isReleased) return;
        isReleased = true;
        Interlocked.Exchange(ref _lastActive, _services.Time.GetTimestamp());
        answer.Lease?.EndRequest();
        _buffers.Release(heldBytes);
        _order.MarkSent(answer.Ticket);
    }

    private async ValueTask<bool> WriteAsync(RegistryAnswer answer)
    {
        _closesAfterAnswer = answer.CloseAfter;
        if (await _sender.WriteAsync(answer.Content).ConfigureAwait(false)) return true;
        Break();
        return false;
    }

    private async ValueTask FlushAsync(bool isMoreReady)
    {
        if ((_closesAfterAnswer || !isMoreReady) && !await _sender.FlushAsync().ConfigureAwait(false)) Break();
        else if (_closesAfterAnswer) End();
    }
}
