using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Membership.TestSupport;

/// <summary>A temporary folder for one test. <see cref="Image"/> copies a folder as a kill would leave it.</summary>
internal sealed class TestFolder : IDisposable
{
    private const int AttemptsMax = 10;
    private const int SharingViolation = unchecked((int)0x80070020);
    private int _images;

    public string Path { get; } = Directory.CreateTempSubdirectory("membership-").FullName;

    public string this[string name] => System.IO.Path.Combine(Path, name.Replace('/', System.IO.Path.DirectorySeparatorChar));

    /// <summary>Copies a folder as it is now. On Windows, the copy omits locked files, which cannot be read.</summary>
    public string Image(string source)
    {
        for (var attempt = 1; ; attempt++)
        {
            var target = this[$"image-{++_images}"];
            try
            {
                Copy(new(source), target);
                return target;
            }
            catch (IOException) when (attempt < AttemptsMax)
            {
                // A file was renamed or deleted during the copy.
            }
        }
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);

    private static void Copy(DirectoryInfo source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var entry in source.GetFileSystemInfos())
        {
            var copy = System.IO.Path.Combine(target, entry.Name);
            if (entry is DirectoryInfo folder) Copy(folder, copy);
            else CopyFile(entry.FullName, copy);
        }
    }

    // Log files are mostly zeros, which the copy leaves as holes.
    private static void CopyFile(string source, string target)
    {
        using var from = OperatingSystem.IsWindows() ? OpenUnlessLocked(source) : OpenDespiteLocks(source);
        if (from is null) return;
        using var to = File.OpenHandle(target, FileMode.CreateNew, FileAccess.Write);
        var (block, offset) = (new byte[64 << 10], 0L);
        for (int count; (count = RandomAccess.Read(from, block, offset)) > 0; offset += count)
        {
            if (block.AsSpan(0, count).ContainsAnyExcept((byte)0)) RandomAccess.Write(to, block.AsSpan(0, count), offset);
        }

        RandomAccess.SetLength(to, offset);
    }

    private static SafeFileHandle? OpenUnlessLocked(string file)
    {
        try
        {
            return File.OpenHandle(file, share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException e) when (e.HResult == SharingViolation)
        {
            return null;
        }
    }

    // Locks on Unix are advisory, but .NET respects them.
    private static SafeFileHandle OpenDespiteLocks(string file) =>
        Open(Encoding.UTF8.GetBytes($"{file}\0"), flags: 0) is >= 0 and var descriptor ? new(descriptor, ownsHandle: true)
        : throw new IOException($"{file}: {Marshal.GetLastPInvokeErrorMessage()}");

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);
}
