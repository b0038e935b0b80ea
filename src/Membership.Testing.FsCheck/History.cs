using System.Buffers;
using System.Collections.Immutable;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>Commands that were applied to a new state with the limits of production, with all results. A history never changes.</summary>
public sealed record History
{
    /// <summary>The leader's clock at the start, in Unix ms. Scenarios start at the same time.</summary>
    internal const long Start = 1_735_689_600_000;

    /// <summary>The bytes of an unreadable request.</summary>
    internal static readonly byte[] NoProposal = [0xC1, 0x00, 0xFF];

    private History(MembershipState state) => State = state;

    /// <summary>The state after the last step.</summary>
    public MembershipState State { get; private init; }

    /// <summary>One step for each command, in order.</summary>
    public ImmutableList<Step> Steps { get; private init; } = [];

    // A wait stands for time in which the cluster runs, so it must not look like the leap of a clock.
    internal static History Empty { get; } = Founded(Limits.Production with { HoldGapMinMs = long.MaxValue });

    internal Names Names { get; private init; } = Names.None;

    /// <summary>The leader's clock, in Unix ms.</summary>
    internal long Clock { get; private init; } = Start;

    /// <summary>The term of the next entry.</summary>
    internal long Term { get; private init; } = 1;

    /// <summary>The limits that differ from those of production.</summary>
    internal IEnumerable<PropertyInfo> ChangedLimits => typeof(Limits).GetProperties(BindingFlags.Instance | BindingFlags.Public)
        .Where(limit => !Equals(limit.GetValue(State.Limits), limit.GetValue(Limits.Production)));

    internal IEnumerable<Command> Commands => Steps.Select(step => step.Command);

    /// <summary>The exception of the state machine in the last step. A history keeps it, so that FsCheck can shrink the commands that cause it.</summary>
    internal Exception? Failure { get; private init; }

    internal static History Founded(Limits limits) => new(MembershipState.Founded("properties", limits));

    internal static History Of(IEnumerable<Command> commands) => Of(Empty.State.Limits, commands);

    internal static History Of(Limits limits, IEnumerable<Command> commands) => commands.Aggregate(Founded(limits), (history, command) => history.Then(command));

    /// <summary>Returns true when the state version has the mutations of a command, with all their fields. The steps of a transaction do not count.</summary>
    internal bool Supports(Command command) =>
        Names.Resolve(command, State).All(call => (call.Mutation is RunTransaction ? new RunTransaction([]) : call.Mutation).SinceVersion() <= State.Version);

    /// <summary>Applies a command. A request with an unknown name is left out.</summary>
    internal History Then(Command command)
    {
        if (Failure is not null) return this;
        var calls = Names.Resolve(command, State);
        if (calls.IsEmpty && command.Requests.Any()) return this;

        var step = new Step(this, command, [.. calls.Select(Propose)], State);
        if (!command.WritesEntry)
            return this with { Clock = Clock + ((command as Advance)?.Ms ?? 0), Term = (command as BeginTerm)?.Term ?? Term, Steps = Steps.Add(step) };

        try
        {
            var entry = command is Setting setting ? setting.Encode() : Encode(Clock, calls.Zip(step.Proposals, Encode));
            var applied = StateMachine.Apply(State, State.AppliedIndex + 1, Term, new(entry));
            step = step with { Entry = entry, After = applied.State, Outcomes = applied.Outcomes, Events = applied.Events };
        }
        catch (Exception e)
        {
            return this with { Steps = Steps.Add(step), Failure = e };
        }

        var names = calls.Zip(step.Outcomes).Where(call => !call.Second.Repeated).Aggregate(Names, (known, call) => known.After(call.First, call.Second));
        return this with { State = step.After, Names = names, Steps = Steps.Add(step) };
    }

    internal static byte[] Encode(long time, IEnumerable<Proposal> proposals) => Encode(time, proposals.Select(proposal => proposal.Encode()));

    /// <summary>Returns the commands as readable text. It is a scenario file without expected output.</summary>
    public override string ToString()
    {
        var limits = string.Concat(ChangedLimits.Select(limit => $" {limit.Name}={limit.GetValue(State.Limits)}"));
        return $"# {Steps.Count} commands\nreset version=1{limits}\n----\n\n{string.Join('\n', Commands.Select(command => $"{command}\n----\n"))}";
    }

    private static byte[] Encode(Call call, Proposal proposal) => call.Request.IsUnreadable ? NoProposal : proposal.Encode();

    private static byte[] Encode(long time, IEnumerable<byte[]> mutations)
    {
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.Write(bytes, time, [.. mutations.Select(mutation => (ReadOnlyMemory<byte>)mutation)]);
        return bytes.WrittenSpan.ToArray();
    }

    // Each mutation raises the revision, so the revision gives a new id to each request that has none.
    private Proposal Propose(Call call, int position)
    {
        var request = call.Request;
        var id = request.Id is not { } given ? new(1, State.Revision + (ulong)position + 1)
            : request.HasKey ? RequestId.ForKey($"{given}")
            : new RequestId(2 + (ulong)request.Client, (ulong)given);

        // With an idempotency key, only the command counts as the content of a request.
        var content = SHA256.HashData(Encoding.UTF8.GetBytes(request.HasKey ? request.Text : $"{request.Settled} {request.Issued} {request.Text}"));
        return new(id, Fingerprint.FromBytes(content.AsSpan(0, Fingerprint.Length)), call.Actor, call.Mutation)
        {
            Settled = (ulong?)request.Settled,
            IssuedAt = (Start / 1000) + request.Issued,
        };
    }
}
