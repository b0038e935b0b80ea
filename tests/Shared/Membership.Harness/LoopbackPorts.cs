using System.Net;
using System.Net.Sockets;

namespace Membership.Harness;

/// <summary>Free ports of the loopback interface. The system gives them to no outgoing connection, so a stopped replica can use its port again.</summary>
/// <remarks>
/// A port is unused until its replica starts, so another process could take it, too. Each process therefore claims a block of ports by listening at the first
/// port of the block. It hands out each other port once, and then claims the next block.
/// </remarks>
public static class LoopbackPorts
{
    // Systems use higher ports for outgoing connections, and the sample ThreeNodeCluster uses lower ones.
    private const int Lowest = 12_000;
    private const int Blocks = 200;
    private const int BlockLength = 100;

    // A process that runs for hours gives its oldest blocks back.
    private const int ClaimsMax = 40;

    private static readonly Lock Gate = new();
    private static readonly Queue<Socket> Claims = [];
    private static readonly Queue<int> Unused = [];
    private static int _block = Environment.ProcessId % Blocks;

    /// <summary>Returns the given number of different ports.</summary>
    /// <exception cref="IOException">Other processes have claimed all ports.</exception>
    public static IPEndPoint[] Take(int count)
    {
        lock (Gate) return [.. Enumerable.Range(0, count).Select(_ => new IPEndPoint(IPAddress.Loopback, Next()))];
    }

    /// <summary>True when nothing listens at the port.</summary>
    public static bool IsFree(int port)
    {
        // The probe must not listen. A starting child process has copies of all sockets for a moment, and a listening copy would block the port.
        using var probe = TryOpen(port, listens: false);
        return probe is not null;
    }

    private static int Next()
    {
        while (true)
        {
            if (!Unused.TryDequeue(out var port)) ClaimBlock();
            else if (IsFree(port)) return port;
        }
    }

    private static void ClaimBlock()
    {
        for (var tried = 0; tried < Blocks; tried++)
        {
            _block = (_block + 1) % Blocks;
            var first = Lowest + _block * BlockLength;
            if (TryOpen(first, listens: true) is not { } claim) continue;
            Claims.Enqueue(claim);
            if (Claims.Count > ClaimsMax) Claims.Dequeue().Dispose();
            for (var port = first + 1; port < first + BlockLength; port++) Unused.Enqueue(port);
            return;
        }

        throw new IOException($"All loopback ports from {Lowest} to {Lowest + Blocks * BlockLength} are claimed. Stop other runs of tests.");
    }

    // Returns null when the port is in use.
    private static Socket? TryOpen(int port, bool listens)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens) socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
