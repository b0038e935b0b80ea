using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using Membership.State;

namespace Membership.Benchmarks.State;

/// <summary>A state that grows by real log entries from one admin client.</summary>
internal sealed class SampleState
{
    /// <summary>The typical number of mutations in an entry of a busy leader.</summary>
    public const int MutationsPerEntry = 256;
    private const long StartTime = 1_760_000_000_000;

    private readonly MembershipStore _store = new(MembershipState.Founded("bench"));
    private ulong _sequence;
    private ushort _lastNetwork;
    private long _skippedMs;

    /// <summary>Starts with the newest state version, as a cluster soon does.</summary>
    public SampleState()
    {
        var version = new ArrayBufferWriter<byte>();
        EntryFormat.WriteStateVersion(version, MembershipState.NewestVersion);
        _store.Apply(1, 1, new(version.WrittenMemory));
    }

    public MembershipStore Store => _store;

    public MembershipState State => _store.Current;

    /// <summary>Registers the given number of nodes with consecutive ids, and returns the first id.</summary>
    public NodeId Register(int count)
    {
        var first = _store.Counts.Nodes + 1;
        Apply(Enumerable.Range(first, count).Select(i => (Mutation)new RegisterNode(KeyOf(i))));
        return new((uint)first);
    }

    /// <summary>Gives a later time to the entries that are encoded from now on.</summary>
    public void Skip(TimeSpan time) => _skippedMs += (long)time.TotalMilliseconds;

    public NetworkId Create(NodeId owner, string name, JoinRule rule = JoinRule.Open)
    {
        Apply([new CreateNetwork { Creator = owner, Name = name, JoinRule = rule, Enterprise = true }]);
        return new(++_lastNetwork);
    }

    /// <summary>Applies mutations in large entries. Throws when one fails.</summary>
    /// <returns>The time that applying took, without encoding.</returns>
    public TimeSpan Apply(IEnumerable<Mutation> mutations) => ApplyAs(mutations.Select(static mutation => (Actor.Admin(), mutation)));

    /// <summary>Applies mutations with an actor for each. Throws when one fails.</summary>
    public TimeSpan ApplyAs(IEnumerable<(Actor Actor, Mutation Mutation)> mutations)
    {
        var total = TimeSpan.Zero;
        foreach (var chunk in mutations.Chunk(MutationsPerEntry)) total += Apply(Encode(chunk));
        return total;
    }

    /// <summary>Applies an entry. Throws when one of its mutations fails.</summary>
    /// <returns>The time that it took.</returns>
    public TimeSpan Apply(in ReadOnlySequence<byte> entry)
    {
        var start = ThreadTime.Now;
        var applied = _store.Apply(_store.AppliedIndex + 1, 1, entry);
        var took = ThreadTime.Now - start;
        foreach (var outcome in applied.Outcomes)
        {
            if (!outcome.IsOk) throw new InvalidOperationException($"{outcome.Code} at revision {outcome.Revision}");
        }

        return took;
    }

    /// <summary>Returns entries with an admin's mutations, without applying them.</summary>
    public List<ReadOnlySequence<byte>> EncodeAll(IEnumerable<Mutation> mutations, int perEntry = MutationsPerEntry) =>
        EncodeAllAs(mutations.Select(static mutation => (Actor.Admin(), mutation)), perEntry);

    /// <summary>Returns entries with an actor for each mutation, without applying them.</summary>
    public List<ReadOnlySequence<byte>> EncodeAllAs(IEnumerable<(Actor Actor, Mutation Mutation)> mutations, int perEntry = MutationsPerEntry) =>
        [.. mutations.Chunk(perEntry).Select(chunk => Encode(chunk))];

    private ReadOnlySequence<byte> Encode(IEnumerable<(Actor Actor, Mutation Mutation)> mutations)
    {
        var encoded = mutations
            .Select(m => (ReadOnlyMemory<byte>)new Proposal(new(1, ++_sequence), new(_sequence, 0), m.Actor, m.Mutation)
            {
                Settled = _sequence - 1,
            }.Encode())
            .ToArray();
        var bytes = new ArrayBufferWriter<byte>();
        EntryFormat.Write(bytes, StartTime + _skippedMs + _store.AppliedIndex, encoded);
        return new(bytes.WrittenSpan.ToArray());
    }

    private static PublicKey KeyOf(int number)
    {
        Span<byte> bytes = stackalloc byte[PublicKey.Length];
        // The keys are spread like real ones. Otherwise the map by key would only grow at its end.
        BinaryPrimitives.WriteUInt64BigEndian(bytes, (ulong)number * 0x9E37_79B9_7F4A_7C15);
        BinaryPrimitives.WriteInt32BigEndian(bytes[8..], number);
        return new(bytes);
    }
}
