using System.IO.Hashing;

namespace Membership.Replication.Storage;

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
