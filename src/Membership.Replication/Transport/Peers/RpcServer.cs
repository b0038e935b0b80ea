using System.Collections.Concurrent;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>Answers the calls on a connection.</summary>
/// <param name="stream">The connection after its handshake. The caller closes it.</param>
/// <param name="peer">Handles the calls.</param>
/// <param name="callsMax">The maximum number of concurrent calls. Further ones are not read until one completes, so TCP makes the sender wait.</param>
internal sealed class RpcServer(Stream stream, PeerCallHandler peer, int callsMax)
{
    private static readonly PeerValue<long> CancelledId = new PeerRecord<long>(0).With("id", PeerValues.I64, id => id, (_, id) => id).Build();

    private readonly MessageSender _sender = new(stream);
    private readonly ConcurrentDictionary<long, CancellationTokenSource> _cancellable = [];

    /// <summary>Answers calls until the other end closes the connection. Then cancels the remaining calls without waiting for them.</summary>
    /// <exception cref="InvalidDataException">The other end sent an invalid message.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var messages = new MessageReader(stream, peer.OnBytes);
            var room = new SemaphoreSlim(callsMax);
            while (await messages.ReadAsync(end.Token).ConfigureAwait(false) is { } bytes)
            {
                var call = RpcMessage.Read(bytes);
                if (call.Method is null) throw new InvalidDataException("a response without a call");
                if (call.Id is { } id)
                {
                    await room.WaitAsync(end.Token).ConfigureAwait(false);
                    _ = AnswerAsync(id, call, room, end.Token);
                }
                else if (call.Method == RpcMessage.Cancel)
                {
                    Cancel(PeerFormat.Read(call.Content, "cancellation", CancelledId.Read));
                }
                else
                {
                    // A notification has no answer, so its errors are ignored.
                    await ((Task)CallAsync(call, end.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
        }
    }

    // Runs synchronously up to the first wait. So the arguments are read before the buffer is reused, and calls start in the order of their arrival.
    private async Task AnswerAsync(long id, RpcMessage call, SemaphoreSlim room, CancellationToken end)
    {
        var cancel = CancellationTokenSource.CreateLinkedTokenSource(end);
        _cancellable[id] = cancel;
        try
        {
            var result = await CallAsync(call, cancel.Token).ConfigureAwait(false);
            await _sender.SendAsync((ref w) => RpcMessage.WriteResult(ref w, id, result)).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // For an unexpected exception, the peer receives only the name of its type.
            var error = e as RpcException ?? new(e.GetType().Name);
            await _sender.SendAsync((ref w) => RpcMessage.WriteError(ref w, id, error.Code, error.Message)).ConfigureAwait(false);
        }
        finally
        {
            if (_cancellable.TryRemove(id, out _)) cancel.Dispose();
            room.Release();
        }
    }

    private async Task<ValueWriter> CallAsync(RpcMessage call, CancellationToken cancellationToken)
    {
        using var trace = PeerTracing.Begin(call.Trace, call.Method!);
        return await peer.CallAsync(call.Method!, call.Content, cancellationToken).ConfigureAwait(false);
    }

    private void Cancel(long id)
    {
        if (!_cancellable.TryRemove(id, out var cancel)) return;
        cancel.Cancel();
        cancel.Dispose();
    }
}
