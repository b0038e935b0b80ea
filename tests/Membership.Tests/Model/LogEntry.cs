using System.Buffers;
using System.Collections.Immutable;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership.Tests.Model;

/// <summary>One mutation of an entry: a proposal or invalid bytes.</summary>
internal sealed record Step(Proposal? Proposal)
{
    public ReadOnlyMemory<byte> Encode() => Proposal?.Encode() ?? Testing.FsCheck.History.NoProposal;
}

/// <summary>A log entry before it is encoded: the leader's time and the mutations.</summary>
internal sealed record LogEntry(long Time, ImmutableArray<Step> Steps)
{
    /// <summary>The new state version of an entry without mutations; null for other entries.</summary>
    public uint? StateVersion { get; init; }

    public long Term { get; init; } = 1;

    /// <summary>Returns the entry of a command that writes one.</summary>
    public static LogEntry Of(Testing.FsCheck.Step step) => new(
        step.Earlier.Clock, [.. step.Command.Requests.Zip(step.Proposals, (request, proposal) => new Step(request.IsUnreadable ? null : proposal))])
    {
        StateVersion = (step.Command as Testing.FsCheck.Upgrade)?.Version,
        Term = step.Earlier.Term,
    };

    public ReadOnlySequence<byte> Encode()
    {
        var bytes = new ArrayBufferWriter<byte>(256);
        if (StateVersion is { } version) EntryFormat.WriteStateVersion(bytes, version);
        else EntryFormat.Write(bytes, Time, [.. Steps.Select(step => step.Encode())]);
        return new(bytes.WrittenMemory);
    }
}

/// <summary>A command that no state version supports.</summary>
internal sealed record UnknownMutation : Mutation
{
    public override MutationKind Kind => (MutationKind)99;

    internal override MutationSubject Subject => default;

    internal override void WriteFields(ref FieldWriter w) => w.WriteArrayHeader(0);

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c) => throw new InvalidOperationException("Only its encoded form is ever applied.");
}

/// <summary>A known command with fields of the wrong types.</summary>
internal sealed record MalformedMutation : Mutation
{
    public override MutationKind Kind => MutationKind.JoinNetwork;

    internal override MutationSubject Subject => default;

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(1);
        w.Write("no node");
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c) => throw new InvalidOperationException("Only its encoded form is ever applied.");
}
