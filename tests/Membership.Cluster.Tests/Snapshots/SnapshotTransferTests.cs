using Membership.Cluster.Tests.Support;
using Membership.Replication.Maintenance;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

// One test attaches strace to this process.
[Collection(Alone.Name)]
public sealed class SnapshotTransferTests : IDisposable
{
    // Two full chunks and part of a third.
    private const int Bytes = PeerCallHandler.ChunkBytesMax * 5 / 2;
    private static readonly Lazy<State.MembershipState> large = new(() => SampleStates.OfSize(Bytes));

    private readonly TestFolder _folder = new();
    private readonly SnapshotStore _sender;
    private readonly SnapshotStore _receiver;
    private readonly SnapshotTransfer _transfer;

    public SnapshotTransferTests()
    {
        _sender = new(_folder["sender"], SampleStates.ClusterId);
        _receiver = new(_folder["receiver"], SampleStates.ClusterId);
        _transfer = new(_receiver, TimeProvider.System);
    }

    public void Dispose()
    {
        _transfer.Dispose();
        _receiver.Dispose();
        _sender.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_fetched_file_is_complete_and_counts_only_when_installed()
    {
        var pointer = await PublishAsync();
        var source = new StoreSource(_sender);
        var received = await _transfer.FetchAsync(pointer, [source]);
        Assert.Equal(large.Value.Digest, received.State.Digest);
        Assert.True(source.Chunks.Count >= 3, $"{source.Chunks.Count} chunks");
        Assert.All(source.Chunks, chunk => Assert.InRange(chunk.Length, 1, PeerCallHandler.ChunkBytesMax));
        Assert.True(_receiver.Contains(pointer.Hash));
        Assert.Null(_receiver.Newest);

        await _receiver.InstallAsync(received.File);
        Assert.Equal(received.File, _receiver.Newest);
        Assert.Equal(received.File, _receiver.Published);
        Assert.Equal(await File.ReadAllBytesAsync(_sender.Newest!.Path), await File.ReadAllBytesAsync(received.File.Path));
        Assert.Empty(Directory.GetFiles(_folder["receiver"], "*.partial"));
    }

    [Fact]
    public async Task A_second_fetch_needs_no_peer()
    {
        var pointer = await PublishAsync();
        await _transfer.FetchAsync(pointer, [new StoreSource(_sender)]);
        var again = await _transfer.FetchAsync(pointer, []);
        Assert.Equal(large.Value.Digest, again.State.Digest);
    }

    [Fact]
    public async Task A_fetch_continues_after_a_broken_connection()
    {
        var pointer = await PublishAsync();
        var cut = new StoreSource(_sender) { BreaksAfter = 2 };
        await Assert.ThrowsAsync<SnapshotTransferException>(() => _transfer.FetchAsync(pointer, [cut]));
        Assert.False(_receiver.Contains(pointer.Hash));

        var rest = new StoreSource(_sender);
        await _transfer.FetchAsync(pointer, [rest]);
        Assert.Equal(2L * PeerCallHandler.ChunkBytesMax, rest.Chunks[0].Offset);
    }

    [Fact]
    public async Task Another_peer_can_complete_a_fetch()
    {
        var pointer = await PublishAsync();
        var (cut, other) = (new StoreSource(_sender) { BreaksAfter = 1 }, new StoreSource(_sender));
        await _transfer.FetchAsync(pointer, [cut, other]);
        Assert.Single(cut.Chunks);
        Assert.Equal(PeerCallHandler.ChunkBytesMax, other.Chunks[0].Offset);
    }

    [Fact]
    public async Task A_fetch_continues_after_a_restart()
    {
        var pointer = await PublishAsync();
        await Assert.ThrowsAsync<SnapshotTransferException>(
            () => _transfer.FetchAsync(pointer, [new StoreSource(_sender) { BreaksAfter = 2 }]));
        using var store = new SnapshotStore(_folder["receiver"], SampleStates.ClusterId);
        Assert.Null(store.LoadNewest().Snapshot);
        using var transfer = new SnapshotTransfer(store, TimeProvider.System);
        var rest = new StoreSource(_sender);
        await transfer.FetchAsync(pointer, [rest]);
        Assert.Equal(2L * PeerCallHandler.ChunkBytesMax, rest.Chunks[0].Offset);
    }

    [Fact]
    public async Task A_complete_file_needs_no_peer_after_a_kill()
    {
        var pointer = await PublishAsync();
        File.Copy(_sender.Newest!.Path, Path.Combine(_folder["receiver"], $"{pointer.Hash}.partial"));
        var received = await _transfer.FetchAsync(pointer, []);
        Assert.Equal(large.Value.Digest, received.State.Digest);
    }

    /// <summary>After a failed write, Linux marks the page as written, so the next process's flush skips it.</summary>
    [Fact]
    public async Task Data_fetched_by_an_earlier_process_is_rewritten_before_it_counts()
    {
        var pointer = await PublishAsync();
        var partial = Path.Combine(_folder["receiver"], $"{pointer.Hash}.partial");
        File.Copy(_sender.Newest!.Path, partial);
        var longAgo = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        File.SetLastWriteTimeUtc(partial, longAgo);
        var received = await _transfer.FetchAsync(pointer, []);
        Assert.NotEqual(longAgo, File.GetLastWriteTimeUtc(received.File.Path));
        Assert.Equal(await File.ReadAllBytesAsync(_sender.Newest!.Path), await File.ReadAllBytesAsync(received.File.Path));
    }

    [Trait("Category", "Slow")]
    [StraceFact]
    public async Task After_a_failed_flush_the_next_fetch_starts_again()
    {
        var pointer = await PublishAsync();
        var partial = Path.Combine(_folder["receiver"], $"{pointer.Hash}.partial");
        await using (await HeldWrites.FailFlushesAsync(Environment.ProcessId, "EIO", partial))
            await Assert.ThrowsAsync<IOException>(() => _transfer.FetchAsync(pointer, [new StoreSource(_sender)]));
        Assert.False(_receiver.Contains(pointer.Hash));
        Assert.False(File.Exists(partial));

        var source = new StoreSource(_sender);
        await _transfer.FetchAsync(pointer, [source]);
        Assert.Equal(0, source.Chunks[0].Offset);
    }

    [Fact]
    public async Task A_partial_file_with_a_hole_is_found_and_fetched_again()
    {
        var pointer = await PublishAsync();
        // After a power loss, a file may have its length but not its bytes.
        var bytes = await File.ReadAllBytesAsync(_sender.Newest!.Path);
        bytes.AsSpan(5000, 4096).Clear();
        await File.WriteAllBytesAsync(Path.Combine(_folder["receiver"], $"{pointer.Hash}.partial"), bytes);
        var source = new StoreSource(_sender);
        var received = await _transfer.FetchAsync(pointer, [source]);
        Assert.Equal(large.Value.Digest, received.State.Digest);
        Assert.Equal(0, source.Chunks[0].Offset);
    }

    [Fact]
    public async Task A_peer_with_wrong_bytes_does_not_affect_the_data_of_another()
    {
        var pointer = await PublishAsync();
        var (liar, honest) = (new StoreSource(_sender) { Spoils = true, BreaksAfter = 2 }, new StoreSource(_sender));
        var received = await _transfer.FetchAsync(pointer, [liar, honest]);
        Assert.Equal(large.Value.Digest, received.State.Digest);
        Assert.Contains(honest.Chunks, chunk => chunk.Offset == 0);
    }

    [Fact]
    public async Task Wrong_bytes_never_become_a_snapshot()
    {
        var pointer = await PublishAsync();
        await Assert.ThrowsAsync<SnapshotTransferException>(
            () => _transfer.FetchAsync(pointer, [new StoreSource(_sender) { Spoils = true }]));
        Assert.False(_receiver.Contains(pointer.Hash));
        Assert.Empty(SnapshotFolder.Files(_folder["receiver"]));
    }

    [Fact]
    public async Task A_snapshot_of_another_cluster_is_refused()
    {
        var pointer = await PublishAsync();
        using var store = new SnapshotStore(_folder["beta"], "beta");
        using var transfer = new SnapshotTransfer(store, TimeProvider.System);
        await Assert.ThrowsAsync<SnapshotTransferException>(() => transfer.FetchAsync(pointer, [new StoreSource(_sender)]));
    }

    [Fact]
    public async Task A_pointer_with_a_wrong_index_or_length_is_refused()
    {
        var pointer = await PublishAsync();
        var source = new StoreSource(_sender);
        await Assert.ThrowsAsync<SnapshotTransferException>(() => _transfer.FetchAsync(pointer with { Index = 5 }, [source]));
        await Assert.ThrowsAsync<SnapshotTransferException>(() => _transfer.FetchAsync(pointer with { Length = 100 }, [source]));
        await Assert.ThrowsAsync<SnapshotTransferException>(
            () => _transfer.FetchAsync(pointer with { Length = pointer.Length + 1 }, [source]));
    }

    [Fact]
    public async Task A_peer_without_the_file_is_skipped()
    {
        var pointer = await PublishAsync();
        using var empty = new SnapshotStore(_folder["empty"], SampleStates.ClusterId);
        await _transfer.FetchAsync(pointer, [new StoreSource(empty), new StoreSource(_sender)]);
        await Assert.ThrowsAsync<SnapshotTransferException>(
            () => _transfer.FetchAsync(pointer with { Hash = new(new byte[32]) }, [new StoreSource(empty)]));
    }

    [Fact]
    public async Task Only_the_partial_file_being_fetched_is_kept()
    {
        var pointer = await PublishAsync();
        var stale = Path.Combine(_folder["receiver"], $"{new SnapshotHash(new byte[32])}.partial");
        await File.WriteAllBytesAsync(stale, new byte[100]);
        await _transfer.FetchAsync(pointer, [new StoreSource(_sender)]);
        Assert.False(File.Exists(stale));
    }

    private async Task<SnapshotPointer> PublishAsync() =>
        SnapshotPointer.To(await _sender.WriteAsync(large.Value), "127.0.0.1:1");
}
