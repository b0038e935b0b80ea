using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;

namespace Membership.Registry.Tests.Limiting;

/// <summary>One connection that speaks frames or HTTP/1.1. It has a small receive buffer, and reads only on request.</summary>
internal sealed class EntranceClient(Socket socket, bool isHttp) : IDisposable
{
    private readonly NetworkStream _stream = new(socket, ownsSocket: true);

    public static async Task<EntranceClient> ConnectAsync(IPEndPoint endPoint, bool isHttp, IPAddress? from = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveBufferSize = 4096 };
        if (from is not null) socket.Bind(new IPEndPoint(from, 0));
        try
        {
            await socket.ConnectAsync(endPoint);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            // The server has refused the connection so quickly that this call reports it. The next connection shows the same.
            socket.Dispose();
            return await ConnectAsync(endPoint, isHttp, from);
        }

        return new(socket, isHttp);
    }

    /// <summary>Sends bytes. The server may have closed the connection.</summary>
    public async Task SendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _stream.WriteAsync(bytes);
        }
        catch (IOException)
        {
            // The next read shows the answer or the end.
        }
    }

    public async Task<Code?> AskAsync(byte[] request)
    {
        await SendAsync(request);
        return await ReceiveAsync();
    }

    /// <summary>Returns the code of the next answer; null when the connection has ended.</summary>
    public async Task<Code?> ReceiveAsync()
    {
        try
        {
            return await (isHttp ? ReceiveHttpAsync() : ReceiveFrameAsync()).WaitAsync(Wait.Limit);
        }
        catch (IOException)
        {
            return null;
        }
    }

    public void EndSending() => socket.Shutdown(SocketShutdown.Send);

    public void Dispose() => _stream.Dispose();

    private static Code? CodeOf(byte[] json) => Answer.TryParse(json, out var answer) ? answer.Code : throw new InvalidDataException("Not an answer.");

    private async Task<Code?> ReceiveFrameAsync() => CodeOf(await ReadAsync(BinaryPrimitives.ReadInt32BigEndian(await ReadAsync(4))));

    private async Task<Code?> ReceiveHttpAsync()
    {
        var status = (await ReadLineAsync()).Split(' ')[1];
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        while (await ReadLineAsync() is { Length: > 0 } line) headers[line.Split(": ")[0]] = line.Split(": ", 2)[1];
        if (headers.GetValueOrDefault("Content-Type") == "text/event-stream") return Code.Ok;

        List<byte> body = [];
        if (headers.TryGetValue("Content-Length", out var length)) body.AddRange(await ReadAsync(int.Parse(length, CultureInfo.InvariantCulture)));
        for (var size = length is null ? 1 : 0; size > 0; await ReadLineAsync())
            body.AddRange(await ReadAsync(size = Convert.ToInt32(await ReadLineAsync(), 16)));
        if (headers.GetValueOrDefault("Content-Type") == "application/problem+json")
            return Enum.GetValues<Code>().Single(code => code.ToName() == (string?)JsonNode.Parse([.. body])!["code"]);
        return status switch { "200" => Code.Ok, "401" => Code.AdminTokenInvalid, _ => CodeOf([.. body]) };
    }

    private async Task<string> ReadLineAsync()
    {
        var line = new StringBuilder();
        while ((char)(await ReadAsync(1))[0] is var next and not '\n') line.Append(next);
        return line.ToString().TrimEnd('\r');
    }

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        if (count > 0) await _stream.ReadExactlyAsync(bytes);
        return bytes;
    }
}
