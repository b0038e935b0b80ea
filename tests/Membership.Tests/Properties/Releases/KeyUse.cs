using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>A step in which a machine shows a live join key. A machine keeps its name when it gets another node.</summary>
internal sealed record KeyUse(Step Step, string Machine, NetworkId Network, JoinKeyAnswer Key)
{
    /// <summary>The machine's node after the step.</summary>
    public NodeId Node => Step.Proposals[0].Mutation is JoinWithKey request ? request.Node : Step.Outcomes[0].Results.Node;

    /// <summary>The earlier uses in which this key has admitted this machine.</summary>
    public IEnumerable<KeyUse> Admissions => Step.Earlier.Steps.Select(Of).OfType<KeyUse>()
        .Where(use => use.Machine == Machine && use.Key.Id == Key.Id && use.IsSpent);

    public bool IsSpent => Find(Step.After, Network, Key.Id)?.Used != Key.Used;

    public static KeyUse? Of(Step step) => step.Proposals switch
    {
        [{ Mutation: EnrolNode request }] => Of(step, ((Request)step.Command).NewName!, request.Network, request.KeyId),
        [{ Mutation: JoinWithKey request }] => Of(step, step.Earlier.Names.Of(request.Node), request.Network, request.KeyId),
        _ => null,
    };

    /// <summary>Returns how the node that this key has admitted last has left the network; null if it has not.</summary>
    public Departure? LastDeparture()
    {
        if (Admissions.LastOrDefault()?.Node is not { } node) return null;
        var steps = Step.Earlier.Steps;
        if (steps.FindLast(step => step.Before.Member(Network, node) is not null && step.After.Member(Network, node) is null) is not { } left) return null;

        var isDeregistered = steps.Exists(step => step.Had<DeregisterNode>(Code.Ok, request => request.Node == node) && IsByOther(step, node));
        return new(isDeregistered || IsByOther(left, node), ImposedExpiries.Of(left.Before, Network, node).Fixed);
    }

    private static bool IsByOther(Step step, NodeId node) => step.Proposals is [var proposal] && proposal.Actor.Node != node;

    private static KeyUse? Of(Step step, string machine, NetworkId network, uint id) =>
        Find(step.Before, network, id) is { } key ? new(step, machine, network, key) : null;

    private static JoinKeyAnswer? Find(MembershipState state, NetworkId network, uint id) =>
        state.AsAdmin().ListJoinKeys(network).Answer?.FirstOrDefault(key => key.Id == id);

    /// <summary>Whether another caller has removed a member, and the fixed expiry that other callers had set for it.</summary>
    public sealed record Departure(bool IsRemoval, long Expiry);
}
