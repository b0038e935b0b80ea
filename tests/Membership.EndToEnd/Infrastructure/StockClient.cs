using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Xunit;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>A client of the Pilot registry. It sends a type, fields and at most one short signature, and waits for each answer.</summary>
internal sealed class StockClient : IDisposable
{
    private readonly TcpClient _tcp = new() { NoDelay = true };

    public static async Task<StockClient> ConnectAsync(IPEndPoint registry)
    {
        var client = new StockClient();
        await client._tcp.ConnectAsync(registry);
        return client;
    }

    /// <summary>Sends a request and returns the answer, which must be a success.</summary>
    /// <param name="request">An object whose properties are the fields of the request.</param>
    public async Task<JsonElement> SendAsync(object request)
    {
        // These refusals have no effect. They occur during an election.
        var answer = await Wait.ForAsync(
            () => AskAsync(request), one => !one.TryGetProperty("code", out var code) || code.GetString() is not ("unavailable" or "not_leader"), "a leader");
        Assert.False(answer.TryGetProperty("error", out _), $"{JsonSerializer.Serialize(request)}\n{answer}");
        return answer;
    }

    public void Dispose() => _tcp.Dispose();

    private async Task<JsonElement> AskAsync(object request)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        var stream = _tcp.GetStream();
        var body = JsonSerializer.SerializeToUtf8Bytes(request);
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, body.Length);
        await stream.WriteAsync((byte[])[.. length, .. body], limit.Token);
        await stream.ReadExactlyAsync(length, limit.Token);
        body = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(body, limit.Token);
        return JsonSerializer.Deserialize<JsonElement>(body);
    }
}
