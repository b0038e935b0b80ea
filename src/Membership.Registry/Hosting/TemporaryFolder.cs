using System.Runtime.InteropServices;
using System.Text;
using Membership.Replication.Storage;

namespace Membership.Registry.Hosting;

/// <summary>A folder that ends with its process. The next process removes the folder of a process that was killed.</summary>
/// <remarks>
/// The process locks a marker file in the folder, and the system frees the lock at its end. The marker contains the folder's name, so that a copy or a renamed
/// folder stays.
/// </remarks>
internal sealed class TemporaryFolder : IDisposable
{
    private const string Prefix = "membership-dev-";
    private const string Marker = "temporary";

    private readonly DirectoryInfo _folder;
    private readonly FileStream _marker;

    /// <param name="parent">The folder that contains all such folders; null for the temporary folder of the system.</param>
    public TemporaryFolder(string? parent = null)
    {
        _folder = parent is null
            ? Directory.CreateTempSubdirectory(Prefix)
            : Directory.CreateDirectory(System.IO.Path.Combine(parent, $"{Prefix}{Guid.NewGuid():N}"));
        _marker = new(MarkerOf(Path), FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);

        // Locks can be turned off, and some file systems have none. A folder in use would then look abandoned.
        if (Succeeds(() => Lock(MarkerOf(Path)).Dispose())) return;
        _marker.Write(Encoding.UTF8.GetBytes(_folder.Name));
        Succeeds(RemoveAbandoned);
    }

    public string Path => _folder.FullName;

    /// <summary>Makes a folder permanent, if it was a temporary one.</summary>
    public static void Keep(string folder)
    {
        var name = new DirectoryInfo(folder).Name;
        if (name.StartsWith(Prefix, StringComparison.Ordinal) && HasMarker(folder, name)) File.Delete(MarkerOf(folder));
    }

    public void Dispose()
    {
        _marker.Dispose();

        // The folder may be gone already, or a replica that is still stopping may use it.
        Succeeds(() => _folder.Delete(recursive: true));
    }

    private static string MarkerOf(string folder) => System.IO.Path.Combine(folder, Marker);

    // A new marker is empty until its process has the lock.
    private static bool HasMarker(string folder, string name) =>
        new FileInfo(MarkerOf(folder)) is { Exists: true } marker && marker.Length == Encoding.UTF8.GetByteCount(name);

    private static FileStream Lock(string file) => new(file, FileMode.Open, FileAccess.Read, FileShare.None);

    private static bool Succeeds(Action act)
    {
        try
        {
            act();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // Throws for a folder in use.
    private static void RemoveIfAbandoned(DirectoryInfo folder)
    {
        if (!HasMarker(folder.FullName, folder.Name)) return;
        using (var marker = new StreamReader(Lock(MarkerOf(folder.FullName))))
        {
            if (marker.ReadToEnd() != folder.Name) return;
        }

        // Another program may have opened the data.
        var data = new DataFolderLayout(System.IO.Path.Combine(folder.FullName, DevelopmentFolder.DataName));
        if (File.Exists(data.LockFile)) Lock(data.LockFile).Dispose();
        folder.Delete(recursive: true);
    }

    private void RemoveAbandoned()
    {
        foreach (var folder in _folder.Parent!.GetDirectories($"{Prefix}*"))
        {
            if (folder.LinkTarget is null && IsOfThisUser(folder)) Succeeds(() => RemoveIfAbandoned(folder));
        }
    }

    // On other systems, each user has a temporary folder of their own.
    private bool IsOfThisUser(DirectoryInfo folder) =>
        OperatingSystem.IsLinux() ? FileOwner.Of(folder.FullName) is { } owner && owner == FileOwner.Of(Path) : !Environment.IsPrivilegedProcess;

    // .NET does not tell the owner of a file.
    private static class FileOwner
    {
        private const int WorkingFolder = -100;
        private const int NoFollow = 0x100;
        private const uint WantsOwner = 0x8;

        // The layout of struct statx is the same on all processors.
        private const int StatusWords = 64;
        private const int MaskWord = 0;
        private const int OwnerWord = 5;

        public static uint? Of(string path)
        {
            var status = new uint[StatusWords];
            try
            {
                if (Statx(WorkingFolder, Encoding.UTF8.GetBytes(path + '\0'), NoFollow, WantsOwner, status) != 0) return null;
                return (status[MaskWord] & WantsOwner) == 0 ? null : status[OwnerWord];
            }
            catch (EntryPointNotFoundException)
            {
                return null;
            }
        }

        [DllImport("libc", EntryPoint = "statx")]
        [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
        private static extern int Statx(int folder, byte[] path, int flags, uint mask, [Out] uint[] status);
    }
}
