using Membership.Replication.Certificates;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>The objects that the owner of a replica passes to its parts.</summary>
/// <param name="Options">The options.</param>
/// <param name="Time">The injected clock.</param>
/// <param name="Loggers">Creates the loggers.</param>
/// <param name="Meter">The instruments.</param>
/// <param name="Certificates">Watches the expiry of the certificates.</param>
/// <param name="Applied">Called for each applied entry. It must be quick and must not throw.</param>
internal sealed record ReplicaContext(
    MembershipReplicaOptions Options, TimeProvider Time, ILoggerFactory Loggers, ReplicaMeter Meter, CertificateMonitor Certificates,
    Action<AppliedEntry> Applied)
{
    /// <summary>Measures the used part of the connections or streams of clients. Returns null while the replica has no endpoint for clients.</summary>
    public required Func<int?> ConnectionsPercent { get; init; }

    public MachineHost MachineHost { get; init; } = new();

    /// <summary>The logger of the replica.</summary>
    public ILogger Logger { get; } = Loggers.CreateLogger(typeof(MembershipReplicaOptions).Namespace + ".MembershipReplica");
}
