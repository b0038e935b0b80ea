using System.Runtime.CompilerServices;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>The memory use of a long log.</summary>
[Collection(Alone.Name)]
public sealed class LogMemoryTests : IDisposable
{
    private const int SegmentBytes = 1 << 20;
    private const int EntryBytes = 200_000;
    private const int Entries = 80;

    // Covers the files being written, data that waits to be written, and the tests' own memory.
    private const long MemoryMax = 8 * SegmentBytes;

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Full_files_leave_memory_and_are_read_again_on_demand()
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        await using (var log = Open())
        {
            await log.SetTermAsync(1);
            for (var i = 1; i <= Entries; i++) await log.AppendAsync(new BinaryLogEntry { Term = 1, Content = ContentOf(i) });
            await log.FlushAsync();
            Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, MemoryMax);
            AssertAll(log);
        }

        await using var again = Open();
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, MemoryMax);
        AssertAll(again);
    }

    [Fact]
    public async Task A_file_that_changed_after_it_was_written_returns_no_entries()
    {
        await using var log = Open();
        for (var i = 1; i <= 20; i++) await log.AppendAsync(new BinaryLogEntry { Term = 1, Content = ContentOf(i) });
        await log.FlushAsync();
        GC.Collect();
        var file = LogSegment.FileOf(_folder["log"], 1);
        await using (var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            stream.Position = EntryBytes;
            var value = stream.ReadByte();
            stream.Position = EntryBytes;
            stream.WriteByte((byte)(value ^ 1));
        }

        Assert.Contains(file, Assert.Throws<IOException>(() => Look(log, 1)).Message, StringComparison.Ordinal);
        Look(log, 20);
    }

    private static byte[] ContentOf(int index)
    {
        var content = new byte[EntryBytes];
        new Random(index).NextBytes(content);
        return content;
    }

    private static void AssertAll(DurableLog log)
    {
        for (var i = 1; i <= Entries; i++) Assert.True(log.Find(i)!.Payload.Span.SequenceEqual(ContentOf(i)), $"entry {i}");
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Look(DurableLog log, int index) => Assert.True(log.Find(index)!.Payload.Span.SequenceEqual(ContentOf(index)));

    private DurableLog Open() => DurableLog.Open(_folder["log"], new ListStateMachine(), segmentBytes: SegmentBytes);
}
