using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Membership.Client;

/// <summary>The owner and the number of names of a file on Linux, which .NET does not report. It has the layout of <c>struct statx</c>.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct UnixFile
{
    private const int CurrentFolder = -100;
    private const int NoFollow = 0x100;
    private const uint BasicFields = 0x7ff;

    [field: FieldOffset(16)]
    public uint Links { get; }

    [field: FieldOffset(20)]
    public uint User { get; }

    [field: FieldOffset(24)]
    public uint Group { get; }

    /// <summary>Describes a file, or a symbolic link itself. Returns null if that fails, and on other systems.</summary>
    public static UnixFile? Find(string path) =>
        OperatingSystem.IsLinux() && Describe(CurrentFolder, path, NoFollow, BasicFields, out var file) == 0 ? file : null;

    /// <summary>Gives an open file to this one's owner. It takes no path, because that owner could make a path lead to any file.</summary>
    /// <exception cref="IOException">The system has rejected the change.</exception>
    public void Own(SafeFileHandle other)
    {
        if (ChangeOwner(other, User, Group) != 0)
            throw new IOException($"A new file cannot be given to the account {User}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("libc", EntryPoint = "statx")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Describe(int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint fields, out UnixFile file);

    [DllImport("libc", EntryPoint = "fchown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int ChangeOwner(SafeFileHandle file, uint user, uint group);
}
