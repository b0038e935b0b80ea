using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The request of a machine to enrol, which a host passes on as a step of a transaction. The registry checks the proof.</summary>
/// <remarks>The proof does not expire. Keep it as secret as the join key.</remarks>
/// <param name="PublicKey">The key of the machine.</param>
/// <param name="JoinKey">The text of the join key.</param>
/// <param name="Proof">The machine's signature of <see cref="SignedText.EnrolNode"/>, in base64.</param>
public sealed record Enrolment(PublicKey PublicKey, string JoinKey, string Proof)
{
    /// <summary>Creates the request on the machine.</summary>
    /// <param name="key">The key pair of the machine.</param>
    /// <param name="joinKey">The text of the join key.</param>
    /// <param name="cluster">The cluster's id.</param>
    public static Enrolment Create(NodeKey key, string joinKey, string cluster)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(joinKey);
        ArgumentNullException.ThrowIfNull(cluster);
        return new(key.PublicKey, joinKey, key.SignText(SignedText.EnrolNode(cluster, key.PublicKey.ToString(), joinKey)));
    }

    /// <summary>Returns a text without the secrets.</summary>
    public override string ToString() => $"enrolment of {PublicKey}";
}

/// <summary>A machine that has enrolled.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network of the join key.</param>
/// <param name="Address">The address of the node in this network.</param>
/// <param name="Role">The role of the node.</param>
/// <param name="Existing">True when the node was a member before, so the request does not count as a use of the key.</param>
public sealed record EnrolledNode(NodeId Node, NetworkId Network, NodeAddress Address, Role Role, bool Existing)
{
    /// <summary>The time at which the membership or the node expires, to the second; null for no expiry. An ephemeral node must renew its lease earlier.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }
}
