// Enrols this machine at the sample WebApplication, and keeps the peers of an existing WireGuard interface current. It needs root, wg and ip.
using System.Text.Json.Nodes;
using Membership.Client;
using WireGuardAgent;

if (!OperatingSystem.IsLinux() || args is not [var url, var cluster, var device, var endpoint]
    || Environment.GetEnvironmentVariable("JOIN_KEY") is not { } joinKey)
{
    Console.Error.WriteLine("Usage on Linux: JOIN_KEY=... WireGuardAgent URL[,URL...] CLUSTER-ID INTERFACE OWN-ADDRESS:PORT");
    return 2;
}

var machine = new LinuxMachine(device, endpoint);
await using var client = new MachineClient(machine.Folder, new()
{
    Hosts = [.. url.Split(',').Select(host => new Uri(host))],
    JoinKey = joinKey,
    Cluster = cluster,
});
Console.WriteLine($"Fingerprint: {client.PublicKey.Fingerprint}");
machine.Remember(Mesh.Of(client.Current));
client.Publish("me/tunnel", new JsonObject { ["key"] = machine.TunnelPublicKey, ["endpoint"] = endpoint });

// The saved state comes first, so a machine that boots during an outage has its tunnels at once.
var applied = new MachineState();
await foreach (var state in client.ReadChangesAsync())
{
    if (state != applied && Mesh.Of(state) is { } mesh) machine.Apply(mesh);
    if (state.Failure is { } failure) Console.Error.WriteLine(failure.Message);
    if (state.Status != applied.Status) Console.WriteLine($"Status: {state.Status}");
    if (DiffersFromKey(state) && !DiffersFromKey(applied))
        Console.Error.WriteLine("The join key has not taken full effect. The machine keeps tags or lifetimes that differ from those of the key.");
    applied = state;
}

return 0;

static bool DiffersFromKey(MachineState state) => state.Enrolment?.TryGetProperty("key_not_applied", out _) is true;
