using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Registry.Handling;

/// <summary>Stock Pilot clients connect any two members, so a suspension, a wait for approval or a peer rule would succeed and cut nobody off.</summary>
/// <remarks>The caller confirms this in the audit reason, which every entry point has, and which records the decision.</remarks>
internal static class UnenforcedRestrictions
{
    private const string Confirmation = "stock clients ignore this";

    private static readonly ErrorAnswer Unconfirmed = ErrorAnswer.From(RequestFault.Argument(Field.AuditReason.Name) with
    {
        Problem = $"must contain '{Confirmation}' (--reason, WithAuditReason), because Pilot's clients enforce no suspensions, approvals or peer rules",
    });

    /// <summary>Returns the error for a restriction that its caller has not confirmed; otherwise null.</summary>
    public static ErrorAnswer? FindUnconfirmed(Command command)
    {
        if (command is not MutationCommand { IsDryRun: false, Mutation: var mutation } || !Restricts(mutation)) return null;
        return mutation.AuditReason?.Contains(Confirmation, StringComparison.OrdinalIgnoreCase) is true ? null : Unconfirmed;
    }

    private static bool Restricts(Mutation mutation) => mutation switch
    {
        SetNodeSuspended node => node.Suspended,
        SetMemberSuspended member => member.Suspended,
        CreateJoinKey key => key.RequiresApproval,
        SetPeerRules set => !set.Rules.Connects([], []),
        RunTransaction transaction => transaction.Steps.Any(step => Restricts(step.Mutation)),
        _ => false,
    };
}
