using System.Collections.Concurrent;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Applies the rate limits to a mutation.</summary>
/// <remarks>
/// A request counts towards the limit of its node only when it is certain that the node itself has just sent the request. An attacker can repeat a captured
/// request. A repetition, an expired request and a request with a legacy signature therefore count for the address that they come from. Thread-safe.
/// </remarks>
internal sealed class MutationLimits(MembershipReplica replica, RegistryOptions options, QueryHandler queries, TimeProvider time)
{
    private readonly RegistrationLimit _registrations = new(options.RegistrationsPerMinute, time);
    private readonly ConcurrentDictionary<(NodeId Node, RequestId Id), bool> _running = [];

    /// <summary>Limits the wrong join tokens of each node.</summary>
    public JoinTokenAttempts JoinTokenAttempts { get; } = new(time);

    /// <summary>
    /// Counts a mutation. Returns <see cref="Code.Ok"/> when the mutation can be proposed. Afterwards, always call <see cref="End"/> with the value of
    /// <paramref name="running"/>.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="identity">The authenticated caller.</param>
    /// <param name="source">The origin of the request.</param>
    /// <param name="running">Identifies the request until it is answered, so that copies of it count as repetitions. Null when this is not necessary.</param>
    public Code TryBegin(Request request, Identity identity, RequestSource source, out (NodeId, RequestId)? running)
    {
        running = null;
        var actor = identity.Actor!.Value;
        if (actor.Kind == ActorKind.Key) return request.Command is MutationCommand { Enrols: true } ? TryEnrol(actor.PublicKey, source) : TryRegister(source);
        if (actor.Kind != ActorKind.Node || source.MutationRate is not { } rate) return Code.Ok;
        var count = Math.Max(1, ((MutationCommand)request.Command).Steps.Count);
        if (request.Claims is null || request.RequestId is not { } id) return rate.TryTake(actor.Node, source.Address, count) ? Code.Ok : Code.RateLimited;
        var isFirst = _running.TryAdd((actor.Node, id), true);
        if (isFirst) running = (actor.Node, id);
        var isTaken = isFirst && IsNew(request, identity, id) ? rate.TryTake(actor.Node, count: count) : rate.TryTake(NodeId.Nobody, source.Address, count);
        return isTaken ? Code.Ok : Code.RateLimited;
    }

    /// <summary>Returns the fault of a transaction that has more steps than its node may ever send at once; null for other mutations.</summary>
    public static RequestFault? FindExcess(MutationCommand command, Identity identity, RequestSource source) =>
        identity.Actor is { Kind: ActorKind.Node } && source.MutationRate is { Burst: var burst } && command.Steps.Count > burst
            ? RequestFault.Argument(FieldNames.Steps) with { Problem = $"has more than the {burst} changes that a node may send at once" }
            : null;

    /// <summary>Ends a mutation that was answered or refused.</summary>
    public void End((NodeId, RequestId)? running)
    {
        if (running is { } entry) _running.TryRemove(entry, out _);
    }

    private bool IsNew(Request request, Identity identity, RequestId id) =>
        queries.CheckSignature(request, identity).Code == Code.Ok
        && !replica.Read((Actor: identity.Actor!.Value, id), static (state, of) => new SessionRecords(state).IsDecided(of.Actor, of.id));

    // The join key limits the new nodes. Many machines may share an address, so the limit of registrations would be too low.
    // A registered node counts each attempt, because it would otherwise evade its own limits and fill the sessions that all new machines share.
    private Code TryEnrol(PublicKey key, RequestSource source) =>
        (replica.Credentials.FindNode(key) is { } node && !JoinTokenAttempts.TryTake(node)) || source.MutationRate?.TryTake(NodeId.Nobody, source.Address) is false
            ? Code.RateLimited
            : Code.Ok;

    private Code TryRegister(RequestSource source)
    {
        if (options.Registration != RegistrationMode.Proof) return Code.AdminRequired;
        return _registrations.TryTake(source.Address) ? Code.Ok : Code.RateLimited;
    }
}
