using Membership.State;

namespace Membership.Legacy;

/// <summary>Notes which members still need their enrolment steps, and since when the renewals of permanent nodes are recorded.</summary>
internal static class Version15Migration
{
    public static void Run(Draft state)
    {
        if (!state.Tables.Nodes.IsEmpty) state.PutSeen(NodeId.Nobody, state.Now);
        foreach (var (member, _) in state.Tables.Suspensions)
        {
            if (!state.Tables.AwaitsApproval(member.Network, member.Node)) continue;
            var name = UsedKeys.LastEnrolling(state.GetNode(member.Node), member.Network)?.Name ?? default;
            state.PutPending(member, new(new(name.Id, state.TryGetJoinKey(name, out var key) ? key.Label : ""), IsFromUpgrade: true));
        }
    }
}
