using System.Buffers;
using System.Collections.Immutable;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Tests.Scenarios;

/// <summary>The cluster of a scenario: its state, its log and the leader's clock. Every invariant is checked after each entry.</summary>
internal sealed class ScenarioCluster(Limits limits, uint firstVersion)
{
    private readonly List<(long Term, byte[] Bytes)> _log = [];
    private readonly MembershipStore _follower = new(Found(limits, firstVersion));

    public MembershipState State { get; private set; } = Found(limits, firstVersion);

    /// <summary>The leader's clock for the next entry, Unix ms.</summary>
    public long ClockMs { get; set; } = ScenarioTime.StartMs;

    /// <summary>The term of the next entry.</summary>
    public long Term { get; set; } = 1;

    public int LogLength => _log.Count;

    /// <summary>Applies an entry with these mutations. Without mutations, the entry only moves the time.</summary>
    public AppliedEntry Apply(ImmutableArray<Proposal> proposals)
    {
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.Write(bytes, ClockMs, [.. proposals.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode())]);
        return Apply(bytes.WrittenSpan.ToArray());
    }

    /// <summary>Applies any bytes as a log entry.</summary>
    public AppliedEntry Apply(byte[] entry)
    {
        var before = State;
        var applied = StateMachine.Apply(before, before.AppliedIndex + 1, Term, new(entry));
        _log.Add((Term, entry));
        State = applied.State;
        if (Invariants.Check(State).Concat(Invariants.CheckStep(before, State)).FirstOrDefault() is { } violation)
            throw new ScenarioException($"after this the state is broken: {violation}");

        return applied;
    }

    /// <summary>Installs a snapshot over the state of the previous snapshot, and continues with the result. Its bytes and digest must be equal.</summary>
    public void RestoreSnapshot()
    {
        var bytes = Snapshot(State);
        _follower.ReplaceState(new MemoryStream(bytes));
        var restored = _follower.Current;
        if (!bytes.AsSpan().SequenceEqual(Snapshot(restored)))
            throw new ScenarioException("the snapshot of the restored state has other bytes");
        if (restored.Digest != State.Digest) throw new ScenarioException("the restored state has another digest");

        State = restored;
    }

    /// <summary>Returns the digest after applying the whole log again.</summary>
    public StateDigest Replay()
    {
        var state = Found(limits, firstVersion);
        foreach (var (term, entry) in _log) state = StateMachine.Apply(state, state.AppliedIndex + 1, term, new(entry)).State;
        return state.Digest;
    }

    private static MembershipState Found(Limits limits, uint version)
    {
        var state = MembershipState.Founded("scenario", limits);
        if (state.Version == version) return state;

        return StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, new(new Testing.FsCheck.Upgrade(version).Encode())).State;
    }

    private static byte[] Snapshot(MembershipState state)
    {
        using var stream = new MemoryStream();
        SnapshotWriter.Write(state, stream);
        return stream.ToArray();
    }
}
