using Membership.FaultReplica;
using Membership.Server.Hosting;
using Microsoft.Extensions.DependencyInjection;

if (args is [FencedJob.Argument, .. var others]) return await ReplicaProgram.RunAsync(others, services => services.AddMembershipLeaderJob<FencedJob>("fenced"));

using var replica = new OrderedReplica(args);
return await replica.RunAsync();
