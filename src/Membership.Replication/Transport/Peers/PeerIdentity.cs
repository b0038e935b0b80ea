using System.Security.Cryptography;
using System.Text;
using Membership.State;

namespace Membership.Replication.Transport;

/// <summary>The identity of a replica, which each end sends first on a connection.</summary>
internal sealed record PeerIdentity
{
    /// <exception cref="ArgumentException">An id does not consist of 1 to 64 characters of <c>a-z 0-9 -</c>.</exception>
    public PeerIdentity(string clusterId, string replicaId, ulong incarnation)
    {
        if (!MembershipState.IsClusterId(clusterId))
            throw new ArgumentException("A cluster id is 1 to 64 of a-z, 0-9 and '-'.", nameof(clusterId));
        if (!MembershipState.IsClusterId(replicaId))
            throw new ArgumentException("A replica id is 1 to 64 of a-z, 0-9 and '-'.", nameof(replicaId));
        ClusterId = clusterId;
        ReplicaId = replicaId;
        Incarnation = incarnation;
    }

    /// <summary>The id of the cluster.</summary>
    public string ClusterId { get; }

    /// <summary>The id of the replica.</summary>
    public string ReplicaId { get; }

    /// <summary>A random number that changes when the replica gets a new data folder.</summary>
    public ulong Incarnation { get; }

    /// <summary>Proves the identity to peers; null when the replicas share no key.</summary>
    public PeerProof? Proof { get; init; }

    /// <summary>Refuses peers of another founding; null for the identity of a peer, and for a program without a state.</summary>
    public FoundingCheck? Founding { get; init; }

    /// <summary>Refuses peers that are too old; null for the identity of a peer, and for a program without a state.</summary>
    public ReleaseCheck? Releases { get; init; }

    /// <summary>Returns a text for messages, such as <c>alpha/r1#7f</c>.</summary>
    public override string ToString() => $"{ClusterId}/{ReplicaId}#{Incarnation:x}";
}

/// <summary>Lets two replicas prove to each other that they have the cluster's shared key.</summary>
/// <remarks>Each end sends random bytes, and then a keyed hash of both ends' random bytes and identities. Thread-safe.</remarks>
/// <param name="key">The shared key.</param>
/// <param name="otherKey">A second key that the other end may prove while the secret is replaced; empty for none.</param>
internal sealed class PeerProof(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> otherKey = default)
{
    /// <summary>The number of random bytes that each end sends.</summary>
    public const int NonceBytes = 16;

    /// <summary>Receives the id of a called replica that has another key.</summary>
    public Action<string>? Mismatched { get; init; }

    /// <summary>Checks the hash of the accepting end, then sends the hash of this end.</summary>
    /// <exception cref="PreambleException">The other end has another key.</exception>
    public async ValueTask ConnectAsync(Stream stream, ReadOnlyMemory<byte> nonce, PeerIdentity self, PeerIdentity peer, CancellationToken token)
    {
        var answer = new byte[NonceBytes + SHA256.HashSizeInBytes];
        await stream.ReadExactlyAsync(answer, token).ConfigureAwait(false);
        var theirs = answer.AsMemory(0, NonceBytes);
        var isValid = IsValid(answer.AsSpan(NonceBytes), Message('a', nonce, theirs, self, peer));
        if (!isValid) Mismatched?.Invoke(peer.ReplicaId);

        // A peer with another key gets zeros instead of a proof, so that it logs the mismatch and not just a closed connection.
        var hash = isValid ? Hash(key, Message('c', nonce, theirs, self, peer)) : new byte[SHA256.HashSizeInBytes];
        await stream.WriteAsync(hash, token).ConfigureAwait(false);
        await stream.FlushAsync(token).ConfigureAwait(false);
        if (!isValid) throw Mismatch(peer);
    }

    /// <summary>Sends the hash of this end after the preamble, then checks the hash of the connecting end.</summary>
    /// <exception cref="PreambleException">The other end has another key.</exception>
    public async ValueTask AcceptAsync(Stream stream, ReadOnlyMemory<byte> nonce, PeerIdentity self, PeerIdentity peer, CancellationToken token)
    {
        var own = RandomNumberGenerator.GetBytes(NonceBytes);
        await stream.WriteAsync((byte[])[.. own, .. Hash(key, Message('a', nonce, own, peer, self))], token).ConfigureAwait(false);
        await stream.FlushAsync(token).ConfigureAwait(false);
        var hash = new byte[SHA256.HashSizeInBytes];
        await stream.ReadExactlyAsync(hash, token).ConfigureAwait(false);
        if (!IsValid(hash, Message('c', nonce, own, peer, self))) throw Mismatch(peer);
    }

    private bool IsValid(ReadOnlySpan<byte> given, byte[] message)
    {
        if (CryptographicOperations.FixedTimeEquals(given, Hash(key, message))) return true;
        return !otherKey.IsEmpty && CryptographicOperations.FixedTimeEquals(given, Hash(otherKey, message));
    }

    private static PreambleException Mismatch(PeerIdentity peer) =>
        new($"{peer} and this replica have different keys: give all replicas the same cluster secret");

    private static byte[] Hash(ReadOnlyMemory<byte> key, byte[] message) => HMACSHA256.HashData(key.Span, message);

    private static byte[] Message(char end, ReadOnlyMemory<byte> ofConnecting, ReadOnlyMemory<byte> ofAccepting, PeerIdentity connecting, PeerIdentity accepting) =>
        [.. ofConnecting.Span, .. ofAccepting.Span, .. Encoding.ASCII.GetBytes($"{end} {connecting} {accepting}")];
}
