using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using Membership.Replication.Log;
using Microsoft.Win32.SafeHandles;

namespace Membership.Replication.Storage;

/// <summary>
/// One file of the log: a header, frames, and room for an end mark, which tells that the log continues in the next file. The file is filled with zeros before
/// its first use, for two reasons. A disk overwrites existing blocks in half the time that it needs to add new ones. And the missing parts of an incomplete
/// write are zeros, which distinguishes them from damage.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class LogSegment : IDisposable
{
    /// <summary>The size of a segment, unless a single frame needs more.</summary>
    public const int UsualBytes = 16 << 20;

    /// <summary>The size of the header. The first frame follows it.</summary>
    public const int HeaderBytes = LogFrame.SectorBytes;

    private const int Format = 1;
    private const int MarkBytes = LogFrame.SectorBytes;

    // The zeros are written one memory page at a time. The operating system groups the pages of a larger write, and each later flush of a single page would
    // have to process its whole group.
    private const int ZerosBytes = 4096;

    // A new file is flushed in parts of this size. A single large flush would delay the flushes of frames that are written at the same time.
    private const int FlushedAtOnceBytes = 2 << 20;
    private const int ReadAtOnceBytes = 64 << 10;
    private const uint HeaderMagic = 0x31534C4D; // "MLS1"
    private const uint ClosedMagic = 0x45534C4D; // "MLSE"
    private const string Extension = ".log";
    private const string UnfinishedExtension = ".new";

    private readonly SegmentBytes _bytes;
    private SafeFileHandle? _handle;

    private LogSegment(string folder, int number, byte[] buffer)
    {
        File = FileOf(folder, number);
        Number = number;
        _bytes = new(File, buffer);
    }

    /// <summary>The full path.</summary>
    public string File { get; }

    /// <summary>The number of the segment. The first segment of a log has number 1, and there are no gaps.</summary>
    public int Number { get; }

    /// <summary>The offset of the next frame.</summary>
    public int End { get; set; } = HeaderBytes;

    /// <summary>The highest index of an entry in this segment; 0 when there are no entries, or when a later frame has made them void.</summary>
    public long LastIndex { get; set; }

    /// <summary>True when the log continues in the next segment.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>The size of the file.</summary>
    public int Bytes => _bytes.Length;

    /// <summary>The part of the segment that frames may use.</summary>
    public Memory<byte> Memory => _bytes.Memory[..^MarkBytes];

    /// <summary>The position of the next frame.</summary>
    public LogPosition Position => new(Number, End);

    /// <summary>Creates a segment in memory. The file does not have to exist yet. An existing file must be unused.</summary>
    public static LogSegment Create(string folder, int number, int bytes) => new(folder, number, SegmentBytes.NewBuffer(bytes));

    /// <summary>Returns the size that a segment needs for a frame.</summary>
    public static int SizeFor(int frameBytes, int usualBytes) => int.Max(usualBytes, HeaderBytes + frameBytes + MarkBytes);

    /// <summary>Creates the empty file of a segment, unless it exists. The file is on the disk when the method returns.</summary>
    /// <param name="folder">The folder of the log.</param>
    /// <param name="number">The number of the segment.</param>
    /// <param name="bytes">The size of the segment.</param>
    /// <param name="onProgress">Called whenever the disk has written a part of the file.</param>
    /// <exception cref="IOException">The disk is full or has failed. No part of the file is left.</exception>
    public static void CreateFile(string folder, int number, int bytes, Action? onProgress = null)
    {
        var file = FileOf(folder, number);
        if (System.IO.File.Exists(file) && new FileInfo(file).Length == bytes) return;
        try
        {
            using var pending = new PendingFile(Path.ChangeExtension(file, UnfinishedExtension));
            WriteEmpty(pending, number, bytes, onProgress);
            pending.Commit(file);
        }
        catch
        {
            // The file may already have its final name. If the flush of the folder failed, the name could be missing after a crash. So the file is deleted.
            DurableFile.Discard(file);
            throw;
        }
    }

    /// <summary>Returns the numbers of the segments in a folder in ascending order.</summary>
    public static int[] NumbersIn(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*" + Extension)
            .Select(file => int.TryParse(Path.GetFileNameWithoutExtension(file), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0)
            .Where(number => number > 0)
            .Order(),
    ];

    /// <summary>Deletes files whose creation was interrupted by a crash.</summary>
    public static void DeleteUnfinished(string folder)
    {
        foreach (var file in Directory.EnumerateFiles(folder, "*" + UnfinishedExtension)) System.IO.File.Delete(file);
    }

    /// <summary>Returns the path of a segment.</summary>
    public static string FileOf(string folder, int number) =>
        Path.Combine(folder, number.ToString("D10", CultureInfo.InvariantCulture) + Extension);

    /// <summary>Reads a complete segment.</summary>
    /// <exception cref="LogOpenException">The file is missing or damaged.</exception>
    public static LogSegment Read(string folder, int number)
    {
        var file = FileOf(folder, number);
        if (!System.IO.File.Exists(file)) throw new LogOpenException(file, "it is missing");
        using var handle = System.IO.File.OpenHandle(file);
        var bytes = RandomAccess.GetLength(handle);
        if (bytes is < HeaderBytes + MarkBytes or > int.MaxValue) throw new LogOpenException(file, "it is shorter than a segment");
        var (buffer, part) = (GC.AllocateArray<byte>((int)bytes, pinned: true), new byte[ReadAtOnceBytes]);
        var segment = new LogSegment(folder, number, buffer);
        for (var read = 0; read < buffer.Length;)
        {
            var count = RandomAccess.Read(handle, part.AsSpan(0, int.Min(part.Length, buffer.Length - read)), read);
            if (count == 0) throw new LogOpenException(file, "it was cut while it was read");

            // The unused rest of a segment is zero, like the buffer. Pages that are never written take no memory.
            if (part.AsSpan(0, count).ContainsAnyExcept((byte)0)) part.AsSpan(0, count).CopyTo(buffer.AsSpan(read));
            read += count;
        }

        VerifyHeader(buffer, file, number);
        segment.IsClosed = ReadMark(buffer, file, number);
        return segment;
    }

    /// <summary>Opens the file for writing.</summary>
    public void Open() => _handle ??= System.IO.File.OpenHandle(File, FileMode.Open, FileAccess.Write, FileShare.Read);

    /// <summary>Writes a part of the segment. The part is on the disk when the method returns.</summary>
    public void Write(int from, int to)
    {
        RandomAccess.Write(_handle!, _bytes.GetSpan()[from..to], from);
        DataSync.Flush(_handle!, File);
    }

    /// <summary>Returns false when the open file is no longer the one at its path. Call it just after a write, so that a copy has an earlier time.</summary>
    /// <remarks>Windows cannot delete or move an open file.</remarks>
    public bool IsInPlace() => OperatingSystem.IsWindows() || System.IO.File.GetLastWriteTimeUtc(File) == System.IO.File.GetLastWriteTimeUtc(_handle!);

    /// <summary>Writes the end mark. The next segment's file must already exist. The mark is on the disk when the method returns.</summary>
    public void Close()
    {
        var mark = _bytes.GetSpan()[^MarkBytes..];
        mark.Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(mark[8..], ClosedMagic);
        BinaryPrimitives.WriteUInt64LittleEndian(mark, XxHash3.HashToUInt64(mark[8..16], Number));
        Write(Bytes - MarkBytes, Bytes);
        IsClosed = true;
        _handle!.Dispose();
        ReleaseMemory();
    }

    /// <summary>Allows the garbage collector to free the segment's bytes. The file must contain them.</summary>
    public void ReleaseMemory() => _bytes.Release(HeaderBytes..End);

    /// <summary>
    /// Overwrites everything after <see cref="End"/> with zeros, because an incomplete write may have left data there. The zeros are on the disk when the
    /// method returns.
    /// </summary>
    public void ClearRest()
    {
        Memory.Span[End..].Clear();
        Write(End, Bytes - MarkBytes);
    }

    /// <summary>Deletes the file durably. Otherwise a power failure could keep it and lose the next one, which would look like a damaged log.</summary>
    public void Delete()
    {
        Dispose();
        System.IO.File.Delete(File);
        DurableFolder.FlushParentOf(File);
    }

    /// <inheritdoc/>
    public void Dispose() => _handle?.Dispose();

    private static void WriteEmpty(PendingFile file, int number, int bytes, Action? onProgress)
    {
        var zeros = new byte[int.Min(ZerosBytes, bytes)];
        WriteHeader(zeros, number, bytes);
        for (var at = 0; at < bytes; at += zeros.Length)
        {
            if (at > 0 && at % FlushedAtOnceBytes == 0) file.Flush();
            file.Content.Write(zeros.AsSpan(0, int.Min(zeros.Length, bytes - at)));
            if (at == 0) zeros.AsSpan(0, HeaderBytes).Clear();
            onProgress?.Invoke();
        }
    }

    private static void WriteHeader(Span<byte> header, int number, int bytes)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(header[8..], HeaderMagic);
        BinaryPrimitives.WriteInt32LittleEndian(header[12..], Format);
        BinaryPrimitives.WriteInt32LittleEndian(header[16..], number);
        BinaryPrimitives.WriteInt32LittleEndian(header[20..], bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(header, XxHash3.HashToUInt64(header[8..HeaderBytes]));
    }

    private static void VerifyHeader(ReadOnlySpan<byte> segment, string file, int number)
    {
        if (BinaryPrimitives.ReadUInt32LittleEndian(segment[8..]) != HeaderMagic
            || BinaryPrimitives.ReadUInt64LittleEndian(segment) != XxHash3.HashToUInt64(segment[8..HeaderBytes]))
            throw new LogOpenException(file, "its header is damaged");
        if (BinaryPrimitives.ReadInt32LittleEndian(segment[12..]) != Format)
            throw new LogOpenException(file, "it has another format");
        if (BinaryPrimitives.ReadInt32LittleEndian(segment[16..]) != number || BinaryPrimitives.ReadInt32LittleEndian(segment[20..]) != segment.Length)
            throw new LogOpenException(file, "its name or its size has changed");
    }

    private static bool ReadMark(ReadOnlySpan<byte> segment, string file, int number)
    {
        var mark = segment[^MarkBytes..];
        if (!mark.ContainsAnyExcept((byte)0)) return false;
        return BinaryPrimitives.ReadUInt32LittleEndian(mark[8..]) == ClosedMagic
            && BinaryPrimitives.ReadUInt64LittleEndian(mark) == XxHash3.HashToUInt64(mark[8..16], number)
            && !mark[16..].ContainsAnyExcept((byte)0)
            ? true
            : throw new LogOpenException(file, "its end is damaged");
    }
}

/// <summary>
/// The bytes of a segment. They stay in memory while the segment is being written. After that, the garbage collector may free them, and they are read from the
/// file again when an entry is needed.
/// </summary>
/// <remarks>Thread-safe, except for <see cref="Release"/>, which must be called once, after all writes.</remarks>
internal sealed class SegmentBytes : MemoryManager<byte>
{
    private readonly string _file;
    private readonly Lock _reading = new();
    private readonly WeakReference<byte[]> _lastBuffer;
    private volatile byte[]? _inMemory;
    private Range _used;
    private ulong _hash;

    public SegmentBytes(string file, byte[] pinned)
    {
        _file = file;
        Length = pinned.Length;
        _inMemory = pinned;
        _lastBuffer = new(pinned);
    }

    /// <summary>The segment's size.</summary>
    public int Length { get; }

    /// <summary>Allows the garbage collector to free the bytes. The file must contain them, and they must not change after this.</summary>
    public void Release(Range used)
    {
        _used = used;
        _hash = XxHash3.HashToUInt64(GetSpan()[used]);
        _inMemory = null;
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">The file cannot be read, or its content has changed.</exception>
    public override Span<byte> GetSpan() => Buffer;

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => Buffer.AsMemory(elementIndex).Pin();

    /// <inheritdoc/>
    public override void Unpin()
    {
        // MemoryHandle releases the pin itself.
    }

    /// <inheritdoc/>
    protected override bool TryGetArray(out ArraySegment<byte> segment)
    {
        segment = Buffer;
        return true;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
    }

    /// <summary>Returns a buffer that the garbage collector never moves. It is uninitialized, because only written parts are read.</summary>
    public static byte[] NewBuffer(int length) => GC.AllocateUninitializedArray<byte>(length, pinned: true);

    private byte[] Buffer => _inMemory ?? (_lastBuffer.TryGetTarget(out var last) ? last : ReadAgain());

    private byte[] ReadAgain()
    {
        lock (_reading)
        {
            if (_lastBuffer.TryGetTarget(out var last)) return last;
            var buffer = NewBuffer(Length);
            using var file = File.OpenHandle(_file, options: FileOptions.SequentialScan);
            var rest = buffer.AsSpan(_used);
            for (long at = _used.Start.Value; rest.Length > 0;)
            {
                var count = RandomAccess.Read(file, rest, at);
                if (count == 0) break;
                rest = rest[count..];
                at += count;
            }

            if (rest.Length > 0 || XxHash3.HashToUInt64(buffer.AsSpan(_used)) != _hash) throw new IOException($"'{_file}' has changed since it was written.");
            _lastBuffer.SetTarget(buffer);
            return buffer;
        }
    }
}
