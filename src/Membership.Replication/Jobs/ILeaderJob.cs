namespace Membership;

/// <summary>Work that runs only on the leader. <c>AddMembershipLeaderJob</c> adds it to a host.</summary>
public interface ILeaderJob
{
    /// <summary>Runs once for each leadership of this replica. After an exception, the method is called again with a growing pause.</summary>
    /// <param name="leadership">The leadership. The method must return soon after <see cref="Leadership.Ended"/> is cancelled.</param>
    Task RunAsync(Leadership leadership);
}
