// Enrols this machine at the sample WebApplication, and keeps the peers of an existing WireGuard interface current. It needs root, wg and ip.
using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using Membership;
using Membership.Client;
using Membership.Protocol.Signing;

if (!OperatingSystem.IsLinux() || args is not [var url, var cluster, var device, var endpoint] || Environment.GetEnvironmentVariable("JOIN_KEY") is not { } joinKey)
{
    Console.Error.WriteLine("Usage on Linux: JOIN_KEY=... WireGuardAgent URL CLUSTER-ID INTERFACE OWN-ADDRESS:PORT");
    return 2;
}

// The file keeps the node's key, so the machine is the same node after a reboot. The key of the tunnel is new in each run.
var keyFile = $"{device}.key";
if (!File.Exists(keyFile))
{
    using var file = new FileStream(keyFile, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead });
    file.Write(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
}

using var key = NodeKey.FromSeed(File.ReadAllBytes(keyFile));
using var http = new HttpClient(new NodeSigningHandler(key, new SocketsHttpHandler())) { BaseAddress = new(url) };
var tunnelKey = Run("wg", ["genkey"]);

using var enrolled = await RequireAsync(http.PostAsJsonAsync("enrol", Enrolment.Create(key, joinKey, cluster)));
var me = (await enrolled.Content.ReadFromJsonAsync<Enrolled>())!;
using var published = await RequireAsync(http.PutAsJsonAsync("me/tunnel", new { key = Run("wg", ["pubkey"], tunnelKey), endpoint }));
Run("ip", ["address", "replace", me.Address, "dev", device]);
Run("ip", ["link", "set", device, "up"]);
Console.WriteLine($"Node {me.Node} has the address {me.Address}");

while (true)
{
    // A new request replaces a connection that has silently broken, and renews an ephemeral node.
    using var ends = new CancellationTokenSource(TimeSpan.FromSeconds(20));
    try
    {
        using var answer = await http.GetAsync($"networks/{me.Network}/wireguard/changes", HttpCompletionOption.ResponseHeadersRead, ends.Token);
        if (answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden) Apply("");
        var events = SseParser.Create(await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(ends.Token));
        await foreach (var peers in events.EnumerateAsync(ends.Token)) Apply(peers.Data);
    }
    catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
    {
        // The tunnels stay while the service is down.
        if (!ends.IsCancellationRequested) Console.Error.WriteLine(e.Message);
    }

    await Task.Delay(TimeSpan.FromSeconds(1));
}

void Apply(string peers) => Run("wg", ["syncconf", device, "/dev/stdin"], $"[Interface]\nPrivateKey = {tunnelKey}\nListenPort = {IPEndPoint.Parse(endpoint).Port}\n{peers}");

static async Task<HttpResponseMessage> RequireAsync(Task<HttpResponseMessage> request) => await request is { IsSuccessStatusCode: true } answer
    ? answer
    : throw new HttpRequestException($"The service answers {(await request).StatusCode}: {await (await request).Content.ReadAsStringAsync()}");

static string Run(string program, string[] arguments, string input = "")
{
    using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    process.StandardInput.Write(input);
    process.StandardInput.Close();
    var output = process.StandardOutput.ReadToEnd();
    process.WaitForExit();
    return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{program} {arguments[0]} has failed.");
}

internal sealed record Enrolled(NodeId Node, NetworkId Network, string Address);
