using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>The result of a <see cref="Transaction"/>.</summary>
/// <param name="Steps">The result of each step, with the same type as the result of the single command. It lacks the policies and rules of networks.</param>
public record TransactionResult(ImmutableArray<object> Steps)
{
    private readonly Uncompared<int> _tag;

    /// <summary>The tag of the transaction's <see cref="StandIns"/>; 0 when a fake has made the result.</summary>
    internal int Tag { get => _tag.Value; init => _tag = new(value); }

    /// <summary>Returns the real id of a node that a step has registered or enrolled. The id of an existing node is returned as it is.</summary>
    /// <exception cref="ArgumentException">The id is a placeholder of another transaction.</exception>
    public NodeId IdOf(NodeId node) => StandIns.Read(node) is not var (step, tag) ? node : AnswerOf(step, tag, nameof(node)) switch
    {
        EnrolledNode enrolled => enrolled.Node,
        var registered => ((NodeRegistration)registered).Node,
    };

    /// <summary>Returns the id of a network that <see cref="Transaction.CreateNetwork"/> returned, or of an existing one.</summary>
    /// <exception cref="ArgumentException">The network is a placeholder of another transaction.</exception>
    public NetworkId IdOf(NetworkRef network) => network.Step is { } step ? ((CreatedNetwork)AnswerOf(step, network.Tag, nameof(network))).Network : network.Id;

    /// <inheritdoc/>
    public virtual bool Equals(TransactionResult? other) => RecordContent<TransactionResult>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<TransactionResult>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<TransactionResult>.Print(this);

    private object AnswerOf(int step, int tag, string argument) =>
        tag == Tag || tag == 0 || Tag == 0 ? Steps[step] : throw new ArgumentException("The placeholder id belongs to another transaction.", argument);
}

/// <summary>The result that a transaction would have. Its ids are not reserved.</summary>
/// <param name="Steps">The result of each step.</param>
/// <param name="Events">The events that the transaction would have, as far as the caller may see them.</param>
public sealed record DryRunResult(ImmutableArray<object> Steps, ImmutableArray<WatchedEvent> Events) : TransactionResult(Steps)
{
    /// <inheritdoc/>
    public bool Equals(DryRunResult? other) => RecordContent<DryRunResult>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<DryRunResult>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<DryRunResult>.Print(this);
}
