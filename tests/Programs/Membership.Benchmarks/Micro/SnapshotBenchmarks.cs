using BenchmarkDotNet.Attributes;
using Membership.Benchmarks.State;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Benchmarks.Micro;

/// <summary>Writes a snapshot of a million memberships to memory, and reads it.</summary>
public class SnapshotBenchmarks
{
    private const int RoomBytes = 64 << 20;

    private MembershipState _state = null!;
    private byte[] _snapshot = [];

    /// <summary>Creates a million memberships.</summary>
    [GlobalSetup]
    public void SetUp()
    {
        _state = Memberships.Make().Sample.State;
        using var stream = new MemoryStream();
        SnapshotWriter.Write(_state, stream);
        _snapshot = stream.ToArray();
    }

    /// <summary>Writes the whole state.</summary>
    [Benchmark]
    public long WriteSnapshot()
    {
        using var stream = new MemoryStream(RoomBytes);
        SnapshotWriter.Write(_state, stream);
        return stream.Length;
    }

    /// <summary>Reads, checks and builds the whole state.</summary>
    [Benchmark]
    public ulong RestoreSnapshot()
    {
        using var stream = new MemoryStream(_snapshot);
        return SnapshotReader.Read(stream).Revision;
    }
}
