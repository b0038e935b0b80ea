using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Membership.Replication.Transport;

/// <summary>The protocol that follows a preamble. The preamble names this protocol, so that a replica can refuse a connection to the wrong port.</summary>
internal enum PreambleProtocol : byte
{
    /// <summary>The peer channel.</summary>
    Peer = 1,

    /// <summary>The Raft protocol.</summary>
    Raft = 2,

    /// <summary>Requests for the current term, on the port of the peer channel.</summary>
    Term = 3,
}

/// <summary>
/// The first message of both ends of a connection between replicas: magic, format, protocol, incarnation, cluster id, replica id. The connecting end sends
/// first. The accepting end answers any valid preamble, even of another cluster, so that both ends can log why the connection ends.
/// </summary>
/// <remarks>
/// Layout: <c>MBRLINK</c>, format (1 byte), protocol (1), length of the cluster id (1) and of the replica id (1), incarnation (8, big-endian), cluster id,
/// replica id. If 128 is added to the protocol, the founding id follows (8, big-endian). The accepting end sends its own only to a caller that has sent
/// one. If 64 is added, the connecting end continues with the random bytes of a <see cref="PeerProof"/>. Nothing beyond that is read from the stream.
/// Thread-safe.
/// </remarks>
internal static class Preamble
{
    private const byte Format = 1;
    private const int HeaderLength = 19;
    private const int IdBytesMax = 64;
    private const byte WithProof = 64;
    private const byte WithFounding = 128;

    private static ReadOnlySpan<byte> Magic => "MBRLINK"u8;

    /// <summary>Sends a preamble, then reads the preamble of the other end.</summary>
    /// <param name="stream">The connection, after the TLS handshake if TLS is used.</param>
    /// <param name="protocol">The protocol to start.</param>
    /// <param name="self">The identity of this replica.</param>
    /// <param name="expectedReplica">The id of the expected replica; null for any replica of the cluster.</param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Cancels the exchange.</param>
    /// <returns>The identity of the other end.</returns>
    /// <exception cref="PreambleException">The other end sent no preamble, or is another replica.</exception>
    /// <exception cref="HandshakeTimeoutException">The exchange took too long.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static Task<PeerIdentity> ConnectAsync(
        Stream stream,
        PreambleProtocol protocol,
        PeerIdentity self,
        string? expectedReplica,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken) => Within(
        timeout,
        time,
        async token =>
        {
            var nonce = self.Proof is null ? [] : RandomNumberGenerator.GetBytes(PeerProof.NonceBytes);
            await WriteAsync(stream, protocol, self, self.Founding?.Id ?? 0, nonce, token).ConfigureAwait(false);
            var (peer, _, _, founding) = await ReadAsync(stream, [protocol], token).ConfigureAwait(false);
            Check(self, peer);
            if (expectedReplica is not null && peer.ReplicaId != expectedReplica)
                throw new PreambleException($"replica {expectedReplica} expected, {peer} found");
            if (self.Proof is { } proof) await proof.ConnectAsync(stream, nonce, self, peer, token).ConfigureAwait(false);
            self.Founding?.CheckCalled(peer, founding);
            return peer;
        },
        cancellationToken);

    /// <summary>Reads the preamble of the other end, then answers.</summary>
    /// <param name="stream">The connection, after the TLS handshake if TLS is used.</param>
    /// <param name="protocols">The accepted protocols. The connecting end chooses one.</param>
    /// <param name="self">The identity of this replica.</param>
    /// <param name="admit">
    /// Throws an exception to refuse the other end. It is called before the answer is sent, because the other end may send data once it has the answer.
    /// </param>
    /// <param name="timeout">The time limit.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Cancels the exchange.</param>
    /// <returns>The stream to use from now on, the identity of the other end, and its protocol.</returns>
    /// <inheritdoc cref="ConnectAsync"/>
    public static Task<PeerLink> AcceptAsync(
        Stream stream,
        IReadOnlyList<PreambleProtocol> protocols,
        PeerIdentity self,
        Action<PeerIdentity> admit,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken) => Within(
        timeout,
        time,
        async token =>
        {
            var (peer, protocol, isProven, founding) = await ReadAsync(stream, protocols, token).ConfigureAwait(false);
            admit(peer);
            if (isProven && self.Proof is null) throw new PreambleException($"{peer} proves that it has a key, but this replica has none");
            if (!isProven && self.Proof is not null) throw new PreambleException(
                $"{peer} does not prove that it has the cluster's key: it needs the same cluster secret or PeerKey, and release 2.0.0 or later");
            var nonce = new byte[isProven ? PeerProof.NonceBytes : 0];
            await stream.ReadExactlyAsync(nonce, token).ConfigureAwait(false);
            await WriteAsync(stream, protocol, self, founding == 0 ? 0 : self.Founding?.Id ?? 0, [], token).ConfigureAwait(false);
            Check(self, peer);
            if (isProven) await self.Proof!.AcceptAsync(stream, nonce, self, peer, token).ConfigureAwait(false);

            // The proof comes first, because the call of another founding can stop this replica.
            var link = new PeerLink(stream, peer, protocol);
            return self.Founding?.CheckCaller(link, founding) ?? link;
        },
        cancellationToken);

    // True for the first record of a TLS handshake, and for a TLS alert.
    private static bool IsTls(ReadOnlySpan<byte> bytes) => bytes[0] is 0x15 or 0x16 && bytes[1] == 3;

    private static void Check(PeerIdentity self, PeerIdentity peer)
    {
        if (peer.ClusterId != self.ClusterId) throw new PreambleException($"{peer} is of another cluster than {self}");
    }

    private static async Task<T> Within<T>(TimeSpan timeout, TimeProvider time, Func<CancellationToken, Task<T>> exchange, CancellationToken cancellationToken)
    {
        using var limit = new TimeLimit(timeout, time, cancellationToken);
        try
        {
            return await exchange(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HandshakeTimeoutException("the preamble", timeout);
        }
        catch (EndOfStreamException)
        {
            // A replica also closes the connection when it is about to stop. So the end of the connection does not mean that the other end is the wrong
            // replica.
            throw new PreambleCutException();
        }
    }

    private static async ValueTask WriteAsync(
        Stream stream, PreambleProtocol protocol, PeerIdentity self, ulong founding, byte[] nonce, CancellationToken cancellationToken)
    {
        var idsEnd = HeaderLength + self.ClusterId.Length + self.ReplicaId.Length;
        var bytes = new byte[idsEnd + (founding == 0 ? 0 : sizeof(ulong)) + nonce.Length];
        Magic.CopyTo(bytes);
        bytes[7] = Format;
        bytes[8] = (byte)((int)protocol + (nonce.Length > 0 ? WithProof : 0) + (founding == 0 ? 0 : WithFounding));
        bytes[9] = (byte)self.ClusterId.Length;
        bytes[10] = (byte)self.ReplicaId.Length;
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(11), self.Incarnation);
        Encoding.ASCII.GetBytes(self.ClusterId + self.ReplicaId, bytes.AsSpan(HeaderLength));
        if (founding != 0) BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(idsEnd), founding);
        nonce.CopyTo(bytes, bytes.Length - nonce.Length);
        await stream.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
        await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<(PeerIdentity Peer, PreambleProtocol Protocol, bool IsProven, ulong Founding)> ReadAsync(
        Stream stream, IReadOnlyList<PreambleProtocol> protocols, CancellationToken cancellationToken)
    {
        var header = new byte[HeaderLength];
        // Read only the magic first: a program with another protocol may never send a whole header.
        await stream.ReadExactlyAsync(header.AsMemory(0, Magic.Length), cancellationToken).ConfigureAwait(false);
        if (IsTls(header)) throw new PreambleException("the other end speaks TLS, and this replica runs without it");
        if (!header.AsSpan(0, Magic.Length).SequenceEqual(Magic)) throw new PreambleException("no preamble");
        await stream.ReadExactlyAsync(header.AsMemory(Magic.Length), cancellationToken).ConfigureAwait(false);
        if (header[7] != Format) throw new PreambleException($"preamble of format {header[7]}");
        var isProven = (header[8] & WithProof) != 0;
        var protocol = (PreambleProtocol)(header[8] & ~(WithProof | WithFounding));
        if (!protocols.Contains(protocol)) throw new PreambleException($"a preamble of protocol {header[8]} at the port of {protocols[0]}");
        if (header[9] > IdBytesMax || header[10] > IdBytesMax) throw new PreambleException("id too long");
        var hasFounding = (header[8] & WithFounding) != 0;
        var ids = new byte[header[9] + header[10] + (hasFounding ? sizeof(ulong) : 0)];
        await stream.ReadExactlyAsync(ids, cancellationToken).ConfigureAwait(false);
        try
        {
            var cluster = Encoding.ASCII.GetString(ids, 0, header[9]);
            var replica = Encoding.ASCII.GetString(ids, header[9], header[10]);
            var founding = hasFounding ? BinaryPrimitives.ReadUInt64BigEndian(ids.AsSpan(^sizeof(ulong))) : 0;
            return (new(cluster, replica, BinaryPrimitives.ReadUInt64BigEndian(header.AsSpan(11))), protocol, isProven, founding);
        }
        catch (ArgumentException)
        {
            throw new PreambleException("an id that does not consist of 1 to 64 of a-z, 0-9 and '-'");
        }
    }
}

/// <summary>The other end of a connection is not the expected replica. Only preambles were exchanged.</summary>
internal sealed class PreambleException(string message) : IOException(message);

/// <summary>The other end closed the connection before it had identified itself.</summary>
internal sealed class PreambleCutException() : EndOfStreamException("the connection closed in the middle of the preamble");
