using System.Collections.Concurrent;
using System.Collections.Immutable;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Cluster.Tests.Transport;

/// <summary>A replica whose answers the test determines. By default it returns each proposal's first byte as its revision.</summary>
internal sealed class ScriptedService : IPeerService
{
    private int _running;
    private int _runningMax;
    private int _forwards;

    public ScriptedService() => Handlers = new PeerHandlers()
        .On(PeerCalls.ConfirmReadIndex, (_, token) => OnReadIndex(token))
        .On(PeerCalls.ConfirmReadWithTerm, (_, token) => OnReadIndex(token))
        .On(PeerCalls.NoteCommit, OnCommit)
        .On(PeerCalls.GetStatus, _ => OnStatus() with { NewestStateVersion = State.MembershipState.NewestVersion })
        .On(PeerCalls.GetClock, _ => 1_700_000_000_123)
        .On(PeerCalls.HasSnapshot, hash => HasSnapshot(new(hash)))
        .On(PeerCalls.ReadSnapshotChunk, (chunk, token) => ReadSnapshotChunkAsync(new(chunk.Hash), chunk.Offset, chunk.Length, token))
        .On(PeerCalls.ChangeCluster, change => new((int)Code.ReplicaNotReady, $"{change}"))
        .On(PeerCalls.NotifyRemoved, OnRemoved)
        .On(PeerCalls.ExchangeReplicas, known => [.. Enumerable.Reverse(known)])
        .On(PeerCalls.HandOver, notice => notice.Term == 7)
        .On(PeerCalls.Admit, offer => offer.Incarnation == 1)
        .On(PeerCalls.GetCheckpoints, _ => [new(7, new byte[16])])
        .On(PeerCalls.RequestCheckpoint, _ => true)
        .On(PeerCalls.TakeEntryPart, entry => Parts.AddPart(new(entry.Index, entry.Term), entry.Length, entry.Offset, entry.Part))
        .On(PeerCalls.FetchSnapshot, (fetch, _) => FetchSnapshotAsync(fetch.Term, SnapshotPointer.Decode(new(fetch.Pointer))))
        .On(PeerCalls.OfferSnapshot, index => Snapshots?.Newest is { } file && file.Index >= index ? SnapshotPointer.To(file, "127.0.0.1:1").Encode() : null);

    public PeerHandlers Handlers { get; }

    /// <summary>The indexes of the reported commits.</summary>
    public ConcurrentQueue<long> Commits { get; } = [];

    public Func<IReadOnlyList<ReadOnlyMemory<byte>>, TimeSpan, CancellationToken, ValueTask<ForwardResult>> OnForward { get; set; } =
        (proposals, _, _) => ValueTask.FromResult(Echo(proposals));

    public Func<CancellationToken, ValueTask<ReadIndexResult>> OnReadIndex { get; set; } =
        _ => ValueTask.FromResult(new ReadIndexResult(42));

    public Func<PeerStatus> OnStatus { get; set; } = () => new() { ReplicaId = "r1", Incarnation = 1 };

    public Func<long> OnTerm { get; set; } = () => 7;

    public long Term => OnTerm();

    /// <summary>When false, no caller is a member of the cluster or may change it.</summary>
    public bool HasMembers { get; set; } = true;

    /// <summary>When true, every caller is a listed reader.</summary>
    public bool HasReaders { get; set; }

    public SnapshotStore? Snapshots { get; set; }

    public RemovedNotice? Removed { get; private set; }

    /// <summary>The received parts of large entries.</summary>
    public PartialEntry Parts { get; } = new();

    /// <summary>The number of received batches.</summary>
    public int Forwards => Volatile.Read(ref _forwards);

    /// <summary>The group lengths of each batch.</summary>
    public ConcurrentQueue<int[]> Groups { get; } = [];

    /// <summary>The highest number of concurrent batches.</summary>
    public int RunningMax => Volatile.Read(ref _runningMax);

    public static ForwardResult Echo(IReadOnlyList<ReadOnlyMemory<byte>> proposals)
    {
        var outcomes = ImmutableArray.CreateBuilder<Outcome>(proposals.Count);
        foreach (var proposal in proposals) outcomes.Add(new(Code.Ok, BitConverter.ToUInt64(proposal.Span)));
        return ForwardResult.Decided(outcomes.MoveToImmutable());
    }

    public void OnBytes(string replicaId, int announced)
    {
    }

    public bool IsMember(string replicaId) => HasMembers;

    public bool IsReader(string replicaId) => HasReaders;

    public ValueTask<bool> MayChangeClusterAsync(string? adminToken, CancellationToken cancellationToken) => new(false);

    public async ValueTask<ForwardResult> ForwardAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> proposals, IReadOnlyList<int> groups, TimeSpan deadline, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _forwards);
        Groups.Enqueue([.. groups]);
        var running = Interlocked.Increment(ref _running);
        for (var max = _runningMax; running > max; max = _runningMax) Interlocked.CompareExchange(ref _runningMax, running, max);
        try
        {
            return await OnForward(proposals, deadline, cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    public ValueTask<bool> FetchSnapshotAsync(long term, SnapshotPointer pointer) => new(HasSnapshot(pointer.Hash));

    private bool HasSnapshot(SnapshotHash hash) => Snapshots?.Contains(hash) ?? false;

    private async ValueTask<byte[]?> ReadSnapshotChunkAsync(SnapshotHash hash, long offset, int length, CancellationToken token) =>
        Snapshots is { } store ? (await store.ReadAsync(hash, offset, length, token))?.ToArray() : null;

    private ValueTuple OnRemoved(RemovedNotice notice)
    {
        Removed = notice;
        return default;
    }

    private ValueTuple OnCommit((long Index, long Term) entry)
    {
        Commits.Enqueue(entry.Index);
        return default;
    }
}
