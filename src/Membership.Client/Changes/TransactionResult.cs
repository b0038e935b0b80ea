using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>The answer to a <see cref="Transaction"/>.</summary>
/// <param name="Steps">The answer of each step, with the same type as the answer of the single command. It lacks the policies and rules of networks.</param>
public record TransactionResult(ImmutableArray<object> Steps)
{
    /// <summary>Returns the real id of a node that a step has registered or enrolled. Any other id is returned as it is.</summary>
    public NodeId IdOf(NodeId node) =>
        TransactionStep.StepOf(node) is { } step ? (Steps[step] as EnrolledNode)?.Node ?? ((NodeRegistration)Steps[step]).Node : node;

    /// <summary>Returns the id of a network that <see cref="Transaction.CreateNetwork"/> returned, or of an existing one.</summary>
    public NetworkId IdOf(NetworkRef network) => network.Step is { } step ? ((CreatedNetwork)Steps[step]).Network : network.Id;
}

/// <summary>The answer that a transaction would have. Its ids are not reserved.</summary>
/// <param name="Steps">The answer of each step.</param>
/// <param name="Events">The events that the transaction would have, as far as the caller may see them.</param>
public sealed record DryRunResult(ImmutableArray<object> Steps, ImmutableArray<WatchedEvent> Events) : TransactionResult(Steps);
