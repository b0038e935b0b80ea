namespace Membership.Protocol.Answers;

/// <summary>The number of further failures that a cluster survives.</summary>
/// <param name="Voters">The number of voters in the cluster's configuration. A majority of them must work.</param>
/// <param name="HealthyVoters">The number of voters that respond, have their vote and report no problem.</param>
public sealed record FaultTolerance(int Voters, int HealthyVoters)
{
    /// <summary>The number of healthy voters that can fail while the cluster still serves. It is also 0 when no majority is healthy.</summary>
    public int Failures => Math.Max(0, HealthyVoters - Majority);

    private int Majority => Voters / 2 + 1;

    /// <summary>Describes the figures for operators.</summary>
    public override string ToString() => Failures switch
    {
        _ when HealthyVoters < Majority => "The cluster has no healthy majority.",
        0 => "The cluster survives no further failure.",
        1 => "The cluster survives 1 more failure.",
        var several => $"The cluster survives {several} more failures.",
    } + $" Healthy voters: {HealthyVoters} of {Voters}.";

    /// <summary>Counts the voters among these replicas. Returns null when there is none.</summary>
    /// <param name="replicas">For each replica: whether the configuration names it, whether it leads or follows, and the number of its problems.</param>
    internal static FaultTolerance? Of(IEnumerable<(bool IsVoter, bool TakesPart, int Problems)> replicas) =>
        replicas.Where(replica => replica.IsVoter).ToList() is { Count: > 0 } voters
            ? new(voters.Count, voters.Count(voter => voter is { TakesPart: true, Problems: 0 }))
            : null;
}
