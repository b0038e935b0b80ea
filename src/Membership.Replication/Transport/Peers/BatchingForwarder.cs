using System.Diagnostics;
using System.Threading.Channels;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Transport;

/// <summary>Sends a batch of proposals. The batch consists of successive groups, and <c>groups</c> contains the number of proposals in each group.</summary>
internal delegate Task<ForwardResult> SendBatch(
    IReadOnlyList<ReadOnlyMemory<byte>> proposals, IReadOnlyList<int> groups, TimeSpan deadline, CancellationToken cancellationToken);

/// <summary>
/// Combines the proposals of many callers into batches for one peer. Each batch contains all proposals that are waiting, up to the maximum size. So batches
/// grow with the load, and a single proposal is sent without delay.
/// </summary>
/// <remarks>
/// Thread-safe. The proposals of one group keep their order. The order of different groups can change. The caller's thread sends a batch if
/// it can, and the caller continues on the thread that reads the answer. So the caller must be quick.
/// </remarks>
internal sealed class BatchingForwarder : IAsyncDisposable
{
    private readonly SendBatch _send;
    private readonly TimeProvider _time;
    private readonly Channel<ForwardedGroup> _waiting;
    private readonly SemaphoreSlim _inFlight;
    private readonly int _inFlightMax;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <summary>Starts forwarding.</summary>
    /// <param name="send">Sends a batch. It must report transport errors by its result and not by an exception.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="time">The clock; the system clock by default.</param>
    public BatchingForwarder(SendBatch send, PeerOptions? options = null, TimeProvider? time = null)
    {
        options ??= new();
        _send = send;
        _time = time ?? TimeProvider.System;
        _waiting = Channel.CreateBounded<ForwardedGroup>(
            new BoundedChannelOptions(options.ForwardsWaitingMax) { SingleReader = true, AllowSynchronousContinuations = true });
        _inFlightMax = options.ForwardBatchesInFlightMax;
        _inFlight = new(_inFlightMax);
        _running = Task.Run(RunAsync);
    }

    /// <summary>Forwards proposals together in one batch. The leader proposes them in the given order.</summary>
    /// <param name="proposals">The proposals, each encoded by <see cref="Proposal.Encode"/>. They must satisfy <see cref="ProposalBatch.Fits"/>.</param>
    /// <param name="deadline">The time to wait for the answer, up to one minute.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The result. It also reports transport errors and the end of the wait, so there is no exception for them.</returns>
    /// <exception cref="ArgumentException">The proposals or the deadline are out of range.</exception>
    public async Task<ForwardResult> ForwardAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> proposals, TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(deadline, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(deadline.TotalMilliseconds, PeerCallHandler.DeadlineMsMax);
        var group = new ForwardedGroup(proposals, deadline, _time);
        if (!ProposalBatch.Fits(proposals.Count, group.Bytes)) throw new ArgumentException("The proposals do not fit into a batch.", nameof(proposals));
        if (!_waiting.Writer.TryWrite(group)) return ForwardResult.Refused("not sent: too many proposals wait, or the replica is stopping");
        try
        {
            return await group.Result.WaitAsync(deadline, _time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return group.TryAbandon() ? ForwardResult.Refused("not sent in time") : ForwardResult.Unknown("no response in time");
        }
    }

    /// <summary>Refuses all waiting proposals. The result of proposals that were sent is unknown, unless their answer has arrived.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_waiting.Writer.TryComplete()) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        while (_waiting.Reader.TryRead(out var left)) left.Complete(ForwardResult.Refused("not sent: stopping"));
        for (var i = 0; i < _inFlightMax; i++) await _inFlight.WaitAsync().ConfigureAwait(false);
        _inFlight.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (await _waiting.Reader.WaitToReadAsync().ConfigureAwait(false))
            {
                // The loop may be on a caller's thread now. It serves all callers, so it must not stay in the context or the scheduler of one.
                if (SynchronizationContext.Current is not null || TaskScheduler.Current != TaskScheduler.Default)
                    await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                await _inFlight.WaitAsync(_stop.Token).ConfigureAwait(false);

                // Check again: the wait may have ended because the stop cancelled a batch.
                if (_stop.IsCancellationRequested)
                {
                    _inFlight.Release();
                    return;
                }

                _ = SendAsync(TakeBatch());
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    private List<ForwardedGroup> TakeBatch()
    {
        var batch = new List<ForwardedGroup>();
        var count = 0;
        var bytes = 0L;
        while (_waiting.Reader.TryPeek(out var next) && ProposalBatch.Fits(count + next.Proposals.Count, bytes + next.Bytes))
        {
            _waiting.Reader.TryRead(out _);
            if (!next.TrySend()) continue;
            batch.Add(next);
            count += next.Proposals.Count;
            bytes += next.Bytes;
        }

        return batch;
    }

    private async Task SendAsync(List<ForwardedGroup> batch)
    {
        try
        {
            // A call can carry only one trace, so use the trace of the first group that has one.
            if (batch.Find(static group => group.Origin is not null) is { } traced) Activity.Current = traced.Origin;
            if (batch.Count > 0) Complete(batch, await _send(ProposalsOf(batch), GroupsOf(batch), LongestWait(batch), _stop.Token).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            Complete(batch, ForwardResult.Unknown(e.Message));
        }
        finally
        {
            _inFlight.Release();
        }
    }

    private static ReadOnlyMemory<byte>[] ProposalsOf(List<ForwardedGroup> batch) => [.. batch.SelectMany(static group => group.Proposals)];

    private static int[] GroupsOf(List<ForwardedGroup> batch) => [.. batch.Select(static group => group.Proposals.Count)];

    // Wait as long as the caller with the longest deadline. Callers with shorter deadlines stop waiting on their own.
    private static TimeSpan LongestWait(List<ForwardedGroup> batch)
    {
        var longest = TimeSpan.FromMilliseconds(1);
        foreach (var group in batch)
        {
            if (group.Remaining > longest) longest = group.Remaining;
        }

        return longest;
    }

    private static void Complete(List<ForwardedGroup> batch, ForwardResult result)
    {
        var from = 0;
        foreach (var group in batch)
        {
            var isDecided = result.Verdict == ForwardVerdict.Decided;
            group.Complete(isDecided ? ForwardResult.Decided(result.Outcomes.Slice(from, group.Proposals.Count), result.Committed) : result);
            from += group.Proposals.Count;
        }
    }
}

/// <summary>Proposals that are forwarded together and keep their order. A group first waits. Then it is either sent or abandoned, but never both.</summary>
internal sealed class ForwardedGroup(IReadOnlyList<ReadOnlyMemory<byte>> proposals, TimeSpan deadline, TimeProvider time)
{
    private const int Waiting = 0;
    private const int Sent = 1;
    private const int Abandoned = 2;

    private readonly TaskCompletionSource<ForwardResult> _result = new();
    private readonly long _since = time.GetTimestamp();
    private int _stage = Waiting;

    public IReadOnlyList<ReadOnlyMemory<byte>> Proposals => proposals;

    /// <summary>The caller's activity for tracing; null when tracing is off.</summary>
    public Activity? Origin { get; } = MembershipTelemetry.CurrentActivity;

    public long Bytes { get; } = proposals.Sum(static proposal => (long)proposal.Length);

    /// <summary>The result of the batch, with only the outcomes of this group.</summary>
    public Task<ForwardResult> Result => _result.Task;

    /// <summary>The time until the deadline.</summary>
    public TimeSpan Remaining => deadline - time.GetElapsedTime(_since);

    /// <summary>Marks the group as sent. Returns false when the caller has abandoned it.</summary>
    public bool TrySend() => Interlocked.CompareExchange(ref _stage, Sent, Waiting) == Waiting;

    /// <summary>Marks the group as abandoned. Returns false when it was already sent.</summary>
    public bool TryAbandon() => Interlocked.CompareExchange(ref _stage, Abandoned, Waiting) == Waiting;

    public void Complete(ForwardResult result) => _result.TrySetResult(result);
}
