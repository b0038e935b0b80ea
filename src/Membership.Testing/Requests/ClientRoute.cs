using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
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
    public async ValueTask CallAsync(LocalRequest request, AnswerWriter answer, CancellationToken token)
    {
        topology.ThrowIfDisposed();
        var changed = topology.Changed;
        if (choose() is not { } handlers)
        {
            Refuse(answer);
        }
        else if (topology.HasMajority(handlers.Replica.Status.ReplicaId) || request.Valid?.Command is Watch or WatchPeers)
        {
            // After a kill or a cut, the client gives this attempt up as it would after its time limit.
            await handlers.HandleAsync(request, answer, token).AsTask().MayBeAbandoned().WaitAsync(changed).ConfigureAwait(false);
            answer.IsLast = failures.TakeEnded(token);
        }
        else if (request.Valid?.Command is MutationCommand || !await TryReadAsync(handlers, request, answer).ConfigureAwait(false))
        {
            Refuse(answer);
        }
    }

    private static async ValueTask<bool> TryReadAsync(RegistryHandlers handlers, LocalRequest request, AnswerWriter answer)
    {
        try
        {
            // A query of the local state does not wait, and so succeeds despite this token.
            await handlers.HandleAsync(request, answer, new(canceled: true)).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private static void Refuse(AnswerWriter answer)
    {
        answer.IsLast = true;
        answer.WriteError(new(Code.Unavailable));
    }
}
