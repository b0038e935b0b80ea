namespace Membership.Replication;

/// <summary>The numbers of voters that a cluster can have.</summary>
internal static class VoterCounts
{
    /// <summary>The greatest number of voters.</summary>
    public const int Max = 5;

    /// <summary>Returns whether this number of replicas can found a cluster. An even number survives no more failures than one voter fewer.</summary>
    public static bool CanFound(int replicas) => replicas is 1 or 3 or Max;
}
