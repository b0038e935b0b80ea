using System.Net;
using System.Runtime.Versioning;
using static WireGuardAgent.Command;

namespace WireGuardAgent;

/// <summary>Configures a WireGuard interface with <c>wg</c> and <c>ip</c>.</summary>
/// <remarks>Leave the tunnel key and the <see cref="Folder"/> out of machine images. All copies of an image would otherwise be one node.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class LinuxMachine(string device, string endpoint)
{
    private readonly string _tunnelKey = File.ReadAllText(CreateOnce($"{device}.tunnel-key", "wg", "genkey")).Trim();
    private readonly PublishedEndpoints _endpoints = new();
    private readonly InterfaceAddresses _addresses = new(device);

    /// <summary>The folder in which the client keeps the node key and the peers.</summary>
    public string Folder => $"{device}.node";

    public string TunnelPublicKey => Run("wg", ["pubkey"], _tunnelKey);

    /// <summary>Notes the endpoints that an earlier run has given the interface.</summary>
    public void Remember(Mesh? saved) => _endpoints.Remember(saved?.Peers ?? []);

    /// <summary>Configures the addresses and the tunnels.</summary>
    public void Apply(Mesh mesh)
    {
        Run("ip", ["link", "set", device, "up"]);
        var rejected = _addresses.Assign(mesh.Node, mesh.Addresses);
        var peers = mesh.Peers.Select(peer => rejected.Aggregate(peer, WithoutRange));
        var own = $"[Interface]\nPrivateKey = {_tunnelKey}\nListenPort = {IPEndPoint.Parse(endpoint).Port}\n";
        Run("wg", ["syncconf", device, "/dev/stdin"], own + _endpoints.Configure(peers, Run("wg", ["show", device, "endpoints"])));
        Remember(mesh);
    }

    // Peers must not send from a rejected range either, because the replies would leave through the other interface.
    private static string WithoutRange(string peer, IPNetwork range)
    {
        const string Setting = "AllowedIPs = ";
        return string.Join('\n', peer.Split('\n').Select(line =>
        {
            if (!line.StartsWith(Setting, StringComparison.Ordinal)) return line;
            var allowed = line[Setting.Length..].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            return Setting + string.Join(", ", allowed.Where(address => !range.Contains(InterfaceAddresses.HostOf(address))));
        }));
    }
}
