using System.Collections.Concurrent;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Transport;

/// <summary>Makes calls on a connection. Calls run concurrently, and their answers arrive in any order. Thread-safe.</summary>
internal sealed class RpcClient : IDisposable
{
    private readonly Stream _stream;
    private readonly MessageSender _sender;
    private readonly MessageReader _messages;
    private readonly ConcurrentDictionary<long, IPendingCall> _calls = [];
    private long _lastId;
    private volatile bool _isOver;

    /// <param name="stream">The connection after its handshake. It is closed with this object.</param>
    public RpcClient(Stream stream)
    {
        _stream = stream;
        _sender = new(stream);
        _messages = new(stream);
        _ = Task.Run(ReadAllAsync);
    }

    /// <summary>True until the connection is found to be closed or broken.</summary>
    public bool IsOpen => !_isOver;

    /// <inheritdoc cref="MessageReader.Received"/>
    public long Received => _messages.Received;

    /// <summary>The number of calls so far.</summary>
    public long Made => Interlocked.Read(ref _lastId);

    /// <summary>The number of the newest call that was answered. All earlier calls have arrived at the other end.</summary>
    public long Arrived { get; private set; }

    /// <summary>Makes a call.</summary>
    /// <param name="declared">The declaration of the call.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="cancellationToken">Cancels the wait and the call at the other end.</param>
    /// <exception cref="RpcException">The other end answered with an error.</exception>
    /// <exception cref="IOException">The connection is closed, or the answer cannot be read.</exception>
    public async Task<TResult> CallAsync<TArguments, TResult>(PeerCall<TArguments, TResult> declared, TArguments arguments, CancellationToken cancellationToken)
    {
        var call = new PendingCall<TResult>(declared.Result.Read, declared.ContinuesInline);
        var id = Interlocked.Increment(ref _lastId);
        _calls[id] = call;
        if (_isOver) EndCalls(null);
        var origin = MembershipTelemetry.CurrentActivity;
        _ = _sender.SendAsync((ref w) => RpcMessage.WriteCall(ref w, id, declared, arguments, origin));
        if (!cancellationToken.CanBeCanceled) return await call.Task.ConfigureAwait(false);
        using (cancellationToken.UnsafeRegister(_ => GiveUp(id, cancellationToken), null)) return await call.Task.ConfigureAwait(false);
    }

    /// <summary>Sends a call that the other end does not answer.</summary>
    public void Notify<TArguments>(PeerCall<TArguments, ValueTuple> declared, TArguments arguments) =>
        _ = _sender.SendAsync((ref w) => RpcMessage.WriteCall(ref w, id: null, declared, arguments, origin: null));

    /// <summary>Closes the connection. The calls in progress fail.</summary>
    public void Dispose() => _stream.Dispose();

    private async Task ReadAllAsync()
    {
        Exception? problem = null;
        try
        {
            while (await _messages.ReadAsync().ConfigureAwait(false) is { } bytes)
            {
                var answer = RpcMessage.Read(bytes);
                Arrived = long.Max(Arrived, answer.Id ?? 0);
                if (answer.Id is { } id && _calls.TryRemove(id, out var call)) call.End(answer);
            }
        }
        catch (Exception e)
        {
            problem = e;
        }

        _isOver = true;
        EndCalls(problem);
        await _stream.DisposeAsync().ConfigureAwait(false);
    }

    private void EndCalls(Exception? problem)
    {
        var message = problem is null ? "the connection is closed" : $"the connection broke: {problem.Message}";
        foreach (var (id, _) in _calls)
        {
            if (_calls.TryRemove(id, out var call)) call.Fail(new IOException(message, problem));
        }
    }

    private void GiveUp(long id, CancellationToken cancellationToken)
    {
        if (!_calls.TryRemove(id, out var call)) return;
        call.Fail(new OperationCanceledException(cancellationToken));
        _ = _sender.SendAsync((ref w) => RpcMessage.WriteCancel(ref w, id));
    }

    private interface IPendingCall
    {
        void End(in RpcMessage answer);

        void Fail(Exception problem);
    }

    private sealed class PendingCall<T>(PeerFormat.ValueReader<T> read, bool continuesInline)
        : TaskCompletionSource<T>(continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously), IPendingCall
    {
        public void End(in RpcMessage answer)
        {
            try
            {
                if (answer.Error is { } error) SetException(error);
                else SetResult(PeerFormat.Read(answer.Content, "answer", read));
            }
            catch (InvalidDataException e)
            {
                SetException(new IOException(e.Message, e));
            }
        }

        public void Fail(Exception problem) => SetException(problem);
    }
}
