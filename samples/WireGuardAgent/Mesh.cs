using System.Text.Json;
using Membership;
using Membership.Client;

namespace WireGuardAgent;

/// <summary>A machine's state in WireGuard's terms.</summary>
/// <param name="Node">The machine's node.</param>
/// <param name="Addresses">The machine's own addresses.</param>
/// <param name="Peers">The configuration of each peer.</param>
internal sealed record Mesh(NodeId Node, string[] Addresses, string[] Peers)
{
    /// <summary>Reads the JSON of the sample WebApplication. Returns null before the machine has a node.</summary>
    public static Mesh? Of(MachineState state)
    {
        if (state.Node is not { } node) return null;

        // The IPv4 addresses of networks overlap, so the interface serves only the network of the latest join key.
        var network = state.Enrolment?.GetProperty("network").GetUInt16() ?? state.Networks.FirstOrDefault()?.Network.Value;
        var addresses = state.Self is { } self ? Read(self, "addresses").SelectMany(list => list.EnumerateArray()) : [];
        var peers = state.Peers.Values.SelectMany(peer => Read(peer, "config"));
        return new(node, [.. addresses.Select(address => address.GetString()!)], [.. peers.Select(config => config.GetString()!)]);

        IEnumerable<JsonElement> Read(JsonElement machine, string name) =>
            from membership in machine.GetProperty("networks").EnumerateArray()
            where membership.GetProperty("network").GetUInt16() == network
            select membership.GetProperty(name);
    }
}
