using Membership.Protocol.Signing;

namespace Membership.Simulator.Actors;

/// <summary>Hands out valid public keys. Every run gets the same ones, so each is computed once.</summary>
internal sealed class Keys
{
    private static readonly List<PublicKey> Known = [];

    private int _count;

    public PublicKey Next()
    {
        if (_count == Known.Count)
        {
            var seed = new byte[NodeKey.SeedBytes];
            BitConverter.TryWriteBytes(seed, _count);
            using var key = NodeKey.FromSeed(seed);
            Known.Add(key.PublicKey);
        }

        return Known[_count++];
    }
}
