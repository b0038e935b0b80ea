using System.Text;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>The calls by which .NET and the product change files, with their numbers on x64.</summary>
internal enum CallKind
{
    Pwrite = 18,
    Fsync = 74,
    Fdatasync = 75,
    Ftruncate = 77,
    Rename = 82,
    Mkdir = 83,
    Rmdir = 84,
    Link = 86,
    Unlink = 87,
}

/// <summary>A call of another process that has not run yet. The members throw an <see cref="IOException"/> if the process has ended.</summary>
internal sealed class SystemCall(int process, Notification call)
{
    private const int PathBytesMax = 4096;
    private const int DataSyncFlag = 0x1000;

    public CallKind Kind => (CallKind)call.Number;

    /// <summary>The file or folder that the call concerns.</summary>
    public string Path => field ??= HasDescriptor ? ReadLink() : ReadPath();

    /// <summary>A path to the call's open file. It stays valid after a rename.</summary>
    public string OpenFile => $"/proc/{process}/fd/{Descriptor}";

    /// <summary>The position of a write.</summary>
    public long Offset => call.Arguments[3];

    /// <summary>The length after a truncation.</summary>
    public long Length => call.Arguments[1];

    /// <summary>Whether a write includes its flush.</summary>
    public bool WritesThrough => (Convert.ToInt32(Kernel.Describe(process, Descriptor, "flags"), fromBase: 8) & DataSyncFlag) != 0;

    public bool HasDescriptor => Kind is CallKind.Pwrite or CallKind.Fsync or CallKind.Fdatasync or CallKind.Ftruncate;

    private int Descriptor => (int)call.Arguments[0];

    /// <summary>Returns the bytes of a write.</summary>
    public byte[] ReadBytes() => ReadMemory(call.Arguments[1], call.Arguments[2]);

    private string ReadLink() => new FileInfo(OpenFile).LinkTarget ?? throw new FileNotFoundException(null, OpenFile);

    private string ReadPath() => Encoding.UTF8.GetString([.. ReadMemory(call.Arguments[0], PathBytesMax).TakeWhile(part => part != 0)]);

    private byte[] ReadMemory(long address, long count)
    {
        using var memory = Kernel.TryOpen($"/proc/{process}/mem") ?? throw new IOException($"The memory of process {process} is unreadable.");
        var bytes = new byte[count];
        return bytes[..RandomAccess.Read(memory, bytes, address)];
    }
}
