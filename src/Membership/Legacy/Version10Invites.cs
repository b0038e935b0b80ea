using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 10, an inviter's limit counts its live invites in all networks together.</summary>
internal static class Version10Invites
{
    public static bool IsAtLimit(Draft state, NodeId inviter) => state.CountLiveSent(inviter) >= state.Limits.InvitesByInviterMax;
}
