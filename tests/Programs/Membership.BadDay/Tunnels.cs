using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;

namespace Membership.BadDay;

/// <summary>Finds the tunnels that end between one machine's successive peer lists.</summary>
/// <remarks>It reads only the changed peers. Rereading each list on all machines would take more CPU than the hosts do, and delay the kicks.</remarks>
internal sealed class Tunnels
{
    // Both say whether a peer has a tunnel. The stream can be ahead of the list, so a change stays announced until a list has it.
    private readonly ConcurrentDictionary<NodeId, bool> _announced = [];
    private readonly Dictionary<NodeId, bool> _applied = [];

    /// <summary>Notes a peer that the stream has brought, and returns its id. It may run concurrently with <see cref="Apply"/>.</summary>
    public NodeId Announce(JsonElement peer)
    {
        var node = new NodeId(peer.GetProperty("node").GetUInt32());
        _announced[node] = HasTunnel(peer);
        return node;
    }

    /// <summary>Adopts a list, and returns the peers whose tunnels have ended.</summary>
    public List<NodeId> Apply(ImmutableSortedDictionary<NodeId, JsonElement> peers)
    {
        List<NodeId> lost = [];
        foreach (var (node, _) in _announced)
        {
            if (!peers.TryGetValue(node, out var peer)) continue;
            var hasTunnel = HasTunnel(peer);
            if (_applied.GetValueOrDefault(node) && !hasTunnel) lost.Add(node);
            _applied[node] = hasTunnel;
            _announced.TryRemove(new(node, hasTunnel));
        }

        // Removals are not announced.
        if (_applied.Count == peers.Count) return lost;
        var differing = _applied.Keys.ToHashSet();
        differing.SymmetricExceptWith(peers.Keys);
        foreach (var node in differing)
        {
            if (peers.TryGetValue(node, out var peer)) _applied[node] = HasTunnel(peer);
            else if (_applied.Remove(node, out var hadTunnel) && hadTunnel) lost.Add(node);
        }

        return lost;
    }

    public static JsonElement ConfigOf(JsonElement peer) => peer.GetProperty("networks")[0].GetProperty("config");

    private static bool HasTunnel(JsonElement peer) => !ConfigOf(peer).ValueEquals("");
}
