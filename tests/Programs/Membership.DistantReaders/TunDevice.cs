using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Membership.DistantReaders;

/// <summary>A network device of Linux whose IP packets this process reads and writes. It keeps working after a move to another network namespace.</summary>
internal sealed class TunDevice : IDisposable
{
    // The values of linux/if_tun.h: TUNSETIFF, IFF_TUN with IFF_NO_PI, and the layout of struct ifreq.
    private const nuint SetInterface = 0x400454CA;
    private const short BarePackets = 0x1001;
    private const int RequestBytes = 40;
    private const int FlagsAt = 16;

    private readonly SafeFileHandle _file = File.OpenHandle("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

    public TunDevice(string name)
    {
        var request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(name, request);
        BitConverter.TryWriteBytes(request.AsSpan(FlagsAt), BarePackets);
        if (Control(_file, SetInterface, request) < 0) throw new Win32Exception();
    }

    /// <summary>Waits for the next packet that the system sends. Returns its length, or a negative number when the device is gone.</summary>
    public int Receive(byte[] buffer) => (int)Read(_file, buffer, buffer.Length);

    /// <summary>Hands a packet to the system. A device that is down loses it.</summary>
    public void Deliver(byte[] packet) => _ = Write(_file, packet, packet.Length);

    public void Dispose() => _file.Dispose();

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, nuint request, [In, Out] byte[] argument);

    [DllImport("libc", EntryPoint = "read")]
    private static extern nint Read(SafeFileHandle file, [Out] byte[] buffer, nint count);

    [DllImport("libc", EntryPoint = "write")]
    private static extern nint Write(SafeFileHandle file, [In] byte[] buffer, nint count);
}
