using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Membership.Registry.Admission;

/// <summary>The transport of a new connection. Each step of its handshake and first request waits in the handshake queue, ahead of newer connections.</summary>
/// <remarks>Pacing only the first step is not enough. The later ones cost most, and thousands of them would enter the thread pool together.</remarks>
internal sealed class HandshakePipe(IDuplexPipe transport, HandshakeQueue handshakes) : PipeReader, IDuplexPipe
{
    // Two steps of a TLS handshake, the settings of HTTP/2 and their acknowledgement, and the request.
    private const int StepsMax = 5;
    private const byte TlsHandshake = 22;

    // The limit for a second wait in the queue. It is short, because Kestrel's 10 s handshake timeout is already running.
    private static readonly TimeSpan SecondWaitMax = TimeSpan.FromSeconds(4);

    private readonly PipeReader _input = transport.Input;
    private int _steps;
    private bool _hasBegun;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var reading = _input.ReadAsync(cancellationToken);
        if (!_hasBegun) return BeginAsync(reading);
        return reading.IsCompleted || _steps == StepsMax ? reading : QueueStepAsync(reading);
    }

    public override bool TryRead(out ReadResult result) => _input.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => _input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => _input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => _input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => _input.Complete(exception);

    private async ValueTask<ReadResult> BeginAsync(ValueTask<ReadResult> reading)
    {
        _hasBegun = true;
        var isLate = !reading.IsCompleted;
        var read = await reading.ConfigureAwait(false);
        if (read.Buffer.IsEmpty) return read;
        if (isLate) await QueueAgainAsync().ConfigureAwait(false);

        // Without TLS, the host's code runs next and may block. So continue through Ahead, which does not count towards RunningMax.
        if (read.Buffer.FirstSpan is not [TlsHandshake, ..]) await handshakes.Ahead;
        return read;
    }

    private async ValueTask<ReadResult> QueueStepAsync(ValueTask<ReadResult> reading)
    {
        _steps++;
        var read = await reading.ConfigureAwait(false);
        if (!read.Buffer.IsEmpty) await handshakes.Ahead;
        return read;
    }

    // The client had sent nothing when it first left the queue. Its handshake begins only now, so it must be paced again.
    private async ValueTask QueueAgainAsync()
    {
        var queuedAt = handshakes.Time.GetTimestamp();
        await handshakes;
        if (handshakes.Time.GetElapsedTime(queuedAt) >= SecondWaitMax) throw new ConnectionAbortedException(ConnectionAdmission.WaitedTooLong);
    }
}
