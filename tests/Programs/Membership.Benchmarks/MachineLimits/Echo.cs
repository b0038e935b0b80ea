using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>A connection to a process that only returns each message. Its speed is the limit for any server of .NET on this machine.</summary>
internal sealed class Echo(Stream stream) : IAsyncDisposable
{
    /// <summary>The hidden mode of the process that returns all messages.</summary>
    public const string Mode = "echo";

    private const int MessageBytes = 64;

    private readonly byte[] _message = new byte[MessageBytes];

    /// <summary>Starts the process. It reports its port when it is ready.</summary>
    public static ChildProcess Start(CertificateFolder? tls = null) => HiddenMode.Start(Mode, new GroupSetup(tls));

    /// <summary>Runs the process.</summary>
    public static async Task<int> RunAsync(string setupText)
    {
        var (tls, name) = (JsonSerializer.Deserialize<GroupSetup>(setupText)!.Tls, ReplicaPlan.IdOf(0));
        using var certificate = tls is null ? null : X509Certificate2.CreateFromPemFile(tls.CertificateOf(name), tls.KeyOf(name));
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        listener.Bind(ReplicaPlan.Loopback(0));
        listener.Listen();
        _ = AcceptAsync();
        await new CommandLoop().RunAsync(ready: ((IPEndPoint)listener.LocalEndPoint!).Port);
        return 0;

        async Task AcceptAsync()
        {
            while (true) _ = ServeAsync(await listener.AcceptAsync(), certificate);
        }
    }

    public static async Task<Echo> ConnectAsync(int port, CertificateFolder? tls = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(ReplicaPlan.Loopback(port));
        var stream = new NetworkStream(socket, ownsSocket: true);
        if (tls is null) return new(stream);
        var secured = new SslStream(stream);
        await secured.AuthenticateAsClientAsync(tls.ToClientOptions());
        return new(secured);
    }

    /// <summary>Makes one round trip, and returns null.</summary>
    public async ValueTask<string?> CallAsync()
    {
        await stream.WriteAsync(_message);
        await stream.ReadExactlyAsync(_message);
        return null;
    }

    public ValueTask DisposeAsync() => stream.DisposeAsync();

    private static async Task ServeAsync(Socket socket, X509Certificate2? certificate)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        await using Stream stream = certificate is null ? plain : new SslStream(plain);
        if (stream is SslStream secured) await secured.AuthenticateAsServerAsync(certificate!);
        var buffer = new byte[MessageBytes];
        while (await stream.ReadAsync(buffer) is var count and > 0) await stream.WriteAsync(buffer.AsMemory(0, count));
    }
}
