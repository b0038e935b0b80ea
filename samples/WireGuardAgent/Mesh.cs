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

        var addresses = state.Self is { } self ? Read(self, "addresses").SelectMany(list => list.EnumerateArray()) : [];
        return new(node, [.. addresses.Select(address => address.GetString()!).Distinct()], [.. state.Peers.Values.Select(Configure)]);
    }

    // A peer in several of the machine's networks needs one section, with its addresses in all of them.
    private static string Configure(JsonElement peer)
    {
        var lines = Read(peer, "config").SelectMany(config => config.GetString()!.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        return string.Concat(lines.Distinct().Select(line => line + '\n'));
    }

    private static IEnumerable<JsonElement> Read(JsonElement machine, string name) =>
        machine.GetProperty("networks").EnumerateArray().Select(membership => membership.GetProperty(name));
}
