using System.Security.Cryptography;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

/// <summary>Damaged snapshot files are always detected and never become a state.</summary>
public sealed class SnapshotDamageTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_flipped_byte_of_the_newest_file_is_found_and_the_older_file_is_used()
    {
        var (older, newest) = await WriteTwoAsync();
        var bytes = await File.ReadAllBytesAsync(newest.Path);
        for (var i = 0; i < bytes.Length; i++)
        {
            var flipped = (byte[])bytes.Clone();
            flipped[i] ^= (byte)(1 << (i % 8));
            await File.WriteAllBytesAsync(newest.Path, flipped);

            using var store = Open();
            var load = store.LoadNewest();
            Assert.True(load.Snapshot?.File == older, $"byte {i}");
            Assert.Equal(newest.Path, Assert.Single(load.Faults).Path);
            Assert.Equal(older, store.Newest);
            Assert.Equal(older, store.Published);
            Assert.False(File.Exists(newest.Path));
        }

        Assert.Single(Directory.GetFiles(_folder.Path, "*.bad"));
    }

    [Fact]
    public async Task Each_truncation_of_the_newest_file_is_found_and_the_older_file_is_used()
    {
        var (older, newest) = await WriteTwoAsync();
        var bytes = await File.ReadAllBytesAsync(newest.Path);
        for (var length = 0; length < bytes.Length; length += 7)
        {
            await File.WriteAllBytesAsync(newest.Path, bytes[..length]);
            using var store = Open();
            var load = store.LoadNewest();
            Assert.Equal(older, load.Snapshot?.File);
            Assert.Equal(newest.Path, Assert.Single(load.Faults).Path);
        }
    }

    [Fact]
    public async Task A_missing_newest_file_leaves_the_older_one()
    {
        var (older, newest) = await WriteTwoAsync();
        File.Delete(newest.Path);
        using var store = Open();
        Assert.Equal(older, store.LoadNewest().Snapshot?.File);
        Assert.Equal(older, store.Published);
    }

    [Fact]
    public async Task A_file_that_disappears_after_listing_is_a_fault_and_the_older_one_is_used()
    {
        var (older, newest) = await WriteTwoAsync();
        using var store = Open();
        File.Delete(newest.Path);
        var load = store.LoadNewest();
        Assert.Equal(newest.Path, Assert.Single(load.Faults).Path);
        Assert.Equal(older, load.Snapshot?.File);
    }

    [Fact]
    public async Task Files_that_cannot_be_read_stop_the_start_and_are_not_taken_for_lost()
    {
        var (older, newest) = await WriteTwoAsync();
        using (var store = Open())
        using (File.OpenHandle(older.Path, share: FileShare.None))
        using (File.OpenHandle(newest.Path, share: FileShare.None))
            Assert.Throws<IOException>(store.LoadNewest);
        using var again = Open();
        Assert.Equal(newest, again.LoadNewest().Snapshot?.File);
    }

    [Fact]
    public async Task A_damaged_older_file_is_found_and_never_published()
    {
        var (older, newest) = await WriteTwoAsync();
        await File.WriteAllBytesAsync(older.Path, new byte[older.Length]);
        using var store = Open();
        var load = store.LoadNewest();
        Assert.Equal(newest, load.Snapshot?.File);
        Assert.Equal(older.Path, Assert.Single(load.Faults).Path);
        // The log does not reach back to its first entry, so Raft needs a published snapshot.
        Assert.Equal(newest, store.Published);
    }

    [Fact]
    public async Task When_all_files_are_damaged_the_state_is_lost_and_the_files_are_named()
    {
        var (older, newest) = await WriteTwoAsync();
        await File.WriteAllBytesAsync(older.Path, new byte[older.Length]);
        await File.WriteAllBytesAsync(newest.Path, []);
        using var store = Open();
        var load = store.LoadNewest();
        Assert.Null(load.Snapshot);
        Assert.True(load.IsLost);
        Assert.Equal([newest.Path, older.Path], load.Faults.Select(f => f.Path));
        Assert.Null(store.Published);
        Assert.True(Open().LoadNewest().IsLost);
    }

    [Fact]
    public async Task A_complete_log_replaces_the_only_snapshot_when_it_is_damaged()
    {
        SnapshotFile only;
        using (var store = Open()) only = await store.WriteAsync(SampleStates.After(2));
        await File.WriteAllBytesAsync(only.Path, new byte[only.Length]);
        using var again = Open();
        var load = again.LoadNewest();
        Assert.Null(load.Snapshot);
        Assert.False(load.IsLost);
        Assert.Single(load.Faults);
    }

    [Fact]
    public async Task A_file_older_than_the_log_is_not_used()
    {
        SnapshotFile first;
        using (var store = Open())
        {
            first = await store.WriteAsync(SampleStates.After(1));
            var saved = await File.ReadAllBytesAsync(first.Path);
            for (var index = 2; index <= 4; index++) await store.WriteAsync(SampleStates.After(index));
            foreach (var file in SnapshotFolder.Files(_folder.Path)) File.Delete(file.Path);
            await File.WriteAllBytesAsync(first.Path, saved);
        }

        using var again = Open();
        var load = again.LoadNewest();
        Assert.Null(load.Snapshot);
        Assert.True(load.IsLost);
        Assert.Equal("the log begins after index 3", Assert.Single(load.Faults).Reason);
        Assert.True(File.Exists(first.Path));
    }

    [Fact]
    public async Task A_damaged_file_with_a_matching_name_is_refused_for_its_content()
    {
        var (older, newest) = await WriteTwoAsync();
        var bytes = await File.ReadAllBytesAsync(newest.Path);
        bytes[bytes.Length / 2] ^= 1;
        File.Delete(newest.Path);
        var name = SnapshotFile.NameOf(newest.Index, newest.Term, new(SHA256.HashData(bytes)));
        await File.WriteAllBytesAsync(_folder[name], bytes);
        using var store = Open();
        var load = store.LoadNewest();
        Assert.Equal(older, load.Snapshot?.File);
        Assert.Contains("Snapshot rejected", Assert.Single(load.Faults).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_named_with_a_wrong_index_is_refused()
    {
        var (older, newest) = await WriteTwoAsync();
        File.Move(newest.Path, _folder[SnapshotFile.NameOf(newest.Index + 1, newest.Term, newest.Hash)]);
        using var store = Open();
        Assert.Equal(older, store.LoadNewest().Snapshot?.File);
    }

    [Fact]
    public async Task A_file_of_a_newer_format_stops_the_start()
    {
        var (_, newest) = await WriteTwoAsync();
        var bytes = await File.ReadAllBytesAsync(newest.Path);
        bytes[7] = 99;
        File.Delete(newest.Path);
        var path = _folder[SnapshotFile.NameOf(newest.Index, newest.Term, new(SHA256.HashData(bytes)))];
        await File.WriteAllBytesAsync(path, bytes);
        using var store = Open();
        Assert.Throws<UnsupportedFormatException>(() => store.LoadNewest());
        Assert.True(File.Exists(path));
    }

    // The newest file is small, so every byte of it can be tested. The log may be cut up to the older file.
    private async Task<(SnapshotFile Older, SnapshotFile Newest)> WriteTwoAsync()
    {
        using var store = Open();
        return (await store.WriteAsync(SampleStates.After(1)), await store.WriteAsync(SampleStates.After(2)));
    }

    private SnapshotStore Open() => new(_folder.Path, SampleStates.ClusterId);
}
