using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using PortedRegistry;

namespace Membership.Registry.Tests.Porting;

/// <summary>The sample's host on one replica of a test cluster, with one connection of a client.</summary>
internal sealed class PortedHost(WebApplication app, Stream connection) : IAsyncDisposable
{
    public MembershipSubscriptions Subscriptions => app.Services.GetRequiredService<MembershipSubscriptions>();

    /// <summary>Starts the host with further settings. If these name a certificate, the client uses TLS and expects that certificate.</summary>
    public static async Task<PortedHost> StartAsync(TestReplica replica, ILoggerFactory loggers, string[] settings, string? certificate = null)
    {
        var listen = LoopbackPorts.Take(1)[0];
        string[] usual = [$"--Listen={listen}", "--Registry:DirectoryAccess=Open", "--hostBuilder:reloadConfigOnChange=false"];
        var builder = RegistryHost.CreateBuilder([.. usual, .. settings]);
        builder.Services.AddSingleton(loggers).UseMembershipTestReplica(replica);
        var app = builder.Build();
        await app.StartAsync();
        return new(app, await ConnectAsync(listen, certificate));
    }

    /// <summary>Sends an object as JSON, and returns the answer.</summary>
    public Task<JsonNode> AskAsync(object message) => AskAsync(JsonSerializer.SerializeToUtf8Bytes(message));

    /// <exception cref="IOException">The host has closed the connection.</exception>
    public async Task<JsonNode> AskAsync(byte[] message, int? length = null)
    {
        var header = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(header, length ?? message.Length);
        await connection.WriteAsync((byte[])[.. header, .. message]);
        await connection.ReadExactlyAsync(header).AsTask().WaitAsync(Wait.Limit);
        var answer = new byte[BinaryPrimitives.ReadInt32BigEndian(header)];
        await connection.ReadExactlyAsync(answer);
        return JsonNode.Parse(answer)!;
    }

    // The connection is still open, and must not keep the host from stopping.
    public async ValueTask DisposeAsync()
    {
        await using (connection)
        await using (app)
        {
            await app.StopAsync();
        }
    }

    private static async Task<Stream> ConnectAsync(IPEndPoint host, string? certificate)
    {
        var socket = new Socket(host.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(host);
        var plain = new NetworkStream(socket, ownsSocket: true);
        if (certificate is null) return plain;
        var secure = new SslStream(plain, leaveInnerStreamOpen: false, (_, shown, _, _) => shown?.GetCertHashString() == certificate);
        await secure.AuthenticateAsClientAsync("localhost");
        return secure;
    }
}
