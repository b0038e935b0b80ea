using System.Buffers;
using System.Collections.Immutable;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>Commands that were applied to a new state with the limits of production, with all results. A history never changes.</summary>
public sealed record History
{
    /// <summary>The leader's clock at the start, in Unix ms. Scenarios start at the same time.</summary>
    internal const long Start = 1_735_689_600_000;

    private History(MembershipState state, Names names, long clock, ImmutableList<Step> steps) => (State, Names, Clock, Steps) = (state, names, clock, steps);

    /// <summary>The state after the last step.</summary>
    public MembershipState State { get; }

    /// <summary>One step for each command, in order.</summary>
    public ImmutableList<Step> Steps { get; private init; }

    // A wait stands for time in which the cluster runs, so it must not look like the leap of a clock.
    internal static History Empty => new(MembershipState.Founded("properties", Limits.Production with { HoldGapMinMs = long.MaxValue }), Names.None, Start, []);

    internal Names Names { get; }

    /// <summary>The leader's clock, in Unix ms.</summary>
    internal long Clock { get; private init; }

    internal IEnumerable<Command> Commands => Steps.Select(step => step.Command);

    /// <summary>The exception of the state machine in the last step. A history keeps it, so that FsCheck can shrink the commands that cause it.</summary>
    internal Exception? Failure { get; private init; }

    internal static History Of(IEnumerable<Command> commands) => commands.Aggregate(Empty, (history, command) => history.Then(command));

    /// <summary>Applies a command. A request with an unknown name is left out.</summary>
    internal History Then(Command command)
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

    internal static byte[] Encode(long time, IEnumerable<Proposal> proposals)
    {
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.Write(bytes, time, [.. proposals.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode())]);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns the commands as readable text. It is a scenario file without expected output.</summary>
    public override string ToString() =>
        $"# {Steps.Count} commands\nreset {nameof(Limits.HoldGapMinMs)}={State.Limits.HoldGapMinMs}\n----\n\n"
        + string.Join('\n', Commands.Select(command => $"{command}\n----\n"));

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
