// Enrols this machine at the sample WebApplication, and keeps the peers of an existing WireGuard interface current. It needs root, wg and ip.
using Membership.Protocol.Signing;
using WireGuardAgent;

if (!OperatingSystem.IsLinux() || args is not [var url, var cluster, var device, var endpoint] || Environment.GetEnvironmentVariable("JOIN_KEY") is not { } joinKey)
{
    Console.Error.WriteLine("Usage on Linux: JOIN_KEY=... WireGuardAgent URL CLUSTER-ID INTERFACE OWN-ADDRESS:PORT");
    return 2;
}

var machine = new LinuxMachine(device, endpoint);
using var key = NodeKey.FromSeed(machine.NodeSeed);

// The pings end a connection of HTTP/2 that has silently broken. All further requests would otherwise use it, too.
var connections = new SocketsHttpHandler
{
    AllowAutoRedirect = false, KeepAlivePingDelay = TimeSpan.FromSeconds(12), KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
};
using var service = new Service(new(url.TrimEnd('/') + '/'), key, connections, TimeProvider.System);
await new Agent(service, machine, cluster, joinKey).RunAsync(CancellationToken.None);
return 0;
