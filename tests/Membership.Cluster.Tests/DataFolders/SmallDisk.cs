using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Xunit;

namespace Membership.Cluster.Tests.DataFolders;

/// <summary>A small in-memory file system that a test can fill.</summary>
internal sealed class SmallDisk : IDisposable
{
    private const int TriesMax = 50;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly string _filler;

    private SmallDisk(string folder)
    {
        Folder = folder;
        _filler = Path.Combine(folder, "filler");
    }

    /// <summary>The folder at which the file system is mounted.</summary>
    public string Folder { get; }

    /// <summary>Mounts a file system at a new folder.</summary>
    /// <exception cref="InvalidOperationException">This account is not allowed to mount file systems.</exception>
    public static SmallDisk Mount(int megabytes)
    {
        var folder = Directory.CreateTempSubdirectory("membership-disk-").FullName;
        try
        {
            Run("mount", "-t", "tmpfs", "-o", $"size={megabytes}m", "membership", folder);
            return new(folder);
        }
        catch
        {
            Directory.Delete(folder);
            throw;
        }
    }

    /// <summary>Changes the mounted file system.</summary>
    /// <param name="option">A mount option such as <c>ro</c>, <c>rw</c>, <c>size=8k</c> or <c>nr_inodes=5</c>.</param>
    public void Change(string option) => Run("mount", "-o", $"remount,{option}", Folder);

    /// <summary>Fills the remaining room.</summary>
    public void Fill()
    {
        using var filler = File.Create(_filler, bufferSize: 1);
        try
        {
            while (true) filler.Write(new byte[4096]);
        }
        catch (IOException)
        {
            // The file system is full.
        }
    }

    /// <summary>Frees the room again.</summary>
    public void Free() => File.Delete(_filler);

    public void Dispose()
    {
        // A process that another test starts at this moment holds all open files until it runs.
        for (var tries = 1; !TryUnmount(tries == TriesMax); tries++) Thread.Sleep(Pause);
        Directory.Delete(Folder);
    }

    private bool TryUnmount(bool isLast)
    {
        try
        {
            Run("umount", Folder);
            return true;
        }
        catch (InvalidOperationException) when (!isLast)
        {
            return false;
        }
    }

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        var problem = process.StandardError.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0) throw new InvalidOperationException(problem.Trim());
    }
}

/// <summary>A test that mounts a <see cref="SmallDisk"/>. It is skipped where mounting is not allowed.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SmallDiskFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Hindrance = new(FindHindrance);

    public SmallDiskFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber)
    {
        if (Hindrance.Value is { } hindrance) Skip = $"No file system can be mounted: {hindrance}";
    }

    private static string? FindHindrance()
    {
        if (!OperatingSystem.IsLinux()) return "it is for Linux";
        try
        {
            SmallDisk.Mount(megabytes: 1).Dispose();
            return null;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            return e.Message;
        }
    }
}
