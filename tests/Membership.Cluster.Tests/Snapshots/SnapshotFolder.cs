using System.Buffers;
using System.Globalization;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Cluster.Tests.Snapshots;

/// <summary>Inspects a folder of snapshots without the store.</summary>
internal static class SnapshotFolder
{
    /// <summary>Returns the snapshot files in the order of their indexes.</summary>
    public static SnapshotFile[] Files(string folder) =>
        [.. new DirectoryInfo(folder).GetFiles().Select(SnapshotFile.TryOpen).OfType<SnapshotFile>().OrderBy(f => f.Index)];

    public static long[] Indexes(string folder) => [.. Files(folder).Select(f => f.Index)];

    /// <summary>Returns the index up to which the log may have been cut.</summary>
    public static long MarkedIndex(string folder) => Directory.GetFiles(folder, "published-*")
        .Select(f => long.Parse(Path.GetFileName(f)["published-".Length..], CultureInfo.InvariantCulture))
        .DefaultIfEmpty()
        .Max();

    /// <summary>Copies all files to a new folder.</summary>
    public static string Copy(string folder, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var file in Directory.GetFiles(folder)) File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
        return target;
    }
}

/// <summary>A snapshot store in this process that acts as a peer and may fail.</summary>
internal sealed class StoreSource(SnapshotStore store) : ISnapshotSource
{
    /// <summary>The chunks that were read.</summary>
    public List<(long Offset, int Length)> Chunks { get; } = [];

    /// <summary>The number of chunks after which the peer becomes unreachable.</summary>
    public int BreaksAfter { get; init; } = int.MaxValue;

    /// <summary>Whether one byte of each chunk is wrong.</summary>
    public bool Spoils { get; init; }

    public string Name => "a store";

    public Task<bool> HasSnapshotAsync(SnapshotHash hash, CancellationToken cancellationToken) => Task.FromResult(store.Contains(hash));

    public async Task<ReadOnlyMemory<byte>?> ReadSnapshotChunkAsync(
        SnapshotHash hash, long offset, int length, CancellationToken cancellationToken)
    {
        if (Chunks.Count >= BreaksAfter) throw new PeerUnavailableException("broken off");
        if (await store.ReadAsync(hash, offset, length, cancellationToken) is not { } chunk) return null;
        Chunks.Add((offset, chunk.Length));
        var bytes = chunk.ToArray();
        if (Spoils && bytes.Length > 0) bytes[bytes.Length / 2] ^= 0x40;
        return bytes;
    }
}

/// <summary>Creates states with the real state machine.</summary>
internal static class SampleStates
{
    public const string ClusterId = "alpha";
    public const long Term = 3;

    /// <summary>Returns the state after the given number of entries, each of which registers a node.</summary>
    public static MembershipState After(int entries) => Extend(MembershipState.Founded(ClusterId), entries);

    /// <summary>Returns a state whose snapshot has about this size. It holds a few large random values, which load quickly and do not compress.</summary>
    public static MembershipState OfSize(int bytes)
    {
        var limits = Limits.Production;
        var upgrade = new ArrayBufferWriter<byte>();
        EntryFormat.WriteStateVersion(upgrade, limits.NewestStateVersion);
        var state = StateMachine.Apply(MembershipState.Founded(ClusterId), 1, Term, new ReadOnlySequence<byte>(upgrade.WrittenMemory)).State;
        foreach (var index in Enumerable.Range(2, bytes / limits.ValueBytesMax))
            state = Apply(state, index, new SetValue(Scope.Cluster, $"v{index}", ValueContent.FromBytes(RandomBytes(index, limits.ValueBytesMax))));
        return state;
    }

    /// <summary>Applies entries until the applied index is <paramref name="index"/>.</summary>
    public static MembershipState Extend(MembershipState state, int index)
    {
        for (var i = (int)state.AppliedIndex + 1; i <= index; i++) state = Apply(state, i, new RegisterNode(new PublicKey(RandomBytes(i, PublicKey.Length))));
        return state;
    }

    private static MembershipState Apply(MembershipState state, int index, Mutation mutation)
    {
        var proposal = new Proposal(new(7, (ulong)index), default, Actor.Admin(), mutation) { Settled = (ulong)index - 1 };
        var entry = new ArrayBufferWriter<byte>();
        EntryFormat.Write(entry, 1_700_000_000_000 + index, [proposal.Encode()]);
        return StateMachine.Apply(state, index, Term, new ReadOnlySequence<byte>(entry.WrittenMemory)).State;
    }

    private static byte[] RandomBytes(int seed, int length)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
