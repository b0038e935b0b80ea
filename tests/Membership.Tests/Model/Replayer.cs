using System.Buffers;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Membership.Events;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Tests.Model;

/// <summary>Applies encoded entries and collects the outcomes, so that two ways to the same state can be compared.</summary>
internal sealed class Replayer(MembershipState state)
{
    private readonly ImmutableArray<Outcome>.Builder _outcomes = ImmutableArray.CreateBuilder<Outcome>();

    public MembershipState State { get; private set; } = state;

    public IReadOnlyList<Outcome> Outcomes => _outcomes;

    public List<AppliedEvent> Events { get; } = [];

    public static Replayer Founded(Limits limits) => new(MembershipState.Founded("laws", limits));

    /// <summary>Creates a replica that received this snapshot instead of the earlier entries.</summary>
    public static Replayer Restored(byte[] snapshot, Limits limits) =>
        new(SnapshotReader.Read(new MemoryStream(snapshot, writable: false), limits));

    /// <summary>A term lasts seven entries, so that snapshots and conditions meet different terms.</summary>
    public static long TermOf(long index) => 1 + index / 7;

    public void Apply(IEnumerable<ReadOnlySequence<byte>> entries)
    {
        foreach (var entry in entries)
        {
            var index = State.AppliedIndex + 1;
            var applied = StateMachine.Apply(State, index, TermOf(index), entry);
            State = applied.State;
            _outcomes.AddRange(applied.Outcomes);
            Events.AddRange(applied.Events);
        }
    }

    public byte[] Snapshot() => SnapshotOf(State);

    public static byte[] SnapshotOf(MembershipState state)
    {
        var bytes = new MemoryStream();
        SnapshotWriter.Write(state, bytes);
        return bytes.ToArray();
    }

    /// <summary>Returns a hash of all outcomes, digests and snapshots after these logs.</summary>
    public static string FingerprintOf(IEnumerable<Log> logs)
    {
        using var sum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var log in logs)
        {
            var replay = Founded(log.Limits);
            replay.Apply(log.Entries.Select(entry => entry.Encode()));
            foreach (var outcome in replay.Outcomes)
                sum.AppendData(BitConverter.GetBytes((ulong)outcome.Code << 32 ^ outcome.Revision));
            sum.AppendData(BitConverter.GetBytes((ulong)replay.State.Digest.Value));
            sum.AppendData(replay.Snapshot());
        }

        return Convert.ToHexString(sum.GetHashAndReset());
    }
}
