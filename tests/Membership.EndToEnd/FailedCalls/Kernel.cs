using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>The system calls of Linux on x64 with which a test intercepts the calls of another process. See seccomp_unotify(2).</summary>
internal static class Kernel
{
    private enum Number : long
    {
        Open = 2,
        Poll = 7,
        Ioctl = 16,
        Prctl = 157,
        Seccomp = 317,
        PidfdOpen = 434,
        PidfdGetfd = 438,
    }

    /// <summary>Makes all threads of this process wait at these calls until a listener answers. Returns the descriptor of the listener.</summary>
    public static int Intercept(IEnumerable<int> calls)
    {
        const ushort Load = 0x20, JumpIfEqual = 0x15, Return = 0x06;
        const uint Notify = 0x7fc0_0000, Allow = 0x7fff_0000;
        const int NoNewPrivileges = 38, SetFilter = 1, AllThreads = 0x01 | 0x10, NewListener = 0x08, NoRestartAfterReceipt = 0x20;

        Instruction[] filter =
        [
            new(Load, 0, 0, 0),
            .. calls.SelectMany(call => new Instruction[] { new(JumpIfEqual, 0, 1, (uint)call), new(Return, 0, 0, Notify) }),
            new(Return, 0, 0, Allow),
        ];
        using var pinned = new PinnedGCHandle<Instruction[]>(filter);
        long[] program = [filter.Length, Marshal.UnsafeAddrOfPinnedArrayElement(filter, 0)];
        Require(Call(Number.Prctl, NoNewPrivileges, 1, 0, 0, 0));
        return Require(Call(Number.Seccomp, SetFilter, AllThreads | NewListener | NoRestartAfterReceipt, program));
    }

    /// <summary>Returns a copy of a descriptor of a child process.</summary>
    public static SafeFileHandle CopyDescriptor(int process, int descriptor)
    {
        using var handle = new SafeFileHandle(Require(Call(Number.PidfdOpen, process, 0, 0, 0, 0)), ownsHandle: true);
        return new(Require(Call(Number.PidfdGetfd, handle.DangerousGetHandle(), descriptor, 0, 0, 0)), ownsHandle: true);
    }

    /// <summary>Returns each call that waits for <see cref="Answer"/>, until the process has ended.</summary>
    public static IEnumerable<Notification> Listen(SafeFileHandle listener)
    {
        const long Receive = 0xc050_2100;
        const short Readable = 0x01, HungUp = 0x10;

        var poll = new PollEntry((int)listener.DangerousGetHandle(), Readable, 0);
        while ((poll.Happened & HungUp) == 0)
        {
            if (Call(Number.Poll, ref poll, 1, -1) < 0 || (poll.Happened & Readable) == 0) continue;
            var words = new long[10];
            if (Call(Number.Ioctl, poll.Descriptor, Receive, words) == 0) yield return new(words[0], (int)words[2], words[4..]);
        }
    }

    /// <summary>Lets a call fail with an error number, or lets it run if the number is 0. Does nothing if the process has ended.</summary>
    public static void Answer(SafeFileHandle listener, Notification call, int error)
    {
        const long Send = 0xc018_2101, Continue = 1L << 32;

        _ = Call(Number.Ioctl, listener.DangerousGetHandle(), Send, [call.Id, 0, error == 0 ? Continue : (uint)-error]);
    }

    /// <summary>Returns whether a call still waits for its answer.</summary>
    public static bool IsWaiting(SafeFileHandle listener, Notification call)
    {
        const long IsValid = 0x4008_2102;

        return Call(Number.Ioctl, listener.DangerousGetHandle(), IsValid, [call.Id]) == 0;
    }

    /// <summary>Opens a file or folder for reading, without the lock that .NET would take. Returns null if that fails.</summary>
    public static SafeFileHandle? TryOpen(string path)
    {
        const int CloseOnExec = 0x8_0000;

        var descriptor = Call(Number.Open, Encoding.UTF8.GetBytes(path + '\0'), CloseOnExec);
        return descriptor < 0 ? null : new((nint)descriptor, ownsHandle: true);
    }

    /// <summary>Returns a field of the description of an open file, such as <c>ino</c> or <c>flags</c>.</summary>
    public static string Describe(int process, long descriptor, string field) =>
        File.ReadLines($"/proc/{process}/fdinfo/{descriptor}").Select(line => line.Split(':')).First(parts => parts[0] == field)[1].Trim();

    private static int Require(long result) => result >= 0 ? (int)result : throw new Win32Exception();

    [DllImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static extern long Call(Number number, long first, long second, long third, long fourth, long fifth);

    [DllImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static extern long Call(Number number, long first, long second, [In, Out] long[] words);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Call(Number number, ref PollEntry entry, long count, long timeout);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Call(Number number, byte[] path, long flags);

    private readonly record struct Instruction(ushort Code, byte IfTrue, byte IfFalse, uint Operand);

    private readonly record struct PollEntry(int Descriptor, short Awaited, short Happened);
}

/// <summary>A system call that waits for the answer of the listener.</summary>
internal sealed record Notification(long Id, int Number, long[] Arguments);
