using Membership.FaultReplica;
using Microsoft.Extensions.DependencyInjection;
using RegistryReplica;

if (args is [FencedJob.Argument, .. var others]) return await ReplicaProgram.RunAsync(others, services => services.AddMembershipLeaderJob<FencedJob>("fenced"));

using var replica = new OrderedReplica(args);
return await replica.RunAsync();
