using Membership.Cli.Infrastructure;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;
using Microsoft.Win32.SafeHandles;

namespace Membership.Cli.Files;

/// <summary>Finds out whether an output path is a file. A command replaces a file, but it opens a pipe or a device and writes into it.</summary>
internal static class OutputPath
{
    /// <summary>The path that means the standard output, or the standard input if the command reads the file.</summary>
    public const string Standard = "-";

    // The maximum number of symbolic links to follow, as in Linux.
    private const int LinksMax = 40;

    private static readonly string[] DescriptorFolders = ["/dev/fd/", "/proc/self/fd/", $"/proc/{Environment.ProcessId}/fd/"];

    /// <summary>Opens a pipe, a device or the standard output. Returns null for a file and for a path that does not exist.</summary>
    /// <param name="context">The run. When the path is the standard output, the results of the run go to the error stream.</param>
    /// <param name="path">The path on the command line.</param>
    /// <param name="isText">Whether a terminal may show the content.</param>
    /// <exception cref="IOException">The path cannot be written.</exception>
    public static async Task<Stream?> TryOpenStreamAsync(CommandContext context, string path, bool isText)
    {
        if (path == Standard || DescriptorOf(path) == 1) return context.Terminal.TakeOutput(isText);
        if (DescriptorOf(path) is { } descriptor) return Open(descriptor, path);
        if (!File.Exists(path)) return null;

        try
        {
            // Opening a named pipe blocks until another program reads it.
            var opening = Task.Run(() => new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0));
            var stream = await opening.WaitAsync(context.Cancel);
            if (stream.SafeFileHandle.Type is not FileHandleType.RegularFile) return stream;
            await stream.DisposeAsync();
        }
        catch (UnauthorizedAccessException)
        {
            // The file is read-only. The command can still replace it, if the folder permits this.
        }

        return null;
    }

    /// <summary>Flushes the stream of a path. If a device or a redirection leads to a disk, the content is there when the method returns.</summary>
    /// <exception cref="IOException">The content may be lost.</exception>
    public static void Flush(Stream stream, string path)
    {
        stream.Flush();
        if (stream is FileStream { CanSeek: true } device) DataSync.FlushAll(device);
        if (stream is FileStream || OperatingSystem.IsWindows()) return;

        // A stream of System.Console hides its descriptor.
        using var standard = new SafeFileHandle(DescriptorOf(path) ?? 1, ownsHandle: false);
        DataSync.FlushAll(standard, path);
    }

    // .NET keeps its own write position for each file. If two programs shared an open file, they would overwrite each other's output. So the method accepts
    // only a pipe or a device, and refuses a file.
    private static Stream Open(int descriptor, string path)
    {
        if (descriptor == 2) return Console.OpenStandardError();
        var stream = new FileStream(new SafeFileHandle(descriptor, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return stream.CanSeek ? throw new IOException($"{path} is an open file: use the file's name") : stream;
    }

    // Returns the descriptor for a path such as /dev/stdout or >(cat), which names an open file; null for other paths. If the tool opened such a path
    // again, it would write from the start of the redirected file.
    private static int? DescriptorOf(string path)
    {
        if (OperatingSystem.IsWindows()) return null;
        var next = Path.GetFullPath(path);
        for (var links = 0; links < LinksMax; links++)
        {
            var folder = DescriptorFolders.FirstOrDefault(folder => next.StartsWith(folder, StringComparison.Ordinal));
            if (folder is not null && Parsing.Number<int>(next[folder.Length..]) is { } descriptor) return File.Exists(next) ? descriptor : null;
            if (new FileInfo(next).LinkTarget is not { } target) break;
            next = Path.GetFullPath(target, RealPath.Of(Path.GetDirectoryName(next)!));
        }

        return null;
    }
}
