using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>The log's next file: created in advance, and deleted when the disk is full.</summary>
public sealed class NextSegmentTests : IDisposable
{
    private const int Bytes = 64 << 10;

    private readonly TestFolder _folder = new();

    private string Location => Directory.CreateDirectory(_folder["log"]).FullName;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_failed_creation_leaves_no_file_and_succeeds_once_there_is_room()
    {
        Assert.Throws<IOException>(() => LogSegment.CreateFile(Location, 2, Bytes, onProgress: () => throw new IOException("The disk is full.")));
        Assert.Empty(Directory.EnumerateFileSystemEntries(Location));

        LogSegment.CreateFile(Location, 2, Bytes);
        using var made = LogSegment.Read(Location, 2);
        Assert.Equal(Bytes, made.Bytes);
    }

    [Fact]
    public void Creating_a_file_that_frames_wait_for_reports_progress()
    {
        var parts = 0;
        var next = new NextSegment(Location, Bytes, () => parts++);
        next.Start(2);
        next.WaitUntilIdle();
        Assert.Equal(0, parts);

        // This file is larger than the one created in advance.
        next.WaitFor(LogSegment.Create(Location, 2, 2 * Bytes));
        Assert.InRange(parts, 2, int.MaxValue);
    }
}
