namespace Membership.Tests;

/// <summary>Creates mutations with permissive settings, for tests whose subject is not admission.</summary>
internal static class Permissive
{
    /// <summary>Returns an open network.</summary>
    public static CreateNetwork Network(NodeId creator, string name, bool enterprise = false) =>
        new() { Creator = creator, Name = name, JoinRule = JoinRule.Open, Enterprise = enterprise };

    /// <summary>Returns a key that never expires, and admits any number of nodes.</summary>
    public static CreateJoinKey JoinKey(NetworkId network, uint id, TokenVerifier verifier) => new(network, id, verifier) { Uses = 0, Expiry = Expiry.Never };
}
