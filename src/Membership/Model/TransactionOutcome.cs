using System.Collections.Immutable;
using System.ComponentModel;

namespace Membership;

/// <summary>The part of an <see cref="Outcome"/> that only a transaction has.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransactionOutcome
{
    /// <summary>The results of the steps in order; empty when the transaction was rejected.</summary>
    public ImmutableArray<MutationResults> Steps { get; init; } = [];

    /// <summary>The index of the step that was rejected, from 0; null when no step was rejected.</summary>
    public int? FailedStep { get; init; }

    /// <summary>The index of the condition that failed, from 0; null when no condition failed.</summary>
    public int? FailedCondition { get; init; }

    /// <summary>Returns true when all properties are equal, including the results of each step.</summary>
    public bool Equals(TransactionOutcome? other) =>
        other is not null && FailedStep == other.FailedStep && FailedCondition == other.FailedCondition && Steps.AsSpan().SequenceEqual(other.Steps.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => Steps.Length ^ (FailedStep ?? 0) << 10 ^ (FailedCondition ?? 0) << 20;
}
