using System.Collections.Immutable;
using Membership.Events;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>One command of a history with its results.</summary>
public sealed record Step
{
    internal Step(History earlier, Command command, ImmutableArray<Proposal> proposals, MembershipState after) =>
        (Earlier, Command, Proposals, After) = (earlier, command, proposals, after);

    /// <summary>The state before the command.</summary>
    public MembershipState Before => Earlier.State;

    /// <summary>The state after the command.</summary>
    public MembershipState After { get; internal init; }

    /// <summary>The requests of the command. A command that moves the clock or raises the state version has none.</summary>
    public ImmutableArray<Proposal> Proposals { get; }

    /// <summary>The outcome of each of the <see cref="Proposals"/>.</summary>
    public ImmutableArray<Outcome> Outcomes { get; internal init; } = [];

    /// <summary>The events of the command, as a subscriber receives them.</summary>
    public ImmutableArray<AppliedEvent> Events { get; internal init; } = [];

    internal History Earlier { get; }

    internal Command Command { get; }

    /// <summary>The log entry; null for a command that writes none.</summary>
    internal byte[]? Entry { get; init; }

    /// <summary>True for a transaction that was rejected after one or more successful steps.</summary>
    internal bool IsUndone => Outcomes is [{ Repeated: false, Transaction.FailedStep: > 0 }];

    /// <summary>Returns the state after unreadable bytes in place of the request. They take a revision, and change nothing else.</summary>
    internal MembershipState Unreadable() => Earlier.Then((Request)Command with { IsUnreadable = true }).State;

    /// <summary>Sends the steps of a transaction as single requests instead, each in an entry of its own. Stop at the first rejection.</summary>
    internal IEnumerable<Step> OneByOne()
    {
        var (transaction, history) = ((Request)Command, Earlier);
        foreach (var request in transaction.Steps!) yield return (history = history.Then(request with { Sender = transaction.Sender })).Steps[^1];
    }

    /// <summary>Returns the steps of a successful transaction one by one. The last one ends in the transaction's state. Other commands are one part.</summary>
    internal List<Step> Parts()
    {
        if (Outcomes is not [{ IsOk: true, Repeated: false, Transaction.Steps.Length: > 0 }]) return [this];
        var parts = OneByOne().ToList();
        parts[^1] = parts[^1] with { After = After };
        return parts;
    }

    /// <summary>Returns the mutations of a type with their outcomes.</summary>
    public IEnumerable<(T Mutation, Outcome Outcome)> Sent<T>()
        where T : Mutation =>
        Proposals.Zip(Outcomes).Where(sent => sent.First.Mutation is T).Select(sent => ((T)sent.First.Mutation, sent.Second));

    /// <summary>Returns true when a mutation of the type had the code, and meets the condition.</summary>
    public bool Had<T>(Code code, Func<T, bool>? condition = null)
        where T : Mutation =>
        Sent<T>().Any(sent => sent.Outcome.Code == code && (condition?.Invoke(sent.Mutation) ?? true));

    /// <summary>Returns the events of a type.</summary>
    public IEnumerable<T> Emitted<T>() => Events.Select(applied => applied.Event).OfType<T>();

    /// <summary>Returns the command as readable text.</summary>
    public override string ToString() => Command.ToString();
}
