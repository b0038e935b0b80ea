using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
using MessagePack;
using Microsoft.Extensions.Time.Testing;
using SerializerFoundation;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Unexpected bytes on the port end their connection with one line in the log, and the server continues.</summary>
public sealed class HostileBytesTests
{
    private static readonly TimeSpan limit = Wait.Limit;
    private readonly FakeTimeProvider _time = new();

    public static TheoryData<string, byte[]> Openings => new()
    {
        { "a web browser", "GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray() },
        { "TLS where there is none", [0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3, 0, 0, 0, 0] },
        { "zeros", new byte[100] },
        { "less than the magic", "MBR"u8.ToArray() },
        { "a preamble that ends within", "MBRLINK\u0001"u8.ToArray() },
        { "a preamble of another format", [.. "MBRLINK"u8, 9, 1, 1, 1, .. new byte[8], (byte)'a', (byte)'b'] },
        { "a preamble for the other port", [.. "MBRLINK"u8, 1, 2, 5, 1, .. new byte[8], .. "alphab"u8] },
        { "a preamble with long ids", [.. "MBRLINK"u8, 1, 1, 255, 255, .. new byte[600]] },
        { "a preamble with ids of another form", [.. "MBRLINK"u8, 1, 1, 5, 1, .. new byte[8], .. "ALPHA!"u8] },
        { "a preamble without ids", [.. "MBRLINK"u8, 1, 1, 0, 0, .. new byte[8]] },
        { "a preamble of another cluster", [.. "MBRLINK"u8, 1, 1, 4, 2, .. new byte[8], .. "betar2"u8] },
    };

    public static TheoryData<string, byte[]> Messages => new()
    {
        { "a message of 4 GiB", [0xff, 0xff, 0xff, 0xff, 1, 2, 3] },
        { "a message of 2 GiB less one", [0x7f, 0xff, 0xff, 0xff, 1, 2, 3] },
        { "a message one byte too long", Framed(new byte[MessageReader.MessageBytesMax + 1]) },
        { "an empty message", [0, 0, 0, 0] },
        { "a message that is not MessagePack", Framed([0xc1, 0xc1, 0xc1]) },
        { "a message that is not a call", Framed([0x93, 1, 2, 3]) },
        { "a map that claims four billion entries", Framed([0xdf, 0xff, 0xff, 0xff, 0xff, 0x00]) },
        { "arrays in arrays", Framed([.. Enumerable.Repeat((byte)0x91, 100_000)]) },
        { "an answer to a call that nobody made", Message(3, "result") },
        { "a call without a name", Message(3, "method") },
        { "a message that is neither a call nor an answer", Message(3, "params") },
        { "a message that ends within", Framed([0x84, 0xa2, (byte)'i', (byte)'d', 0x01]) },
        { "a name that is longer than the message", Framed([0x81, 0xdb, 0x7f, 0xff, 0xff, 0xff, (byte)'i']) },
        { "a number for a name", Framed([0x81, 0x01, 0x01]) },
        { "bytes behind a message", Framed([0x80, 0x80]) },
        { "text for a message", Framed("{\"jsonrpc\":\"2.0\",\"method\":\"GetClockAsync\",\"id\":1}"u8.ToArray()) },
    };

    [Theory]
    [MemberData(nameof(Openings))]
    public async Task An_invalid_preamble_is_refused(string what, byte[] bytes)
    {
        await using var pair = new PeerPair(time: _time);
        using var socket = await ConnectAsync(pair);
        await socket.SendAsync(bytes);
        await ClosesInTimeAsync(socket, what);
        await LivesOnAsync(pair, what);
    }

    [Fact]
    public async Task A_silent_connection_is_closed_and_delays_no_other()
    {
        await using var pair = new PeerPair(time: _time);
        using var silent = await ConnectAsync(pair);
        await pair.NewClient().GetClockAsync();
        await ClosesInTimeAsync(silent, "silence");
        await LivesOnAsync(pair, "silence");

        // The other end may be a replica on an overloaded machine, so the message blames no one.
        Assert.Contains("was not complete within 10 s: the link or one of the machines is slow", pair.ServerLog.Lines.Single(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Messages), DisableDiscoveryEnumeration = true)]
    public async Task An_invalid_message_is_refused(string what, byte[] bytes)
    {
        await using var pair = new PeerPair();
        using var socket = await ConnectAsync(pair);
        await using var stream = new NetworkStream(socket);
        await Preamble.ConnectAsync(
            stream, PreambleProtocol.Peer, PeerPair.ClientIdentity, "r1", limit, TimeProvider.System, CancellationToken.None);
        await SendUntilClosedAsync(socket, bytes);
        await ClosesAsync(socket, what);
        await LivesOnAsync(pair, what);
    }

    [Fact]
    public async Task A_call_with_wrong_arguments_gets_an_error_and_keeps_the_connection()
    {
        await using var pair = new PeerPair();
        using var socket = await ConnectAsync(pair);
        await using var stream = new NetworkStream(socket);
        await Preamble.ConnectAsync(
            stream, PreambleProtocol.Peer, PeerPair.ClientIdentity, "r1", limit, TimeProvider.System, CancellationToken.None);
        var answers = new MessageReader(stream);
        byte[][] arguments =
        [
            [0xc0], [0x05], [0x80], [0x90], [0x91, 0x01], [0x92, 0xc0, 0x01], [0x92, 0xc4, 0x00, 0xc3], [0x92, 0xd4, 0x01, 0x01, 0x01],
            [0x92, 0xc4, 0x00, 0xcf, .. Enumerable.Repeat((byte)0xff, 8)], [.. Enumerable.Repeat((byte)0x91, 100_000), 0xc0],
        ];
        for (var i = 0; i < arguments.Length; i++)
        {
            await stream.WriteAsync(Message(4, "method", "ForwardAsync", i, arguments[i]));
            var answer = RpcMessage.Read((await answers.ReadAsync())!.Value);
            Assert.Equal((i, true), (answer.Id, answer.Error?.IsUnknownCall));
        }

        await stream.WriteAsync(Message(4, "method", "GetClockAsync", 99, [0xc0]));
        Assert.Null(RpcMessage.Read((await answers.ReadAsync())!.Value).Error);
        Assert.Empty(pair.ServerLog.Lines);
    }

    [Fact]
    public async Task Random_bytes_are_refused_before_and_after_the_preamble()
    {
        var seed = Seed.Value;
        var random = new Random(seed);
        await using var pair = new PeerPair();
        for (var round = 0; round < 60; round++)
        {
            var what = $"seed {seed}, round {round}";
            using var socket = await ConnectAsync(pair);
            await using var stream = new NetworkStream(socket);
            if (round % 2 == 1)
            {
                await Preamble.ConnectAsync(
                    stream, PreambleProtocol.Peer, PeerPair.ClientIdentity, "r1", limit, TimeProvider.System, CancellationToken.None);
            }

            var bytes = new byte[random.Next(8, 2000)];
            random.NextBytes(bytes);
            // A correct length, so that the server reads the content.
            if (round % 4 == 1) BinaryPrimitives.WriteInt32BigEndian(bytes, bytes.Length - 4);
            await socket.SendAsync(bytes);
            socket.Shutdown(SocketShutdown.Send);
            await ClosesAsync(socket, what);
        }

        await pair.NewClient().GetClockAsync();
    }

    [Fact]
    public async Task A_client_of_another_cluster_is_refused_with_the_reason()
    {
        await using var pair = new PeerPair();
        var stranger = pair.NewClient(new("beta", "r2", 1), time: new FakeTimeProvider());
        var question = await Assert.ThrowsAsync<PeerUnavailableException>(() => stranger.GetClockAsync());
        Assert.Contains("another cluster", question.Message, StringComparison.Ordinal);
        var forward = await stranger.ForwardAsync(PeerPair.Batch(1), PeerPair.Deadline);
        Assert.Equal(ForwardVerdict.Refused, forward.Verdict);
        Assert.Equal(0, pair.Service.Forwards);
        await LivesOnAsync(pair, "another cluster");
    }

    [Fact]
    public async Task A_client_that_finds_an_unexpected_replica_disconnects()
    {
        await using var pair = new PeerPair();
        await using var client = new PeerClient(new("r3", pair.Server.EndPoint), PeerPair.ClientIdentity, options: PeerPair.Patient);
        var question = await Assert.ThrowsAsync<PeerUnavailableException>(() => client.GetClockAsync());
        Assert.Contains("r3 expected", question.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handshake_above_the_limit_closes_the_oldest_one_at_once()
    {
        await using var pair = new PeerPair(new() { ConnectionsMax = 2, HandshakeTimeout = TimeSpan.FromHours(1) });
        using var first = await ConnectAsync(pair);
        using var second = await ConnectAsync(pair);
        using var third = await ConnectAsync(pair);
        await ClosesAsync(first, "the first");
        Assert.Equal(2, pair.Server.ConnectionCount);

        await pair.NewClient().GetClockAsync();

        await ClosesAsync(second, "the second");
        Assert.Contains("the limit of 2 connections is reached", pair.ServerLog.Lines.Single(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_batch_is_refused()
    {
        await using var pair = new PeerPair();
        using var link = await PeerConnection.OpenAsync(pair.Address, PeerPair.ClientIdentity, null, PeerPair.Patient, TimeProvider.System, default);
        byte[][] batches = [[], [0x90], [0x91, 0x01], [0xdd, 0xff, 0xff, 0xff, 0xff], [0x91, 0xc6, 0xff, 0xff, 0xff, 0xff, 0], [0x91, 0xc4, 0, 0]];
        foreach (var batch in batches)
        {
            var result = ForwardResultFormat.Read(await link.Calls.ForwardAsync(batch, 100), 1);
            Assert.Equal(ForwardVerdict.Refused, result.Verdict);
        }

        foreach (var deadline in new[] { 0, -1, PeerCallHandler.DeadlineMsMax + 1 })
        {
            var result = ForwardResultFormat.Read(await link.Calls.ForwardAsync(ProposalBatch.Write(PeerPair.Batch(1)), deadline), 1);
            Assert.Equal(ForwardVerdict.Refused, result.Verdict);
        }

        Assert.Equal(0, pair.Service.Forwards);
    }

    private static async Task<Socket> ConnectAsync(PeerPair pair)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(pair.Server.EndPoint);
        return socket;
    }

    // The server may wait for further bytes until its time limit has passed.
    private async Task ClosesInTimeAsync(Socket socket, string what)
    {
        var closing = ClosesAsync(socket, what);
        await _time.RunUntilEndedAsync(closing, step: TimeSpan.FromSeconds(1));
        await closing;
    }

    private static async Task ClosesAsync(Socket socket, string what)
    {
        var buffer = new byte[4096];
        using var timer = new CancellationTokenSource(limit);
        try
        {
            while (await socket.ReceiveAsync(buffer, timer.Token) > 0)
            {
            }
        }
        catch (SocketException)
        {
            // The connection was reset, because it was closed with unread bytes.
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"The server kept the connection open after {what}.");
        }
    }

    private static async Task LivesOnAsync(PeerPair pair, string what)
    {
        await Wait.UntilAsync(() => pair.ServerLog.Lines.Length > 0, "a line in the log");
        await pair.NewClient().GetClockAsync();
        Assert.True(pair.ServerLog.Lines.Length == 1, $"{what}: {string.Join('\n', pair.ServerLog.Lines)}");
    }

    // Returns a message with an id and one more member, and with arguments for a call.
    private static byte[] Message(int count, string member, string? value = null, int id = 1, byte[]? arguments = null)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var w = new BufferWriterWriteBuffer(bytes);
        w.WriteMapHeader(count);
        w.WriteString("jsonrpc");
        w.WriteString("2.0");
        w.WriteString("id");
        w.WriteInt32(id);
        w.WriteString(member);
        w.WriteString(value);
        if (arguments is not null) w.WriteString("params");
        if (arguments is not null) w.WriteRaw(arguments);
        w.Flush();
        return Framed(bytes.WrittenSpan.ToArray());
    }

    private static byte[] Framed(byte[] message)
    {
        var framed = new byte[4 + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(framed, message.Length);
        message.CopyTo(framed, 4);
        return framed;
    }

    // The server refuses a message by its length, so it may close the connection while most of the message is still being sent.
    private static async Task SendUntilClosedAsync(Socket socket, byte[] bytes)
    {
        try
        {
            await socket.SendAsync(bytes);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.Shutdown or SocketError.ConnectionReset or SocketError.ConnectionAborted)
        {
        }
    }
}
