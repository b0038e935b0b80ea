namespace Membership.Client;

/// <summary>Explains the rejections whose usual remedy is a call that a machine cannot make.</summary>
internal static class MachineRemedies
{
    private const string Restored = "This machine's key is older than its node's, as after the folder was restored from a backup or copied.";

    /// <param name="rejection">The host's rejection.</param>
    /// <param name="node">The node that it names; null for none.</param>
    /// <param name="isEnrolment">True for the response to an enrolment.</param>
    public static MembershipRequestException Explain(Rejection rejection, NodeId? node, bool isEnrolment) =>
        new(rejection, requestId: null, RemedyOf(rejection.Code, node, isEnrolment));

    private static string? RemedyOf(Code? code, NodeId? node, bool isEnrolment) => code switch
    {
        Code.UnknownSigner when node is not null =>
            $"{Restored} Put the newer node.key back. Or have an admin deregister node {node}, delete node.key, and enrol with a join key.",
        Code.KeyInUse when isEnrolment => $"{Restored} Put the newer node.key back, or delete node.key to enrol as a new node.",
        Code.JoinTokenInvalid when isEnrolment =>
            "The join key is wrong, expired, used up or revoked, or does not admit this machine. Ask an admin for a new one. Hosts log the cause as event 308.",
        Code.ApprovalPending when isEnrolment => "Ask an admin to approve this machine.",
        Code.WrongCluster =>
            "If this machine should move to that registry, stop it, delete node.state or omit SavedState, and start it with a join key of that registry.",
        _ => null,
    };
}
