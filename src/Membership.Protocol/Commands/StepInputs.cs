using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Commands;

/// <summary>Completes the steps of a transaction in order. A step that joins a network uses the join token that an earlier step has set, if there is one.</summary>
internal sealed class StepInputs(IProposalInputs inputs) : IProposalInputs
{
    // A network is identified by the step that creates it, or else by its id.
    private readonly Dictionary<(int? Step, NetworkId Id), TokenVerifier> _joinTokens = [];
    private int? _networkFrom;

    public string ClusterId => inputs.ClusterId;

    public static RunTransaction Complete(RunTransaction transaction, IReadOnlyList<MutationCommand> commands, IProposalInputs inputs)
    {
        var ofSteps = new StepInputs(inputs);
        return transaction with { Steps = [.. transaction.Steps.Select((step, i) => step with { Mutation = ofSteps.Complete(commands[i], step, i) })] };
    }

    (uint Id, TokenVerifier Verifier) IProposalInputs.MakeJoinKey() => inputs.MakeJoinKey();

    TokenMac IProposalInputs.MakeProof(JoinKeyText key) => inputs.MakeProof(key);

    public TokenVerifier MakeVerifier(string token) => inputs.MakeVerifier(token);

    public TokenProof? MakeProof(NetworkId network, string token) =>
        _joinTokens.TryGetValue((_networkFrom, network), out var verifier) ? inputs.MakeProofFor(verifier, token)
        : _networkFrom is null ? inputs.MakeProof(network, token)
        : null;

    public TokenProof? MakeProofFor(TokenVerifier verifier, string token) => inputs.MakeProofFor(verifier, token);

    private Mutation Complete(MutationCommand command, TransactionStep step, int index)
    {
        _networkFrom = step.NetworkFrom;
        var mutation = command.ReplaceTokens(this);
        if (mutation is CreateNetwork { JoinToken: { } first }) _joinTokens[(index, TransactionStep.NewNetwork)] = first;
        if (mutation is SetJoinRule { Token: { } replaced } rule) _joinTokens[(step.NetworkFrom, rule.Network)] = replaced;
        return mutation;
    }
}
