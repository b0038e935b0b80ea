using HostPackages;
using Membership;
using Membership.Client;
using MessagePack;

// Serializes a type of its own with MessagePack, in the process in which a replica writes its log with the private copy.
var builder = Host.CreateApplicationBuilder(["--environment=Development", "--Logging:LogLevel:Default=Error"]);
builder.AddDevelopmentMembership();
using var host = builder.Build();
await host.StartAsync();
var membership = host.Services.GetRequiredService<IMembership>();
var team = new Team((await membership.CreateNetworkAsync(new() { Name = "fleet" })).Require().Network.Value, "fleet");

#if SOURCE_GENERATOR
// These options have no reflection fallback, so they fail unless the generator has written a formatter.
var options = MessagePackSerializerOptions.DefaultAot;
#else
var options = MessagePackSerializerOptions.Standard;
#endif
var copy = MessagePackSerializer.Deserialize<Team>(MessagePackSerializer.Serialize(team, options), options);
if (copy != team || (await membership.FindNetworkAsync(copy.Name))?.Network.Value != copy.Network)
    throw new InvalidOperationException($"{team} became {copy}.");
Console.WriteLine($"ok      MessagePack {typeof(MessagePackSerializer).Assembly.GetName().Version}");
await host.StopAsync();
