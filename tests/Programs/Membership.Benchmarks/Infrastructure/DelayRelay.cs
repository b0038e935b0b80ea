using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Passes the TCP connections of one loopback port on to another port, and delays the bytes of both directions. It needs no privileges.</summary>
internal sealed class DelayRelay : IDisposable
{
    private readonly TcpListener _listener;
    private readonly int _target;

    /// <param name="port">The port that callers use.</param>
    /// <param name="target">The port of the server.</param>
    /// <param name="roundTrip">The delay of both directions together.</param>
    public DelayRelay(int port, int target, TimeSpan roundTrip)
    {
        (_listener, _target, RoundTrip) = (new(IPAddress.Loopback, port), target, roundTrip);
        _listener.Start();
        Run(AcceptAll);
    }

    /// <summary>The delay of both directions together.</summary>
    public TimeSpan RoundTrip { get; set; }

    /// <summary>Stops listening. Each connection ends when one of its ends is closed.</summary>
    public void Dispose() => _listener.Dispose();

    private static void Run(Action loop) => new Thread(() => UntilClosed(loop)) { IsBackground = true }.Start();

    private static void UntilClosed(Action loop)
    {
        try
        {
            loop();
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // A socket was closed.
        }
    }

    private void AcceptAll()
    {
        while (true)
        {
            var caller = _listener.AcceptSocket();
            caller.NoDelay = true;
            Run(() => Serve(caller));
        }
    }

    private void Serve(Socket accepted)
    {
        using var caller = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        server.Connect(IPAddress.Loopback, _target);
        Run(() => Pass(server, caller));
        Pass(caller, server);
    }

    private void Pass(Socket from, Socket to)
    {
        // The receiving thread can outlive this method, so the collection is not disposed.
        var held = new BlockingCollection<(long Due, byte[] Bytes)>();
        Run(() =>
        {
            var buffer = new byte[64 << 10];
            UntilClosed(() =>
            {
                while (from.Receive(buffer) is > 0 and var count)
                    held.Add((Stopwatch.GetTimestamp() + PreciseSleep.TicksOf(RoundTrip / 2), buffer[..count]));
            });
            held.CompleteAdding();
        });
        foreach (var (due, bytes) in held.GetConsumingEnumerable())
        {
            PreciseSleep.Until(due);
            to.Send(bytes);
        }

        to.Shutdown(SocketShutdown.Both);
    }
}
