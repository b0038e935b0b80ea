using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Watch;

/// <summary>Follows the peers of one node over TCP, and notes when each revision arrives. It parses no peers, because it shares the replicas' processors.</summary>
internal sealed class BarePeerStream : IDisposable
{
    /// <summary>The name of the value that each stream selects.</summary>
    public const string Value = "endpoint";

    private const int HeaderBytes = 4;
    private const int EdgeBytes = 96;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isInList;

    /// <summary>How often the request is sent again when the replica is unavailable, for example during an election.</summary>
    public int RetriesMax { get; init; }

    /// <summary>True to search each list for the ids of its peers.</summary>
    public bool AddsIds { get; init; }

    /// <summary>With <see cref="AddsIds"/>, the sum of the ids in the last list.</summary>
    public long IdSum { get; private set; }

    public Arrivals Arrivals { get; } = new();

    /// <summary>The number of lists, including the first one.</summary>
    public int Lists { get; private set; }

    /// <summary>Returns when the first list has arrived.</summary>
    public async Task OpenAsync(int port, NodeId node)
    {
        await _socket.ConnectAsync(ReplicaPlan.Loopback(port));
        var content = $$"""{"type":"watch_peers","node_id":{{node}},"value_names":["{{Value}}"],"follow":true,"admin_token":"{{ReplicaPlan.AdminToken}}"}""";
        var frame = new byte[HeaderBytes + content.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, content.Length);
        Encoding.UTF8.GetBytes(content, frame.AsSpan(HeaderBytes));
        await _socket.SendAsync(frame);
        await await Task.WhenAny(_listed.Task, Arrivals.Reading = ReadAsync(frame));
    }

    public void Dispose() => _socket.Dispose();

    private async Task ReadAsync(byte[] request)
    {
        await using var stream = new BufferedStream(new NetworkStream(_socket), 8 << 10);
        var header = new byte[HeaderBytes];
        var retries = 0;
        while (true)
        {
            await stream.ReadExactlyAsync(header);
            var length = BinaryPrimitives.ReadInt32BigEndian(header);
            var content = System.Buffers.ArrayPool<byte>.Shared.Rent(length);
            await stream.ReadExactlyAsync(content.AsMemory(0, length));
            var mustRetry = retries < RetriesMax && content.AsSpan(0, length).EndsWith("\"code\":\"unavailable\"}"u8);
            if (!mustRetry) Take(content.AsSpan(0, length));
            System.Buffers.ArrayPool<byte>.Shared.Return(content);
            if (!mustRetry) continue;
            retries++;
            await Task.Delay(RetryDelay);
            await _socket.SendAsync(request);
        }
    }

    private void Take(ReadOnlySpan<byte> content)
    {
        ReadOnlySpan<byte> start = content[..Math.Min(content.Length, EdgeBytes)], name = "\"revision\":"u8;
        if (!content.EndsWith("\"more\":true}"u8) || !Utf8Parser.TryParse(start[(start.IndexOf(name) + name.Length)..], out ulong revision, out _))
            throw new InvalidOperationException(Encoding.UTF8.GetString(start));
        if (start.IndexOf("\"reset\":true"u8) > 0)
        {
            Lists++;
            IdSum = 0;
            _isInList = true;
        }

        if (_isInList && AddsIds) AddIds(content);
        if (start.IndexOf("\"partial\":true"u8) > 0) return;
        _isInList = false;
        Arrivals.Add(revision);
        _listed.TrySetResult();
    }

    // The id of a peer stands just before its key.
    private void AddIds(ReadOnlySpan<byte> content)
    {
        while (content.IndexOf(",\"public_key\""u8) is var end and > 0)
        {
            IdSum += long.Parse(content[(content[..end].LastIndexOf((byte)':') + 1)..end], CultureInfo.InvariantCulture);
            content = content[(end + 1)..];
        }
    }
}
