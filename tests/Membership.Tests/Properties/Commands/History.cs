using System.Buffers;
using System.Collections.Immutable;
using Membership.Events;
using Membership.State;

namespace Membership.Tests.Properties;

/// <summary>Commands that were applied to a new state with the limits of production, with all results. A history never changes.</summary>
internal sealed record History(MembershipState State, Names Names, long Clock, ImmutableList<Step> Steps)
{
    /// <summary>The leader's clock at the start, in Unix ms. Scenarios start at the same time.</summary>
    public const long Start = 1_735_689_600_000;

    public static History Empty => new(MembershipState.Founded("properties"), Names.None, Start, []);

    public IEnumerable<Command> Commands => Steps.Select(step => step.Command);

    /// <summary>The exception of the state machine in the last step. A history keeps it, so that FsCheck can shrink the commands that cause it.</summary>
    public Exception? Failure { get; private init; }

    public static History Of(IEnumerable<Command> commands) => commands.Aggregate(Empty, (history, command) => history.Then(command));

    /// <summary>Applies a command. A request with an unknown name is left out.</summary>
    public History Then(Command command)
    {
        if (Failure is not null) return this;
        var calls = Names.Resolve(command, State);
        if (command is Request or ForClubs && calls.IsEmpty) return this;

        var step = new Step(this, command, [.. calls.Select(Propose)], State);
        if (command is Advance or SendSnapshot) return this with { Clock = Clock + ((command as Advance)?.Ms ?? 0), Steps = Steps.Add(step) };
        try
        {
            var entry = command is Upgrade upgrade ? Encode(upgrade) : Encode(Clock, step.Proposals);
            var applied = StateMachine.Apply(State, State.AppliedIndex + 1, term: 1, new(entry));
            step = step with { Entry = entry, After = applied.State, Outcomes = applied.Outcomes, Events = applied.Events };
        }
        catch (Exception e)
        {
            return this with { Steps = Steps.Add(step), Failure = e };
        }

        var names = calls.Zip(step.Outcomes).Where(call => !call.Second.Repeated).Aggregate(Names, (known, call) => known.After(call.First, call.Second));
        return new(step.After, names, Clock, Steps.Add(step));
    }

    public static byte[] Encode(long time, IEnumerable<Proposal> proposals)
    {
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.Write(bytes, time, [.. proposals.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode())]);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns the commands as a scenario file without expected output.</summary>
    public override string ToString() => $"# {Steps.Count} commands\n{string.Join('\n', Commands.Select(command => $"{command}\n----\n"))}";

    private static byte[] Encode(Upgrade upgrade)
    {
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.WriteStateVersion(bytes, upgrade.Version);
        return bytes.WrittenSpan.ToArray();
    }

    // Each mutation raises the revision, so the revision gives a new id to each request that has none.
    private Proposal Propose(Call call, int position)
    {
        var id = call.Request.Id is not { } given ? new(1, State.Revision + (ulong)position + 1)
            : call.Request.HasKey ? RequestId.ForKey($"{given}")
            : new RequestId(2, (ulong)given);
        return new(id, new(id.Client, id.Sequence), call.Actor, call.Mutation) { IssuedAt = Start / 1000 + call.Request.Issued };
    }
}

/// <summary>One command of a history with its results.</summary>
internal sealed record Step(History Earlier, Command Command, ImmutableArray<Proposal> Proposals, MembershipState After)
{
    public MembershipState Before => Earlier.State;

    /// <summary>The log entry; null for a command that writes none.</summary>
    public byte[]? Entry { get; init; }

    public ImmutableArray<Outcome> Outcomes { get; init; } = [];

    public ImmutableArray<AppliedEvent> Events { get; init; } = [];

    /// <summary>True for a transaction that was rejected after one or more successful steps.</summary>
    public bool IsUndone => Outcomes is [{ Repeated: false, Transaction.FailedStep: > 0 }];

    /// <summary>Sends the steps of a transaction as single requests instead, each in an entry of its own. Stop at the first rejection.</summary>
    public IEnumerable<Step> OneByOne()
    {
        var (transaction, history) = ((Request)Command, Earlier);
        foreach (var request in transaction.Steps!) yield return (history = history.Then(request with { Sender = transaction.Sender })).Steps[^1];
    }

    /// <summary>Returns the steps of a successful transaction one by one. The last one ends in the transaction's state. Other commands are one part.</summary>
    public List<Step> Parts()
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

    public IEnumerable<T> Emitted<T>() => Events.Select(applied => applied.Event).OfType<T>();
}
