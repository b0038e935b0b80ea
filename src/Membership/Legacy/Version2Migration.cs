using Membership.State;

namespace Membership.Legacy;

/// <summary>Initializes the time floor at the upgrade to state version 2.</summary>
internal static class Version2Migration
{
    public static void Run(Draft state) => state.Header.TimeFloor = MayHaveSignedRequests(state) ? state.Now : 0;

    // In the first minutes of a cluster no session has expired yet, so the sessions show whether any request was signed.
    private static bool MayHaveSignedRequests(Draft state)
    {
        if (state.Now - state.Header.FoundedAt > state.Limits.SessionTtlMs || state.Header.SessionFloorTime > 0) return true;
        foreach (var (_, session) in state.Tables.Sessions)
        {
            if (session.GreatestIssuedAt > 0) return true;
        }

        return false;
    }
}
