using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>Raises a fault when the log has failed. A replica that cannot write must leave the cluster.</summary>
internal sealed class LogMonitor(DurableLog log, FaultSignal fault)
{
    /// <summary>Waits until the log fails or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await log.WaitForFailureAsync(stop).ConfigureAwait(false);
        }
        catch (LogFailedException e)
        {
            fault.Raise(FaultOf(e));
        }
    }

    public static ReplicaFault FaultOf(LogFailedException failure)
    {
        var cause = failure.InnerException ?? failure;
        return cause is ReplicaFaultException known
            ? known.Fault
            : new(DiskFull.KindOf(cause, ReplicaFaultKind.LogFailed), $"The log has failed: {cause.Message}", cause);
    }
}
