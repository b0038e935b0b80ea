using Membership.Protocol.Requests;
using Membership.State;

namespace Membership.Protocol.Commands;

/// <summary>The members that a request has admitted and that are suspended, including those that wait for approval.</summary>
/// <remarks>
/// The flag is read from the state instead of being stored in the outcome. It therefore works on every state version, and a retry reports a suspension that
/// began after the first attempt.
/// </remarks>
internal sealed class SuspendedAdmissions
{
    private readonly Dictionary<NodeAddress, bool> _awaitsApproval = [];

    /// <summary>Returns true when the command or one of its steps is an admission.</summary>
    public static bool AreReportedBy(MutationCommand command) =>
        command.Steps.Count > 0 ? command.Steps.Any(AreReportedBy) : AdmittedBy(command.Mutation, results: default) is not null;

    /// <summary>Returns the suspended members, or null if there are none. The state must include the outcome's revision.</summary>
    public static SuspendedAdmissions? Find(MembershipState state, MutationCommand command, in Outcome outcome)
    {
        if (!outcome.IsOk || !state.Tables.HasSuspensions()) return null;
        SuspendedAdmissions? suspended = null;
        Check(command.Mutation, outcome.Results);
        foreach (var step in command.AppliedSteps(outcome.Transaction, shared: default) ?? []) Check(step.Mutation, step.Effects.Results);
        return suspended;

        void Check(Mutation mutation, MutationResults results)
        {
            if (AdmittedBy(mutation, results) is not { } member) return;

            // The member may have been removed since its admission, in which case its key pair carries the suspension.
            var pair = state.Tables.Nodes.TryGetValue(member.Node, out var node) ? node.PublicKey : mutation.RegisteredKey.GetValueOrDefault();
            if (!state.Tables.IsOrWillBeSuspended(member.Network, member.Node, pair)) return;
            suspended ??= new();
            suspended._awaitsApproval[member] = state.Tables.AwaitsApproval(member.Network, member.Node);
        }
    }

    public bool Contains(NodeAddress member) => _awaitsApproval.ContainsKey(member);

    public bool AwaitsApproval(NodeAddress member) => _awaitsApproval.GetValueOrDefault(member);

    private static NodeAddress? AdmittedBy(Mutation mutation, in MutationResults results) => mutation switch
    {
        EnrolNode enrolment => new(enrolment.Network, results.Node),
        JoinWithKey join => new(join.Network, join.Node),
        JoinNetwork join => new(join.Network, join.Node),
        RespondInvite { Accept: true } response => new(response.Network, response.Node),
        DecideJoinRequest { Approve: true } approval => new(approval.Network, approval.Target),
        SetMember set => new(set.Network, set.Target),
        _ => null,
    };
}
