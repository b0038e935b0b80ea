using Membership.Simulator.World;

namespace Membership.Simulator.Cluster;

/// <summary>The conditions of one run. Each seed has its own mix, because a fault that needs one condition often hides under another.</summary>
internal sealed record Setting
{
    private const int PatientLimitMs = 10_000;

    public Setting(Chance chance, bool hasReaders)
    {
        Founders = chance.Pick(1, 3, 3, 3, 5, 5, 5);
        NetworkMsMax = chance.Pick(1, 5, 25);
        WriteMsMax = chance.Pick(1, 10, 40);
        SnapshotBytes = chance.Pick(64 << 10, 64 << 10, 256 << 10, 64 << 20);
        CheckpointEntries = chance.Pick(16, 1_024);
        SlowDisksMs = chance.OneIn(6) ? chance.Next(100, 1_001) : 0;
        HasLargestChanges = Founders == 3 && SlowDisksMs == 0 && chance.OneIn(20);
        if (HasLargestChanges) (NetworkMsMax, SnapshotBytes) = (1, 64 << 20);
        RequestLimitMs = SlowDisksMs > 0 || HasLargestChanges ? PatientLimitMs : chance.Pick(500, 2_000, PatientLimitMs);
        HasLargeEntries = chance.OneIn(3);
        ChangesVoters = (Founders == 1 || chance.OneIn(2)) && !HasLargestChanges;
        Readers = hasReaders ? chance.Pick(1, 2, 2, 3) : 0;
        HasReaderCircle = Readers > 1 && chance.OneIn(4);
    }

    /// <summary>The number of replicas that found the cluster.</summary>
    public int Founders { get; }

    /// <summary>The longest usual time of a message beyond the first millisecond.</summary>
    public int NetworkMsMax { get; init; }

    /// <summary>The longest usual time of a write.</summary>
    public int WriteMsMax { get; init; }

    public long SnapshotBytes { get; }

    public int CheckpointEntries { get; }

    /// <summary>The time of a write on all voters during the lasting faults; 0 when the disks keep their speed.</summary>
    public int SlowDisksMs { get; }

    public int RequestLimitMs { get; }

    /// <summary>Whether clients wait as long as by default. Only then can a leader serve them over slow links, or with a slow processor.</summary>
    public bool HasPatientClients => RequestLimitMs == PatientLimitMs;

    /// <summary>Whether the lasting faults are replaced by the largest changes, on links of the documented speed for three voters.</summary>
    public bool HasLargestChanges { get; }

    /// <summary>Whether a client writes entries that fill a Raft request or exceed it.</summary>
    public bool HasLargeEntries { get; }

    /// <summary>Whether the operator adds, removes and replaces voters.</summary>
    public bool ChangesVoters { get; }

    /// <summary>The number of readers. Each reader but the first prefers to copy the log from the reader before it.</summary>
    public int Readers { get; }

    /// <summary>Whether the first reader prefers the last one.</summary>
    public bool HasReaderCircle { get; }
}
