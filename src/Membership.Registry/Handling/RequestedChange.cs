using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>A request for a mutation, with the values that are the same in all its proposals: its fingerprint and the seed of its join keys.</summary>
internal readonly struct RequestedChange
{
    private readonly ClusterSecret _secret;

    public RequestedChange(Request request, MutationCommand command, Identity identity, Actor actor, MembershipReplica replica, ClusterSecret secret)
    {
        Request = request;
        Command = command;
        Identity = identity;
        Actor = actor;
        _secret = secret;
        if (request.RequestId is { } id && request.Content != RequestContent.OfOneProcess)
        {
            Keyed = KeyedContent.IsKey(id) ? KeyedContent.Of(command, request.Content, secret, replica.ClusterId) : null;
            Fingerprint = Keyed?.Fingerprint ?? secret.FingerprintOf(request.Content);
        }

        JoinKeys = command.CreatesJoinKey ? JoinKeysOf(actor, Fingerprint) : null;
    }

    public Request Request { get; }

    public MutationCommand Command { get; }

    /// <summary>The result of the latest check of the credential.</summary>
    public Identity Identity { get; init; }

    /// <summary>The caller in the latest proposal.</summary>
    public Actor Actor { get; init; }

    /// <summary>The fingerprint; the default value for a request without an id or without content.</summary>
    public Fingerprint Fingerprint { get; }

    /// <summary>The content of a request with an idempotency key; otherwise null.</summary>
    public KeyedContent? Keyed { get; }

    /// <summary>Generates the join keys of the request; null when it creates none.</summary>
    public JoinKeySecrets? JoinKeys { get; }

    /// <summary>Returns true when the request has a legacy signature, which covers neither the request id nor a time.</summary>
    public static bool IsLegacy(Request request, Actor actor) => request is { Claims: null, Caller: null } && actor.Kind is (ActorKind.Node or ActorKind.Key);

    /// <summary>Returns true when the present state has the outcome of the request.</summary>
    public static bool IsDecided(Request request, Actor actor, MembershipReplica replica) =>
        request.RequestId is { } id && replica.Read((actor, id), static (state, of) => new SessionRecords(state).IsDecided(of.actor, of.id));

    /// <summary>Returns the join keys that an earlier attempt has created; null when the caller must not get their texts.</summary>
    /// <param name="present">A state that contains the earlier attempt.</param>
    /// <param name="actor">The caller.</param>
    /// <param name="revision">The revision of the earlier attempt.</param>
    public JoinKeySecrets? FindJoinKeys(MembershipState present, Actor actor, ulong revision)
    {
        if (JoinKeys is null || Request.RequestId is not { } id) return JoinKeys;
        if (actor.IsAdmin && MayComeFromAuditTrail(present, actor, id, revision)) return null;
        if (Keyed?.FindStored(present, actor, id) is not { } stored) return JoinKeys;
        return Keyed.WasProposedDirectly(stored) ? null : JoinKeysOf(actor, stored);
    }

    // All admin tokens share their outcomes. The audit trail shows the client of a session in the records of other requests, and before state version 9 it
    // shows the id of this request. So only the token that has created a join key may use such an id. The application has no token, and in version 0.4.0 it
    // shares its keys with all tokens.
    private static bool MayComeFromAuditTrail(MembershipState present, Actor admin, RequestId id, ulong revision) =>
        new Viewer(present, admin).GetAudit(new() { FromRevision = revision }, limit: 1).Answer is { Records: [var record] }
        && record.Revision == revision
        && record.Actor != admin.ToString()
        && (!KeyedContent.IsKey(id) || (record.RequestId == id && record.Actor != Actor.Admin().ToString()));

    // The seed is the same for all attempts that can receive the same stored outcome.
    private JoinKeySecrets JoinKeysOf(Actor actor, Fingerprint fingerprint)
    {
        var caller = actor.IsAdmin ? Actor.Admin() : actor;
        return new(_secret, Request.RequestId is { } id && !IsLegacy(Request, actor) ? $"{caller} {id} {fingerprint}" : null);
    }
}
