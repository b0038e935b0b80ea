using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Membership;
using Membership.Client;
using Membership.Events;
using Membership.NativeHost;
using Membership.Protocol.Signing;
using Membership.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

// Takes an empty folder. The second round reads the data of the first.
var free = new TcpListener(IPAddress.Loopback, 0);
free.Start();
var address = free.LocalEndpoint;
free.Dispose();
const string Token = "the-token-of-the-native-host";
string[] settings =
[
    "--Membership:ClusterId=native", "--Membership:ReplicaId=a", $"--Membership:DataFolder={args[0]}", "--Membership:Bootstrap=true",
    "--Membership:Replicas:0:Id=a", $"--Membership:Replicas:0:Address={address}", "--Registry:EndPoint=127.0.0.1:0",
    $"--Registry:AdminTokens:0={Token}", $"--Registry:Secret={Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}",
];
for (var round = 1; round <= 2; round++)
{
    var builder = WebApplication.CreateEmptyBuilder(new() { Args = settings });
    builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
    builder.Services.AddMembership(builder.Configuration);
    builder.Services.AddRoutingCore().AddAuthorization().AddAuthentication().AddNodeSignatures();

    // Problem details have another writer when the host has this service.
    if (round == 2) builder.Services.AddProblemDetails();
    await using var host = builder.Build();
    Routes.Map(host);
    await host.StartAsync();

    var port = host.Services.GetRequiredService<RegistryServer>().EndPoint.Port;
    await using var client = new MembershipClient(new() { Cluster = "native", Replicas = [new("127.0.0.1", port)] }, ClientIdentity.AdminToken(Token));
    using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(32));
    var node = (await client.RegisterNodeAsync(key.PublicKey)).Require().Node;
    var created = await client.CreateNetworkAsync(new() { Creator = node, Name = $"round-{round}", JoinRule = JoinRule.Open, Enterprise = false });
    var read = await host.Services.GetRequiredService<IMembership>().GetMemberRoleAsync(created.Require().Network, node);
    (await client.As(ClientIdentity.Node(node, key)).GetNodeAsync(node)).Require();
    var first = await client.WatchAsync(created.Revision).FirstAsync();
    if (node.Value != round || read.Require().Role != Role.Owner || first is not WatchedEvent { Event: NetworkCreated })
        throw new InvalidOperationException($"Round {round} has seen node {node}, {read} and {first}.");
    await Routes.CheckAsync(new(host.Urls.Single()), key, node);
    await host.StopAsync();
}
