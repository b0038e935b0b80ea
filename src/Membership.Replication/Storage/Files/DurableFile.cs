using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Membership.Replication.Storage;

/// <summary>Changes small files and folders so that a crash at any moment leaves either the old or the new content.</summary>
internal static class DurableFile
{
    private const int PartBytes = 1 << 20;

    /// <summary>Replaces a file. Writes a temporary file, flushes it, renames it and flushes the folder.</summary>
    public static void Replace(string file, ReadOnlySpan<byte> content)
    {
        var temporary = file + ".tmp";
        try
        {
            using (var handle = File.OpenHandle(temporary, FileMode.Create, FileAccess.Write, FileShare.None))
            {
                RandomAccess.Write(handle, content, 0);
                DataSync.FlushAll(handle);
            }

            Rename(temporary, file);
        }
        catch
        {
            Discard(temporary);
            throw;
        }
    }

    /// <summary>
    /// Deletes an incomplete file after a failure. The file takes up space, and its content cannot be trusted after a failed flush. Errors are ignored, so that
    /// the caller can report the original failure.
    /// </summary>
    public static void Discard(string file)
    {
        try
        {
            File.Delete(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start deletes the file.
        }
    }

    /// <summary>
    /// Flushes a file to the disk. This is reliable only for writes of this process. If an earlier process wrote the file, call <see cref="Rewrite"/> first.
    /// </summary>
    public static void Flush(string file)
    {
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        DataSync.FlushAll(handle);
    }

    /// <summary>
    /// Writes the beginning of a file again with the same bytes, so that the next flush brings these bytes to the disk. After a failed write, the operating
    /// system keeps the bytes in memory but marks them as written, and a flush skips them.
    /// </summary>
    public static void Rewrite(string file, long length)
    {
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite);
        var buffer = new byte[long.Min(length, PartBytes)];
        for (var at = 0L; at < length;)
        {
            var part = buffer.AsSpan(0, (int)long.Min(buffer.Length, length - at));
            part = part[..RandomAccess.Read(handle, part, at)];
            if (part.IsEmpty) throw new EndOfStreamException($"'{file}' has {at} bytes, not {length}.");
            RandomAccess.Write(handle, part, at);
            at += part.Length;
        }
    }

    /// <summary>Renames a file. The new name is on the disk when the method returns. The content must be on the disk already.</summary>
    public static void Rename(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        FlushFolder(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>
    /// Gives a file a second name, which may be in another folder. Copies the file on Windows. Does nothing when the second name already exists.
    /// </summary>
    public static void Link(string from, string to)
    {
        if (File.Exists(to)) return;
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS()) File.Copy(from, to);
        else if (LinkFile(from, to) != 0) throw new IOException($"'{from}' cannot be linked to '{to}' (errno {Marshal.GetLastPInvokeError()}).");
        FlushFolder(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>Flushes the file names in a folder to the disk. Does nothing on platforms that do not need this.</summary>
    public static void FlushFolder(string folder)
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS()) return;
        var descriptor = Open(folder, 0);
        if (descriptor < 0) throw new IOException($"'{folder}' cannot be opened to be flushed (errno {Marshal.GetLastPInvokeError()}).");
        using var handle = new Microsoft.Win32.SafeHandles.SafeFileHandle(descriptor, ownsHandle: true);
        DataSync.FlushAll(handle);
    }

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int LinkFile([MarshalAs(UnmanagedType.LPUTF8Str)] string from, [MarshalAs(UnmanagedType.LPUTF8Str)] string to);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);
}

/// <summary>A small file with a checksum. It is always replaced completely, so after a crash it contains either the old or the new content.</summary>
internal static class CheckedFile
{
    // The layout: a fixed mark, the XxHash3 of the content, and the content.
    private const int HeaderBytes = 16;
    private const int HashAt = 8;

    private static ReadOnlySpan<byte> Mark => "MCHECK1\n"u8;

    /// <summary>Replaces the file. The new content is on the disk when the method returns.</summary>
    public static void Replace(string file, ReadOnlySpan<byte> content) => DurableFile.Replace(file, Seal(content));

    /// <summary>Returns the bytes of a file with this content.</summary>
    public static byte[] Seal(ReadOnlySpan<byte> content)
    {
        var bytes = new byte[HeaderBytes + content.Length];
        Mark.CopyTo(bytes);
        XxHash3.Hash(content, bytes.AsSpan(HashAt));
        content.CopyTo(bytes.AsSpan(HeaderBytes));
        return bytes;
    }

    /// <summary>Returns the content of a file; null when the file is damaged or has no checksum.</summary>
    public static ReadOnlyMemory<byte>? Unseal(ReadOnlyMemory<byte> file)
    {
        if (file.Length < HeaderBytes || !file.Span.StartsWith(Mark)) return null;
        var content = file[HeaderBytes..];
        return file.Span[HashAt..HeaderBytes].SequenceEqual(XxHash3.Hash(content.Span)) ? content : null;
    }
}

/// <summary>Flushes files and reports every failure. The flush of .NET succeeds even on a file system that has become read-only after an error.</summary>
internal static class DataSync
{
    private const int Interrupted = 4;

    // Some file systems return these errors for a folder. They cannot flush a folder, and do not need to.
    private const int Invalid = 22;
    private const int NotSupported = 95;

    /// <summary>
    /// Writes the data of a file to the disk. The size of the file must not have changed. The timestamps of the file are not written. To write them, a
    /// journaling file system would commit its journal, which takes as long as writing the data.
    /// </summary>
    /// <exception cref="IOException">The flush failed. All earlier writes to the file may be lost.</exception>
    public static void Flush(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux()) RandomAccess.FlushToDisk(file);
        else if (ErrorOf(FlushData, file) is var error and not 0) throw FailureOf(error);
    }

    /// <summary>Completes a write to a file that was opened for writing through. On macOS, such a write can stay in the cache of the drive.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public static void FlushWrittenThrough(SafeFileHandle file)
    {
        if (OperatingSystem.IsMacOS()) RandomAccess.FlushToDisk(file);
    }

    /// <summary>Writes a file, or all names in a folder, to the disk.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public static void FlushAll(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux()) RandomAccess.FlushToDisk(file);
        else if (ErrorOf(FlushFile, file) is var error and not (0 or Invalid or NotSupported)) throw FailureOf(error);
    }

    private static int ErrorOf(Func<SafeFileHandle, int> flush, SafeFileHandle file)
    {
        while (flush(file) != 0)
        {
            if (Marshal.GetLastPInvokeError() is var error and not Interrupted) return error;
        }

        return 0;
    }

    private static IOException FailureOf(int error) => new($"{Marshal.GetPInvokeErrorMessage(error)} (errno {error})", error);

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int FlushData(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int FlushFile(SafeFileHandle file);
}
