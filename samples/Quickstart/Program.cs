using Membership;
using Membership.Client;

var builder = WebApplication.CreateBuilder(args);
builder.AddDevelopmentMembership();
await using var host = builder.Build();
await host.StartAsync();

var membership = host.Services.GetRequiredService<IMembership>();
var owner = (await membership.RegisterNodeAsync(PublicKey.Parse("jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4="))).Require().Node;
var laptop = (await membership.RegisterNodeAsync(PublicKey.Parse("W8ILsx+V7DDARHlA472vO1cy8ryzSJRLzRY61rxqXfQ="))).Require().Node;

(await membership.CreateNetworkAsync(new() { Creator = owner, Name = "ops" })).Require();
var ops = (await membership.FindNetworkAsync("ops"))!.Network;
(await membership.SetMemberAsync(ops, laptop, Role.Member)).Require();

await foreach (var member in membership.EnumerateNodesAsync(ops))
    Console.WriteLine($"{member.Address} {member.Role}");
await host.StopAsync();
