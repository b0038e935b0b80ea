using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Membership.Replication.Transport;

/// <summary>The pipes that the Raft package uses on a connection that another replica has opened. Reports each request before the package reads it.</summary>
/// <remarks>The package reads one request at a time and answers it. The first byte of a request is its type.</remarks>
internal sealed class VoterTransport : IDuplexPipe
{
    private readonly Action<bool> _arrived;
    private bool _isWithinRequest;

    private VoterTransport(IDuplexPipe inner, Action<bool> arrived)
    {
        _arrived = arrived;
        Input = new Requests(this, inner.Input);
        Output = new Answers(this, inner.Output);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>
    /// Calls a method for each further request. The argument is true when the request asks for a vote. An exception from the method ends the connection.
    /// </summary>
    public static void Observe(ConnectionContext connection, Action<bool> arrived) => connection.Transport = new VoterTransport(connection.Transport, arrived);

    private void OnRead(in ReadResult arrived)
    {
        if (_isWithinRequest || arrived.Buffer.IsEmpty) return;
        _isWithinRequest = true;
        _arrived(BallotTransport.IsForVote(arrived.Buffer.FirstSpan[0]));
    }

    private sealed class Requests(VoterTransport owner, PipeReader inner) : PipeReader
    {
        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override bool TryRead(out ReadResult result)
        {
            if (!inner.TryRead(out result)) return false;
            owner.OnRead(result);
            return true;
        }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            owner._isWithinRequest ? RequireAsync(inner.ReadAsync(cancellationToken), 1) : ReadRequestAsync(cancellationToken);

        protected override ValueTask<ReadResult> ReadAtLeastAsyncCore(int minimumSize, CancellationToken cancellationToken) =>
            RequireAsync(inner.ReadAtLeastAsync(minimumSize, cancellationToken), minimumSize);

        // The package does not expect the end of the stream within a request. It would read again and again until the request times out.
        private static async ValueTask<ReadResult> RequireAsync(ValueTask<ReadResult> reading, int bytes)
        {
            var result = await reading.ConfigureAwait(false);
            return result.IsCompleted && result.Buffer.Length < bytes ? throw new ConnectionResetException("The connection ended within a request.") : result;
        }

        private async ValueTask<ReadResult> ReadRequestAsync(CancellationToken token)
        {
            var result = await inner.ReadAsync(token).ConfigureAwait(false);
            owner.OnRead(result);
            return result;
        }
    }

    private sealed class Answers(VoterTransport owner, PipeWriter inner) : PipeWriter
    {
        public override void Advance(int bytes) => inner.Advance(bytes);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => inner.FlushAsync(cancellationToken);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
        {
            owner._isWithinRequest = false;
            return inner.WriteAsync(source, cancellationToken);
        }
    }
}
