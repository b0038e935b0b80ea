using Microsoft.Extensions.Hosting;
using PortedRegistry;

await using var host = RegistryHost.CreateBuilder(args).Build();
return await host.RunReplicaAsync();
