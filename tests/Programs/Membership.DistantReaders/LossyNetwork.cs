using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;

namespace Membership.DistantReaders;

/// <summary>Carries IP packets between the replicas. It delays and drops them, so the system's TCP meets real loss. Thread-safe.</summary>
/// <remarks>Host number N has the address 10.9.0.N. The voters share the device <c>tun0</c>, and reader N has the device <c>tunN</c>.</remarks>
internal sealed class LossyNetwork
{
    public const double Loss = 0.01;

    public static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(50);

    private const int Hosts = 256;
    private const int Tcp = 6;

    private readonly TunDevice[] _devices;
    private readonly bool _areReadersNear;
    private readonly BlockingCollection<(long Sent, TunDevice To, byte[] Packet)> _underWay = [];
    private readonly long[] _bytes = new long[Hosts * Hosts];
    private long _dropped;
    private long _delivered;
    private long _delayTicks;

    /// <summary>Creates the devices, and carries their packets until the process ends.</summary>
    /// <param name="readers">The number of readers.</param>
    /// <param name="areReadersNear">Whether the links between two readers have no delay and no loss.</param>
    public LossyNetwork(int readers, bool areReadersNear)
    {
        _areReadersNear = areReadersNear;
        _devices = [.. Enumerable.Range(0, readers + 1).Select(number => new TunDevice($"tun{number}"))];
        foreach (var device in _devices) new Thread(() => Receive(device)) { IsBackground = true }.Start();
        new Thread(Deliver) { IsBackground = true }.Start();
    }

    /// <summary>The share of the packets that the slow links have dropped.</summary>
    public double MeasuredLoss => (double)_dropped / (_dropped + _delivered);

    /// <summary>The mean time of a packet on a slow link.</summary>
    public TimeSpan MeasuredOneWay => TimeSpan.FromTicks(_delayTicks / _delivered);

    public static string AddressOf(int host) => $"10.9.0.{host}";

    /// <summary>Returns the bytes that one host has sent to another so far, with headers and repetitions.</summary>
    public long BytesOf(int from, int to) => Interlocked.Read(ref _bytes[from * Hosts + to]);

    // The measurement asks the readers at their port for clients. These packets must not be slow.
    private static bool IsOfClient(ReadOnlySpan<byte> packet)
    {
        var segment = packet[(4 * (packet[0] & 15))..];
        return packet[9] == Tcp
            && (BinaryPrimitives.ReadUInt16BigEndian(segment) == DistantCluster.ClientPort
                || BinaryPrimitives.ReadUInt16BigEndian(segment[2..]) == DistantCluster.ClientPort);
    }

    private bool IsReader(int host) => host < _devices.Length;

    private void Receive(TunDevice device)
    {
        var buffer = new byte[ushort.MaxValue];
        while (device.Receive(buffer) is > 0 and var length)
        {
            // The system also sends packets of IPv6, to find routers.
            if (buffer[0] >> 4 == 4) Route(buffer[..length]);
        }
    }

    private void Route(byte[] packet)
    {
        var (from, to, isOfClient) = (packet[15], packet[19], IsOfClient(packet));
        var device = _devices[IsReader(to) ? to : 0];
        if (!isOfClient) Interlocked.Add(ref _bytes[from * Hosts + to], packet.Length);
        if (isOfClient || (_areReadersNear && IsReader(from) && IsReader(to))) device.Deliver(packet);
        else if (Random.Shared.NextDouble() < Loss) Interlocked.Increment(ref _dropped);
        else _underWay.Add((Stopwatch.GetTimestamp(), device, packet));
    }

    // All packets have the same delay, so the first one in the queue is due first.
    private void Deliver()
    {
        foreach (var (sent, to, packet) in _underWay.GetConsumingEnumerable())
        {
            while (Stopwatch.GetElapsedTime(sent) is var passed && passed < OneWay) Thread.Sleep((int)Math.Ceiling((OneWay - passed).TotalMilliseconds));
            _delayTicks += Stopwatch.GetElapsedTime(sent).Ticks;
            _delivered++;
            to.Deliver(packet);
        }
    }
}
