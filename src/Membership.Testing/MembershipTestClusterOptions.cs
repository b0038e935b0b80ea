using Membership.Registry;
using Membership.Replication;
using Microsoft.Extensions.Logging;

namespace Membership.Testing;

/// <summary>Configures a <see cref="MembershipTestCluster"/>.</summary>
public sealed class MembershipTestClusterOptions
{
    /// <summary>The logger factory for all replicas, or null to disable logging.</summary>
    public ILoggerFactory? Loggers { get; init; }

    /// <summary>Configures a replica each time it starts. Do not change its id, addresses, data folder or election timeouts.</summary>
    public Action<MembershipReplicaOptions>? ConfigureReplica { get; init; }

    /// <summary>Configures the registry that serves the test cluster's clients. It does not affect a host's own options.</summary>
    public Action<RegistryOptions>? ConfigureRegistry { get; init; }
}
