using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Signing;
using static WireGuardAgent.Command;

namespace WireGuardAgent;

/// <summary>
/// Configures a WireGuard interface with <c>wg</c> and <c>ip</c>. Three files in the working folder keep the keys and the peers over a reboot.
/// </summary>
/// <remarks>Leave these files out of machine images. All copies of an image would otherwise be one node.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class LinuxMachine(string device, string endpoint)
{
    private readonly string _tunnelKey = Encoding.UTF8.GetString(Keep($"{device}.tunnel-key", () => Encoding.UTF8.GetBytes(Run("wg", ["genkey"]))));
    private readonly PublishedEndpoints _endpoints = new();
    private readonly InterfaceAddresses _addresses = new(device);

    public byte[] NodeSeed { get; } = Keep($"{device}.key", () => RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));

    public string TunnelPublicKey => Run("wg", ["pubkey"], _tunnelKey);

    private string MeshFile => $"{device}.mesh";

    public Mesh? Load()
    {
        try
        {
            var saved = File.Exists(MeshFile) ? JsonSerializer.Deserialize<Mesh>(File.ReadAllBytes(MeshFile)) : null;
            if (saved is not null) _endpoints.Remember(saved.Peers.Values);
            return saved;
        }
        catch (JsonException)
        {
            // The file is damaged. The service sends the list again.
            return null;
        }
    }

    /// <summary>Configures the addresses and the tunnels, and stores the mesh.</summary>
    public void Apply(Mesh mesh)
    {
        Run("ip", ["link", "set", device, "up"]);
        var rejected = _addresses.Assign(mesh.Me.Node, mesh.Addresses ?? [mesh.Me.Address]);
        var peers = mesh.Peers.Values.Select(peer => rejected.Aggregate(peer, WithoutRange));
        var own = $"[Interface]\nPrivateKey = {_tunnelKey}\nListenPort = {IPEndPoint.Parse(endpoint).Port}\n";
        Run("wg", ["syncconf", device, "/dev/stdin"], own + _endpoints.Configure(peers, Run("wg", ["show", device, "endpoints"])));
        _endpoints.Remember(mesh.Peers.Values);
        try
        {
            Store(MeshFile, JsonSerializer.SerializeToUtf8Bytes(mesh), mayReplace: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // With a full disk, the agent must still apply kicks and renew its lease.
            Console.Error.WriteLine(e.Message);
        }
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

    private static byte[] Keep(string path, Func<byte[]> create)
    {
        if (!File.Exists(path)) Store(path, create(), mayReplace: false);
        return File.ReadAllBytes(path);
    }

    // A power cut leaves the former file or the new one.
    private static void Store(string path, byte[] content, bool mayReplace)
    {
        var pending = $"{path}.tmp";
        File.Delete(pending);
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = Private };
        using (var file = new FileStream(pending, options)) file.Write(content);
        Flush(pending);
#pragma warning disable RS0030 // The content is flushed, and the flush of the folder follows.
        File.Move(pending, path, mayReplace);
#pragma warning restore RS0030
        Flush(".");
    }

    // The flush of .NET ignores the errors of the disk, and sync reports them.
    private static void Flush(string path)
    {
        using var sync = Process.Start("sync", [path]);
        sync.WaitForExit();
        if (sync.ExitCode != 0) throw new IOException($"The flush of '{path}' has failed.");
    }
}
