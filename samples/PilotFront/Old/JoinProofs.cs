using System.Text.Json.Nodes;
using Membership;
using Microsoft.Extensions.Caching.Memory;

namespace PilotFront.Old;

/// <summary>The proof that a node may join a network.</summary>
/// <param name="Token">The join token of the network; empty without one.</param>
/// <param name="Signature">The signature of the node.</param>
internal sealed record JoinProof(string Token, string Signature);

/// <summary>
/// Keeps the proofs of nodes that join networks, until the old registry has the new members. For networks from before the front, the old registry demands the
/// older join token or, after an invite, the signature of the node. The front has neither.
/// </summary>
internal sealed class JoinProofs : IDisposable
{
    // A proof has no further use when the node has left the network again, or never comes back. A full cache drops the proofs that were used longest ago.
    private const int CountMax = 10_000;
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    private readonly MemoryCache _proofs = new(new MemoryCacheOptions { SizeLimit = CountMax });

    /// <summary>Keeps the proof in a client's request. Call this method before the cluster receives the request.</summary>
    public void Add(NetworkId network, NodeId node, JsonObject request) => _proofs.Set(
        (network, node),
        new JoinProof($"{request["token"]}", $"{request["signature"]}"),
        new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = AgeMax });

    public void Remove(NetworkId network, NodeId node) => _proofs.Remove((network, node));

    /// <summary>Returns the proof; null when there is none.</summary>
    public JoinProof? Find(NetworkId network, NodeId node) => _proofs.Get<JoinProof>((network, node));

    public void Dispose() => _proofs.Dispose();
}
