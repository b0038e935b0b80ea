using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>Warns about <c>Bootstrap</c> outside development, because a cluster that is bootstrapped twice issues the same ids again.</summary>
internal static class BootstrapWarnings
{
    public static void OnCreatedCluster(MembershipReplicaOptions options, DataFolder folder, ILogger logger)
    {
        if (!options.IsForDevelopment) logger.CreatedEmptyCluster(options.ClusterId, folder.Path);
    }

    public static void OnExistingCluster(MembershipReplicaOptions options, ILogger logger)
    {
        if (options is { Bootstrap: true, IsForDevelopment: false }) logger.BootstrapIsStillSet(options.ClusterId);
    }
}
