namespace WireGuardAgent;

/// <summary>Keeps the endpoints that WireGuard has learned from the packets of peers.</summary>
/// <remarks>
/// A peer behind NAT is reachable only at its learned endpoint, and <c>wg syncconf</c> replaces each endpoint that the configuration names. So the
/// configuration names an endpoint only when the peer has published a new one, or the interface has none.
/// </remarks>
internal sealed class PublishedEndpoints
{
    private readonly Dictionary<string, string> _applied = [];

    /// <summary>Notes that the interface has received the endpoints of these peers.</summary>
    public void Remember(IEnumerable<string> peers)
    {
        _applied.Clear();
        foreach (var peer in peers) _applied[Setting(peer, "PublicKey")] = Setting(peer, "Endpoint");
    }

    /// <summary>Returns the peers for <c>wg syncconf</c>.</summary>
    /// <param name="peers">The configuration of each peer.</param>
    /// <param name="shown">The output of <c>wg show INTERFACE endpoints</c>.</param>
    public string Configure(IEnumerable<string> peers, string shown)
    {
        var withEndpoint = shown.Split('\n').Select(line => line.Split('\t')).Where(row => row is [_, not "(none)"]).Select(row => row[0]).ToHashSet();
        return string.Concat(peers.Select(peer =>
        {
            var key = Setting(peer, "PublicKey");
            var endpoint = Setting(peer, "Endpoint");
            var isKept = withEndpoint.Contains(key) && _applied.GetValueOrDefault(key) == endpoint;
            return isKept ? peer.Replace($"Endpoint = {endpoint}\n", "", StringComparison.Ordinal) : peer;
        }));
    }

    private static string Setting(string peer, string name) =>
        peer.Split('\n').Select(line => line.Split(" = ")).FirstOrDefault(parts => parts.Length == 2 && parts[0] == name)?[1] ?? "";
}
