using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Replication.Storage;

namespace Membership.Cli.Files;

/// <summary>
/// A file that a command writes completely or not at all. Until the content is complete, it is in a temporary file in the same folder. If the path is a pipe
/// or a device, the complete content is copied there at the end.
/// </summary>
internal sealed class OutputFile : IAsyncDisposable
{
    private readonly PendingFile? _pending;
    private readonly Stream? _receiver;
    private readonly Stream _content;

    private OutputFile(string path, Stream? receiver)
    {
        Path = path;
        _receiver = receiver;
        _pending = receiver is null ? PendingFile.Beside(path, isPrivate: true) : null;
        _content = _pending?.Content ?? PrivateFiles.OpenTemporary();
    }

    /// <summary>The path of the finished file, or of the pipe or device.</summary>
    public string Path { get; }

    /// <summary>The stream that the command writes to.</summary>
    public Stream Content => _content;

    /// <summary>Opens the file. The user must confirm that an existing file is replaced.</summary>
    /// <param name="context">The run.</param>
    /// <param name="path">A file, a pipe, a device, or <see cref="OutputPath.Standard"/>.</param>
    /// <param name="isText">Whether a terminal may show the content.</param>
    /// <exception cref="ToolException">The user did not confirm.</exception>
    /// <exception cref="IOException">The path cannot be written.</exception>
    public static async Task<OutputFile> OpenAsync(CommandContext context, string path, bool isText = false)
    {
        if (await OutputPath.TryOpenStreamAsync(context, path, isText) is { } receiver) return new(path, receiver);
        if (File.Exists(path)) context.Confirm($"{path} exists and will be replaced");
        return new(System.IO.Path.GetFullPath(path), null);
    }

    /// <summary>Flushes the content to the disk and gives the file its name, or copies the content to the pipe or device.</summary>
    /// <returns>The size of the content in bytes.</returns>
    public async Task<long> CompleteAsync(CancellationToken cancel)
    {
        var size = _content.Length;
        if (_receiver is null)
        {
            _pending!.Commit(Path);
        }
        else
        {
            _content.Position = 0;
            await _content.CopyToAsync(_receiver, cancel);
            OutputPath.Flush(_receiver, Path);
        }

        return size;
    }

    public async ValueTask DisposeAsync()
    {
        _pending?.Dispose();
        await _content.DisposeAsync();
        if (_receiver is not null) await _receiver.DisposeAsync();
    }
}
