using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Signing;

namespace WireGuardAgent;

/// <summary>
/// Configures a WireGuard interface with <c>wg</c> and <c>ip</c>. Three files in the working folder keep the keys and the peers over a reboot.
/// </summary>
/// <remarks>Leave these files out of machine images. All copies of an image would otherwise be one node.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class LinuxMachine(string device, string endpoint) : IMachine
{
    private readonly string _tunnelKey = Encoding.UTF8.GetString(Keep($"{device}.tunnel-key", () => Encoding.UTF8.GetBytes(Run("wg", ["genkey"]))));
    private readonly PublishedEndpoints _endpoints = new();
    private string[] _addresses = [];

    public byte[] NodeSeed { get; } = Keep($"{device}.key", () => RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));

    public Tunnel Tunnel => field ??= new(Run("wg", ["pubkey"], _tunnelKey), endpoint);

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

    public void Apply(Mesh mesh)
    {
        var addresses = mesh.Addresses ?? [mesh.Me.Address];

        // The deletions come first, because Linux deletes the later IPv4 addresses of a subnet together with the first one.
        foreach (var address in _addresses.Except(addresses)) Run("ip", ["address", "delete", address, "dev", device]);
        foreach (var address in addresses.Except(_addresses))
        {
            Run("ip", ["address", "replace", address, "dev", device]);
            Run("ip", ["link", "set", device, "up"]);
            Console.WriteLine($"Node {mesh.Me.Node} has the address {address}");
        }

        _addresses = addresses;
        var own = $"[Interface]\nPrivateKey = {_tunnelKey}\nListenPort = {IPEndPoint.Parse(endpoint).Port}\n";
        Run("wg", ["syncconf", device, "/dev/stdin"], own + _endpoints.Configure(mesh.Peers.Values, Run("wg", ["show", device, "endpoints"])));
        _endpoints.Remember(mesh.Peers.Values);
        Store(MeshFile, JsonSerializer.SerializeToUtf8Bytes(mesh), mayReplace: true);
    }

    public void Report(string problem) => Console.Error.WriteLine(problem);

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

    private static string Run(string program, string[] arguments, string input = "")
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{program} {arguments[0]} has failed.");
    }
}
