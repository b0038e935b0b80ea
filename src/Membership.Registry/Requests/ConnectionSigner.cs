using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;

namespace Membership.Registry.Requests;

/// <summary>The node that has proved its key on a TLS connection. Later queries of the connection can name this node instead of carrying a signature.</summary>
/// <remarks>Source: reference/credentials.md. Thread-safe.</remarks>
internal sealed class ConnectionSigner
{
    private readonly string _id = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private volatile StrongBox<Actor>? _node;

    /// <summary>Returns true for the queries that a remembered signer may ask. A certificate is a credential, so its request needs a signature.</summary>
    public static bool Covers(Command command) => command is Query and not (Protocol.Requests.Watch or WatchPeers or GetStatus or OperatorCommand or GetCertificate);

    /// <summary>
    /// Remembers a node if its valid signature covers the id of this connection. Otherwise the answer reports that id. So a recorded request proves nothing on
    /// another connection.
    /// </summary>
    public void Remember(Actor node, string signedId, AnswerWriter answer)
    {
        if (signedId == _id) (_node, answer.RememberedSigner) = (new(node), node.Node);
        else answer.ConnectionId = _id;
    }

    /// <summary>Returns the remembered node if it has this id; otherwise null. Its key may have been replaced since.</summary>
    public Actor? Find(NodeId node) => _node?.Value is { } known && known.Node == node ? known : null;
}
