using System.Buffers;
using BenchmarkDotNet.Attributes;
using Membership.Benchmarks.State;

namespace Membership.Benchmarks.Micro;

/// <summary>Applies entries of 256 leaves and joins to a million memberships.</summary>
public class ApplyBenchmarks
{
    private const int MutationsPerEntry = SampleState.MutationsPerEntry;
    private const int Entries = 128;

    private Memberships _memberships = null!;
    private MembershipStore _store = null!;
    private List<ReadOnlySequence<byte>> _entries = [];
    private long _index;

    /// <summary>Creates a million memberships.</summary>
    [GlobalSetup]
    public void SetUp()
    {
        _memberships = Memberships.Make();
        _store = new(_memberships.Sample.State);
        _index = _store.Current.AppliedIndex;
    }

    /// <summary>Creates new entries, because an entry changes something only once.</summary>
    [IterationSetup]
    public void MakeEntries()
    {
        var (leaves, joins) = _memberships.LeaveAndJoin(Entries * MutationsPerEntry / 2);
        _entries = _memberships.Sample.EncodeAll(leaves.Concat(joins));
    }

    /// <summary>Applies one mutation of an entry.</summary>
    [Benchmark(OperationsPerInvoke = Entries * MutationsPerEntry)]
    public ulong ApplyEntry()
    {
        foreach (var entry in _entries) _store.Apply(++_index, 1, entry);
        return _store.Current.Revision;
    }
}
