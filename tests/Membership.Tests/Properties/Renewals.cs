using Membership.Queries;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

/// <summary>Finds the renewals of a step from its request and outcome.</summary>
internal static class Renewals
{
    /// <summary>Returns the node that a single request has renewed; null for none. Pass the steps of a successful transaction one by one.</summary>
    public static NodeId? NodeOf(Step step) => step switch
    {
        { Outcomes: not [{ Repeated: false }] } => null,
        { Outcomes: [{ IsOk: false }] } => OfSuspendedEnrolment(step),
        { Proposals: [{ Mutation: RenewNode or EnrolNode }] } => step.Outcomes[0].Results.Node,
        { Proposals: [{ Mutation: SetNodeEphemeral set, Actor.Kind: ActorKind.Node }] } => set.Node,
        _ => null,
    };

    /// <summary>Returns the node whose enrolment was rejected as suspended, alone or in a transaction; null for none.</summary>
    public static NodeId? OfSuspendedEnrolment(Step step)
    {
        if (step.After.Version < 14) return null;
        if (step is not { Proposals: [var proposal], Outcomes: [{ Code: Code.Suspended, Repeated: false } outcome] }) return null;
        if (proposal.Actor.Kind is not (ActorKind.Admin or ActorKind.Key)) return null;

        var rejected = proposal.Mutation is RunTransaction all ? all.Steps[outcome.Transaction!.FailedStep!.Value].Mutation : proposal.Mutation;
        if (rejected is not EnrolNode enrolment) return null;
        return step.After.AsAdmin().ListAllNodes(new NodeSelection(enrolment.PublicKey)).Answer!.Items.SingleOrDefault()?.Address.Node;
    }
}
