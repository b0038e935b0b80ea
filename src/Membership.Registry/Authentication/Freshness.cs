using Membership.State;

namespace Membership.Registry.Authentication;

/// <summary>Checks the time that a signature covers.</summary>
internal static class Freshness
{
    /// <summary>Returns <see cref="Code.Ok"/> for a time in Unix seconds that is near the replica's clock, or near cluster time if that is later.</summary>
    public static Code Check(long issuedAt, MembershipState state, TimeProvider time)
    {
        var ahead = (issuedAt * 1000) - Math.Max(state.ClusterTime, time.GetUtcNow().ToUnixTimeMilliseconds());
        return ahead < -state.Limits.FreshnessBehindMs ? Code.RequestExpired : ahead > state.Limits.FreshnessAheadMs ? Code.RequestFromFuture : Code.Ok;
    }
}
