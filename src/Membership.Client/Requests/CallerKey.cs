using System.Security.Cryptography;
using System.Text;

namespace Membership.Client;

/// <summary>Identifies the requests of a client that share a session at the replicas. Requests with different keys never share one.</summary>
/// <param name="Actor">The actor, without the version of its credential; the default value if only the replicas know it.</param>
/// <param name="ClientOffset">Added to the client id. It separates callers that the replicas may take for one actor.</param>
internal readonly record struct CallerKey(Actor Actor, ulong ClientOffset = 0)
{
    // Client ids appear in the audit trail, and must not allow guessing a token offline.
    private static readonly byte[] Salt = RandomNumberGenerator.GetBytes(32);

    /// <summary>The renewals that a host sends for its nodes. The replica proposes them all as one actor.</summary>
    public static CallerKey HostRenewals => new(default, ClientOffset: 1);

    /// <summary>True for requests with an idempotency key. They need no session, and so must not hold up the caller's other requests.</summary>
    public bool IsKeyed { get; init; }

    public static CallerKey Of(Actor actor) => new(actor.Kind switch
    {
        ActorKind.Admin => Actor.Admin(),
        ActorKind.Node => Actor.ForNode(actor.Node),
        ActorKind.NetworkAdmin => Actor.NetworkAdmin(actor.Network, 0, Role.Admin),
        _ => actor,
    });

    public static ulong OffsetOf(string token) => BitConverter.ToUInt64(HMACSHA256.HashData(Salt, Encoding.UTF8.GetBytes(token)));
}
