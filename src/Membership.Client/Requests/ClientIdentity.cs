using System.Buffers;
using Membership.Protocol.Commands;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The credential with which a client sends requests. <see cref="object.ToString"/> never shows its secret.</summary>
/// <remarks>Immutable and thread-safe. The caller owns the keys, and must dispose them when no client uses them any more.</remarks>
public abstract class ClientIdentity
{
    private protected ClientIdentity()
    {
    }

    /// <summary>No credential, for queries that are open to everyone. Mutations are rejected with <c>signature_required</c>.</summary>
    public static ClientIdentity Anonymous { get; } = new TokenIdentity(null, "anonymous");

    /// <summary>A registered node. It signs mutations and queries. Over TLS, it signs queries only until the connection remembers it.</summary>
    /// <param name="node">The node, not 0.</param>
    /// <param name="key">The node's current key.</param>
    /// <exception cref="ArgumentException">The node is 0.</exception>
    public static ClientIdentity Node(NodeId node, NodeKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (node.IsNobody) throw new ArgumentException("Node 0 does not exist.", nameof(node));
        return new KeyIdentity(node, key) { Signer = node };
    }

    /// <summary>
    /// A new key that is not registered yet. If the replicas permit it, a client with this identity can register the key by
    /// <see cref="MembershipClient.RegisterNodeAsync"/>. The client sends queries without a credential.
    /// </summary>
    public static ClientIdentity NewKey(NodeKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new KeyIdentity(NodeId.Nobody, key);
    }

    /// <summary>The token of an admin of the whole registry.</summary>
    /// <param name="token">1 to 256 UTF-8 bytes.</param>
    /// <exception cref="ArgumentException">The token is empty.</exception>
    public static ClientIdentity AdminToken(string token)
    {
        ArgumentException.ThrowIfNullOrEmpty(token);
        return new TokenIdentity(token, "admin token");
    }

    /// <summary>The token of an admin of one network. It is valid only for requests about this network.</summary>
    /// <param name="token">1 to 256 UTF-8 bytes.</param>
    /// <exception cref="ArgumentException">The token is empty.</exception>
    public static ClientIdentity NetworkAdminToken(string token)
    {
        ArgumentException.ThrowIfNullOrEmpty(token);
        return new TokenIdentity(token, "network admin token");
    }

    /// <summary>A caller that the application has authenticated. Only a client within the process of a replica accepts this identity.</summary>
    /// <exception cref="ArgumentException">The actor is the default value.</exception>
    public static ClientIdentity FromActor(Actor actor) => actor == default
        ? throw new ArgumentException("The default value is no caller.", nameof(actor))
        : new TokenIdentity(null, name: null) { Caller = actor };

    /// <inheritdoc cref="FromActor"/>
    public static implicit operator ClientIdentity(Actor actor) => FromActor(actor);

    /// <summary>The caller of <see cref="FromActor"/>; null for other identities.</summary>
    internal Actor? Caller { get; private init; }

    /// <summary>The registered node that signs; null for other identities.</summary>
    internal NodeId? Signer { get; private init; }

    /// <summary>The admin token of the registry or of a network; null for other identities.</summary>
    internal virtual string? Token => null;

    /// <summary>The key under which a client tracks the open requests of this identity.</summary>
    internal abstract CallerKey CallerKey { get; }

    /// <summary>Returns true when <see cref="Seal"/> signs a request with this stamp.</summary>
    internal virtual bool Signs(RequestStamp? stamp) => false;

    /// <summary>Creates the final bytes of a request, including the credential.</summary>
    /// <param name="request">The request.</param>
    /// <param name="stamp">The request id, and the number of the last settled request (see <see cref="ClientSession"/>); null for a query.</param>
    /// <param name="cluster">The cluster's id.</param>
    /// <param name="time">The clock for the time of issue.</param>
    internal abstract SealedRequest Seal(Outgoing request, RequestStamp? stamp, string cluster, TimeProvider time);

    private sealed class KeyIdentity(NodeId node, NodeKey key) : ClientIdentity
    {
        internal override CallerKey CallerKey => new(node.IsNobody ? Actor.ForKey(key.PublicKey) : Actor.ForNode(node));

        public override string ToString() => node.IsNobody ? "new key" : $"node {node}";

        // A key that is not registered can sign only its own registration.
        internal override bool Signs(RequestStamp? stamp) => !node.IsNobody || stamp is not null;

        // The page reference/credentials.md describes a signed request.
        internal override SealedRequest Seal(Outgoing request, RequestStamp? stamp, string cluster, TimeProvider time)
        {
            if (!Signs(stamp)) return Anonymous.Seal(request, stamp, cluster, time);
            using var writer = RequestWriter.Begin(request);
            var payload = writer
                .Write(Field.Signer, node.Value)
                .Write(Field.Cluster, cluster)
                .WriteId(stamp?.Id)
                .Write(Field.IssuedAt, (ulong)time.GetUtcNow().ToUnixTimeSeconds())
                .WriteSettled(stamp?.Settled)
                .End().ToArray();
            var content = new ArrayBufferWriter<byte>();
            SignedEnvelope.Sign(payload, node, key).WriteTo(content);
            return new(request.Call.Definition, stamp, content.WrittenSpan)
            {
                IsSigned = true, ShowsToken = writer.ShowsToken, SealedAt = time.GetTimestamp(),
            };
        }
    }

    private sealed class TokenIdentity(string? token, string? name) : ClientIdentity
    {
        private readonly ulong _clientOffset = token is null ? 0 : CallerKey.OffsetOf(token);

        internal override string? Token => token;

        internal override CallerKey CallerKey => Caller is { } actor ? CallerKey.Of(actor) : new(default, _clientOffset);

        public override string ToString() => name ?? $"{Caller}";

        internal override SealedRequest Seal(Outgoing request, RequestStamp? stamp, string cluster, TimeProvider time)
        {
            using var writer = RequestWriter.Begin(request);
            var json = writer
                .WriteId(stamp?.Id)
                .WriteSettled(stamp?.Settled)
                .Write(Field.IssuedAt, stamp is { OmitsTime: false } ? (ulong)time.GetUtcNow().ToUnixTimeSeconds() : null)
                .Write(Field.AdminToken, token)
                .End();
            return new(request.Call.Definition, stamp, json) { ShowsToken = token is not null || writer.ShowsToken, SealedAt = time.GetTimestamp() };
        }
    }
}
