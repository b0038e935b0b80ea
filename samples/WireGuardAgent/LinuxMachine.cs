using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Signing;
using Membership.Replication.Storage;

namespace WireGuardAgent;

/// <summary>
/// Configures a WireGuard interface with <c>wg</c> and <c>ip</c>. Three files in the working folder keep the keys and the peers over a reboot.
/// </summary>
/// <remarks>Leave these files out of machine images. All copies of an image would otherwise be one node.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class LinuxMachine(string device, string endpoint) : IMachine
{
    private readonly string _tunnelKey = Encoding.UTF8.GetString(Keep($"{device}.tunnel-key", () => Encoding.UTF8.GetBytes(Run("wg", ["genkey"]))));
    private string? _address;

    public byte[] NodeSeed { get; } = Keep($"{device}.key", () => RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));

    public Tunnel Tunnel => field ??= new(Run("wg", ["pubkey"], _tunnelKey), endpoint);

    private string MeshFile => $"{device}.mesh";

    public Mesh? Load()
    {
        try
        {
            return File.Exists(MeshFile) ? JsonSerializer.Deserialize<Mesh>(File.ReadAllBytes(MeshFile)) : null;
        }
        catch (JsonException)
        {
            // The file is damaged. The service sends the list again.
            return null;
        }
    }

    public void Apply(Mesh mesh)
    {
        if (mesh.Me.Address != _address)
        {
            if (_address is not null) Run("ip", ["address", "delete", _address, "dev", device]);
            Run("ip", ["address", "replace", _address = mesh.Me.Address, "dev", device]);
            Run("ip", ["link", "set", device, "up"]);
            Console.WriteLine($"Node {mesh.Me.Node} has the address {mesh.Me.Address}");
        }

        var own = $"[Interface]\nPrivateKey = {_tunnelKey}\nListenPort = {IPEndPoint.Parse(endpoint).Port}\n";
        Run("wg", ["syncconf", device, "/dev/stdin"], own + string.Concat(mesh.Peers.Values));
        DurableFile.Replace(MeshFile, JsonSerializer.SerializeToUtf8Bytes(mesh), isPrivate: true);
    }

    public void Report(string problem) => Console.Error.WriteLine(problem);

    private static byte[] Keep(string path, Func<byte[]> create)
    {
        if (!File.Exists(path)) DurableFile.Create(path, create(), isPrivate: true);
        return File.ReadAllBytes(path);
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
