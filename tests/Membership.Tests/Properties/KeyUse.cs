using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

/// <summary>A step in which a machine shows a live join key. A machine keeps its name when it gets another node.</summary>
internal sealed record KeyUse(Step Step, string Machine, NetworkId Network, JoinKeyAnswer Key)
{
    /// <summary>The machine's node after a successful step.</summary>
    public NodeId Node => Step.Proposals[0].Mutation is JoinWithKey request ? request.Node : Step.Outcomes[0].Results.Node;

    /// <summary>The earlier successful uses of this key by this machine.</summary>
    public IEnumerable<KeyUse> Admissions => Step.Earlier.Steps.Where(step => step.Outcomes is [{ IsOk: true }]).Select(Of).OfType<KeyUse>()
        .Where(use => use.Machine == Machine && use.Key.Id == Key.Id);

    public bool IsSpent => Find(Step.After, Network, Key.Id)?.Used != Key.Used;

    public bool IsOfMember => Step.Before.Member(Network, Node) is not null;

    public static KeyUse? Of(Step step) => step.Proposals switch
    {
        [{ Mutation: EnrolNode request }] => Of(step, ((Request)step.Command).NewName!, request.Network, request.KeyId),
        [{ Mutation: JoinWithKey request }] => Of(step, step.Earlier.Names.Of(request.Node), request.Network, request.KeyId),
        _ => null,
    };

    private static KeyUse? Of(Step step, string machine, NetworkId network, uint id) =>
        Find(step.Before, network, id) is { } key ? new(step, machine, network, key) : null;

    private static JoinKeyAnswer? Find(MembershipState state, NetworkId network, uint id) =>
        state.AsAdmin().ListJoinKeys(network).Answer?.FirstOrDefault(key => key.Id == id);
}
