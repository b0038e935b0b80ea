using Membership.Registry.Admission;

namespace Membership.Web.Authentication;

/// <summary>Remembers the signatures that a gateway has accepted, until they expire. A full gateway refuses new signatures.</summary>
/// <param name="max">The largest number of signatures.</param>
/// <param name="time">The clock.</param>
/// <remarks>A certificate of any network passes the authentication, so each network has a share, as each node has. Thread-safe.</remarks>
internal sealed class SeenSignatures(int max, TimeProvider time)
{
    // A gateway often serves a single network, which may then have four fifths.
    private const double PartsOfNetwork = 0.25;

    private readonly Lock _sync = new();
    private readonly HashSet<UInt128> _ids = [];
    private readonly PriorityQueue<(UInt128 Id, NodeAddress Member), long> _byAge = new();
    private readonly Shares<NodeId> _ofNodes = new(max);
    private readonly Shares<NetworkId> _ofNetworks = new(max, PartsOfNetwork);

    // An earlier signature may have been forgotten, or accepted by the previous process.
    private long _oldest = time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Remembers a signature. Returns the reason to refuse it; null when it is new.</summary>
    public Refusal? Add(SignatureUse use, NodeAddress member)
    {
        lock (_sync)
        {
            ForgetBefore(time.GetUtcNow().ToUnixTimeSeconds() - SignatureUse.AgeMaxS);
            if (use.Created < _oldest) return new(Code.RequestExpired, "The signature is older than the memory of this gateway. Sign the request again, and check the clocks.");
            if (_ids.Contains(use.Id)) return Refusal.Replay;
            if (_ids.Count >= max) return new(Code.Overloaded, "The gateway cannot remember more signatures.");
            if (!_ofNodes.TryTake(member.Node)) return Limited("node");
            if (!_ofNetworks.TryTake(member.Network))
            {
                _ofNodes.Release(member.Node);
                return Limited("network");
            }

            _ids.Add(use.Id);
            _byAge.Enqueue((use.Id, member), use.Created);
            return null;
        }
    }

    // No share has room before the oldest signature is forgotten.
    private Refusal Limited(string holder) => new(Code.RateLimited, $"The {holder} sends too many requests.")
    {
        RetryAfter = _byAge.TryPeek(out _, out var created) ? DateTimeOffset.FromUnixTimeSeconds(created + SignatureUse.AgeMaxS + 1) - time.GetUtcNow() : null,
    };

    private void ForgetBefore(long limit)
    {
        while (_byAge.TryPeek(out var first, out var created) && created < limit)
        {
            _byAge.Dequeue();
            _ids.Remove(first.Id);
            _ofNodes.Release(first.Member.Node);
            _ofNetworks.Release(first.Member.Network);
            _oldest = created + 1;
        }
    }
}
