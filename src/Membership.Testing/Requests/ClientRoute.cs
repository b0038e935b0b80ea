using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry;
using Membership.Replication;
using Membership.Testing.Replicas;

namespace Membership.Testing.Requests;

/// <summary>Carries the requests of a real client to a replica. A request that cannot succeed ends at once, and not after the client's time limit.</summary>
/// <param name="topology">Says whether the replica reaches a majority.</param>
/// <param name="failures">Says whether the client may try again.</param>
/// <param name="choose">Returns the registry for the next attempt; null when none runs.</param>
internal sealed class ClientRoute(Topology topology, PlannedFailures failures, Func<RegistryHandlers?> choose)
{
    /// <summary>Makes one attempt.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> CallAsync(ReadOnlyMemory<byte> content, Actor? caller, CancellationToken token)
    {
        topology.ThrowIfDisposed();

        // A client whose connections are closed returns the result of its last attempt.
        ObjectDisposedException.ThrowIf(failures.TakeEnded(token), this);

        var changed = topology.Changed;
        if (choose() is not { } handlers) return Refuse(token);
        var read = ReadRequest.Of(content, handlers.Parser.Strict);
        read.Request?.Caller = caller;
        if (topology.HasMajority(handlers.Replica.Status.ReplicaId) || read.Request?.Command is Watch)
        {
            // After a kill or a cut, the client gives this attempt up as it would after its time limit.
            return (await handlers.HandleAsync(read, RequestSource.InProcess, position: null, token).AsTask().MayBeAbandoned().WaitAsync(changed).ConfigureAwait(false)).Content;
        }

        if (read.Request?.Command is MutationCommand) return Refuse(token);
        try
        {
            // A query of the local state does not wait, and so succeeds despite this token.
            return (await handlers.HandleAsync(read, RequestSource.InProcess, position: null, new(canceled: true)).ConfigureAwait(false)).Content;
        }
        catch (OperationCanceledException)
        {
            return Refuse(token);
        }
    }

    private ReadOnlyMemory<byte> Refuse(CancellationToken request)
    {
        failures.End(request);
        using var writer = new AnswerWriter();
        writer.WriteError(new(Code.Unavailable));
        return writer.Take();
    }
}
