using System.Buffers;
using System.Collections.Immutable;
using Membership.Events;
using Membership.Snapshots;
using Membership.State;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests;

/// <summary>A state of the newest version with a clock. Each request is an entry of its own.</summary>
internal sealed class LocalState
{
    private readonly MembershipStore _store;
    private ulong _sequence;

    public LocalState(Limits? limits = null, uint version = MembershipState.NewestVersion)
    {
        _store = new(MembershipState.Founded("local", limits));
        Upgrade(version);
    }

    public MembershipState State => _store.Current;

    /// <summary>The leader's clock, in Unix ms.</summary>
    public long Clock { get; private set; } = 1_700_000_000_000;

    /// <summary>The events of the last entry.</summary>
    public ImmutableArray<AppliedEvent> Events { get; private set; }

    /// <summary>The effort of the last entry.</summary>
    public long Effort { get; private set; }

    public void Upgrade(uint version) => Apply(new(Clock, []) { StateVersion = version });

    public void SetLimit(long bytesMax, long callerBytesMax = 0)
    {
        var entry = new ArrayBufferWriter<byte>();
        EntryFormat.WriteSettings(entry, State.Version, foundingId: 1, new(bytesMax, callerBytesMax));
        _store.Apply(_store.AppliedIndex + 1, term: 1, new(entry.WrittenMemory));
    }

    /// <summary>Checks the invariants, and continues from a snapshot of this state or a restored one.</summary>
    public void Restart(MembershipState? restored = null)
    {
        Assert.Empty(Invariants.Check(State));
        using var snapshot = new MemoryStream();
        SnapshotWriter.Write(restored ?? State, snapshot);
        snapshot.Position = 0;
        _store.ReplaceState(snapshot);
    }

    public Outcome Send(Proposal proposal) => Apply(new(Clock, [new(proposal)])).Outcomes[0];

    /// <summary>Sends a mutation with a new request id, by default as an admin.</summary>
    public Outcome Send(Mutation mutation, Actor? actor = null) =>
        Send(new Proposal(new(1, ++_sequence), default, actor ?? Actor.Admin(), mutation) { Settled = _sequence - 1 });

    /// <summary>Sends mutations as an admin. They must succeed.</summary>
    public void Change(params IEnumerable<Mutation> mutations)
    {
        foreach (var mutation in mutations) Assert.Equal(Code.Ok, Send(mutation).Code);
    }

    /// <summary>Registers the nodes 1 to <paramref name="count"/>.</summary>
    public void Register(int count) => Change(Enumerable.Range(1, count).Select(i => new RegisterNode(new([.. BitConverter.GetBytes(i), .. new byte[28]]))));

    /// <summary>Lets time pass with an entry every 10 s, so that session time keeps up.</summary>
    public void Pass(long ms)
    {
        for (var end = Clock + ms; Clock < end;) Leap(Math.Min(10_000, end - Clock));
    }

    /// <summary>Lets time pass in one entry.</summary>
    public void Leap(long ms) => Apply(new(Clock += ms, []));

    private AppliedEntry Apply(LogEntry entry)
    {
        var applied = _store.Apply(_store.AppliedIndex + 1, term: 1, entry.Encode());
        (Events, Effort) = (applied.Events, applied.Effort);
        return applied;
    }
}
