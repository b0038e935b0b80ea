using Membership.Replication;
using Membership.Replication.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>Reads the readiness of a replica.</summary>
internal static class ReplicaReadiness
{
    /// <summary>Runs the readiness check of a replica without a host.</summary>
    public static async Task<HealthCheckResult> CheckReadyAsync(this MembershipReplica replica)
    {
        var check = new ReplicaReadyCheck(replica);
        return await check.CheckHealthAsync(new() { Registration = new("ready", check, HealthStatus.Unhealthy, null) });
    }
}
