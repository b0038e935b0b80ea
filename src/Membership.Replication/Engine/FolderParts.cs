using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;

namespace Membership.Replication.Engine;

/// <summary>The locked data folder, and the parts that exist before the snapshots and the log are opened.</summary>
internal sealed class FolderParts
{
    /// <summary>Locks the data folder.</summary>
    public FolderParts(ReplicaContext context, ReplicaLifetime lifetime)
    {
        var options = context.Options;
        Folder = options.OpenFolder();
        lifetime.OnClose(Folder.Dispose);
        Disk = new(Folder.ProbeFile, context.Time);
        FailedWrites = new(context.Time, context.Logger);
        Quarantine = new(new(Folder.DivergedFile), context.Logger);
        lifetime.OnClose(Quarantine.Dispose);
        Store = new(MembershipState.Founded(options.ClusterId, options.Limits));
    }

    public DataFolder Folder { get; }

    public DiskProbe Disk { get; }

    public FailedWrites FailedWrites { get; }

    /// <summary>Prevents the replica from serving a state that may be wrong.</summary>
    public StateQuarantine Quarantine { get; }

    /// <summary>The state. It is empty until <see cref="StorageParts"/> has loaded the snapshot.</summary>
    public MembershipStore Store { get; }
}
