using System.Buffers.Binary;
using System.Net;
using Membership.Registry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Hosting;

namespace PortedRegistry;

/// <summary>Serves TCP connections. Each message is a length of four bytes, and a JSON object of that length.</summary>
internal sealed class ClientEndpoint(Messages messages, IHostApplicationLifetime lifetime) : ConnectionHandler
{
    private const int MessageBytesMax = 256 * 1024;

    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(5);

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var address = ((IPEndPoint)connection.RemoteEndPoint!).Address;
        var source = new RequestSource(address, IsEncrypted: connection.Features.Get<ITlsHandshakeFeature>() is not null);
        await using var input = connection.Transport.Input.AsStream(leaveOpen: true);
        await using var output = connection.Transport.Output.AsStream(leaveOpen: true);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
        try
        {
            // A message waits for the answer to the one before it, so the changes of a connection keep their order.
            while (true)
            {
                ended.CancelAfter(IdleLimit);
                var answer = await messages.AnswerAsync(await ReadAsync(input, ended.Token), source, ended.Token);
                await WriteAsync(output, answer.Content, ended.Token);
                if (answer.CloseAfter) return;
            }
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException)
        {
            // The client has left, was idle or has sent a wrong length, or the host stops.
        }
    }

    private static async Task<byte[]> ReadAsync(Stream input, CancellationToken cancel)
    {
        var header = new byte[sizeof(int)];
        await input.ReadExactlyAsync(header, cancel);
        var length = BinaryPrimitives.ReadInt32BigEndian(header);
        if (length is < 1 or > MessageBytesMax) throw new InvalidDataException($"A message has 1 to {MessageBytesMax} bytes.");
        var message = new byte[length];
        await input.ReadExactlyAsync(message, cancel);
        return message;
    }

    private static ValueTask WriteAsync(Stream output, ReadOnlyMemory<byte> answer, CancellationToken cancel)
    {
        var frame = new byte[sizeof(int) + answer.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, answer.Length);
        answer.CopyTo(frame.AsMemory(sizeof(int)));
        return output.WriteAsync(frame, cancel);
    }
}
