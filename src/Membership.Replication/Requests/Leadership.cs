namespace Membership;

/// <summary>One period in which this replica leads.</summary>
/// <remarks>
/// A replica learns with a delay that it no longer leads, for example after a pause of its process. So guard the effects of a leader's work: changes by
/// <see cref="Fence"/>, and other systems by <see cref="Term"/>.
/// </remarks>
/// <param name="Term">The fencing number. Each later leader of the cluster has a higher one, so another system can reject lower numbers.</param>
/// <param name="Ended">Cancelled when this replica stops leading, begins to hand leadership over, or stops.</param>
public sealed record Leadership(long Term, CancellationToken Ended)
{
    /// <summary>A condition for transactions. It fails unless the transaction comes before all changes of later leaders.</summary>
    public Condition Fence => Condition.LeaderTerm(Term);
}
