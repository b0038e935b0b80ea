namespace Membership.Replication.Raft;

/// <summary>The reasons why a replica must not lead.</summary>
[Flags]
internal enum IneligibilityReason
{
    /// <summary>The replica may lead.</summary>
    None = 0,

    /// <summary>The replica's clock is wrong.</summary>
    Clock = 1,

    /// <summary>The replica's state is wrong.</summary>
    Divergence = 2,

    /// <summary>The replica's disk does not answer.</summary>
    Disk = 4,
}

/// <summary>
/// Keeps a replica with a known defect from standing for election. The replica still votes. Without this class, such a replica could win every election and
/// give up leadership each time, so that the cluster would have no leader.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ElectionEligibility(Elections elections)
{
    private int _reasons;

    /// <summary>True when there is no reason against a leadership of this replica.</summary>
    public bool IsEligible => Volatile.Read(ref _reasons) == (int)IneligibilityReason.None;

    /// <summary>Gives up leadership, and does not stand for election until the reason is gone.</summary>
    public Task RefuseAsync(IneligibilityReason reason, CancellationToken token)
    {
        Interlocked.Or(ref _reasons, (int)reason);
        return elections.StepDownAsync(token);
    }

    /// <summary>Removes a reason. The replica stands for election again when no other reason is left.</summary>
    public void Allow(IneligibilityReason reason) => Interlocked.And(ref _reasons, ~(int)reason);
}
