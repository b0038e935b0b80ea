using Membership.Events;

namespace Membership.Client;

/// <summary>The valid join keys that have admitted some nodes. A machine that still has such a key can return under a new key pair.</summary>
internal sealed class AdmittingKeys
{
    private readonly NetworkId _network;
    private readonly HashSet<NodeId> _unexplained;
    private readonly Dictionary<uint, (JoinKeyInfo Key, SortedSet<NodeId> Nodes)> _reusable;

    private AdmittingKeys(NetworkId network, IEnumerable<NodeId> nodes, IEnumerable<JoinKeyInfo> keys)
    {
        _network = network;
        _unexplained = [.. nodes];
        _reusable = keys.Where(key => key.Uses != 1).ToDictionary(key => key.KeyId, key => (key, new SortedSet<NodeId>()));
    }

    /// <summary>Searches the audit trail, because no query shows the keys of a node that is still a member.</summary>
    public static async Task<AdmittingKeys> ReadAsync(OptionalReads reads, NetworkId network, HashSet<NodeId> nodes, IEnumerable<JoinKeyInfo> keys)
    {
        var found = new AdmittingKeys(network, nodes, keys);
        if (nodes.Count == 0 || found._reusable.Count == 0) return found;
        foreach (var (_, admission) in await reads.AuditAsync(network, "network.joined", nodes).ConfigureAwait(false) ?? [])
        {
            if (admission is NetworkJoined { KeyId: { } key } joined) found.Add(key, joined.Node);
        }

        return found;
    }

    public void Add(uint key, NodeId node)
    {
        if (!_reusable.TryGetValue(key, out var held)) return;
        held.Nodes.Add(node);
        _unexplained.Remove(node);
    }

    public IEnumerable<AccessWarning> Warnings()
    {
        foreach (var (key, nodes) in _reusable.Values.Where(held => held.Nodes.Count > 0))
        {
            var text = $"{AccessWarning.NameOf(key)} admitted {AccessWarning.ListOf(nodes)}, which can use it to join again under a new key pair";
            yield return new(null, text, $"revoke it with 'membership join-key revoke {_network} {key.KeyId}'");
        }

        if (_unexplained.Count == 0 || _reusable.Count == 0) yield break;
        var unknown = $"{AccessWarning.ListOf(_unexplained)} may know a reusable join key, and could then join again under a new key pair";
        yield return new(null, unknown, $"see 'membership join-key list {_network}'");
    }
}
