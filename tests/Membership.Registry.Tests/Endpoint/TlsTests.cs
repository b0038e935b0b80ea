using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Endpoint;

public sealed class TlsTests : IDisposable
{
    // SslStream cannot serve TLS 1.3 on macOS or Windows 10.
    private static readonly SslProtocols NewestVersion =
        OperatingSystem.IsLinux() || OperatingSystem.IsWindowsVersionAtLeast(10, 0, 20348) ? SslProtocols.Tls13 : SslProtocols.Tls12;

    private readonly string _folder = Directory.CreateTempSubdirectory("membership-wire-tls-").FullName;
    private readonly X509Certificate2 _certificate;
    private readonly X509Certificate2 _authority;
    private int _saved;

    public TlsTests()
    {
        DevelopmentCertificates.Write(_folder, ["r1"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        _certificate = PemFile.ReadPair(Path.Combine(_folder, "r1.pem"), Path.Combine(_folder, "r1.key")).Certificate;
        _authority = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_folder, "ca.pem"));
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public static TheoryData<SslProtocols> Versions => [.. new[] { SslProtocols.Tls12, NewestVersion }.Distinct()];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Requests_over_TLS_are_marked_as_encrypted(SslProtocols version)
    {
        await using var server = await StartAsync();
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(server.Server.EndPoint);
        await using var tls = await HandshakeAsync(tcp, version);
        Assert.Equal(version, tls.SslProtocol);
        server.Handlers.Padding = 1_000_000;
        await tls.WriteAsync(RawClient.Frame(Json.Status(1)));
        var header = new byte[4];
        await tls.ReadExactlyAsync(header);
        await tls.ReadExactlyAsync(new byte[System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(header)]);
        Assert.True(server.Handlers.Source!.IsEncrypted);
    }

    [Fact]
    public async Task Plaintext_is_refused()
    {
        await using var server = await StartAsync();
        using var plain = await server.ConnectAsync();
        await plain.SendAsync(Json.Status(1));
        await plain.DrainAsync();
        Assert.Empty(server.Handlers.Begun);
    }

    [Fact]
    public async Task The_whole_chain_is_served_and_renewed_without_a_restart()
    {
        using var first = new TestChain();
        using var renewed = new TestChain();
        var time = new ShiftedTime();
        var file = Save(first);
        await using var server = await TestServer.StartAsync(new() { EndPoint = TestServer.Loopback, CertificateFiles = new(file, time: time) });
        using var open = await ConnectAsync(server, first);

        Save(renewed);
        time.Advance(TimeSpan.FromSeconds(2));
        using var next = await ConnectAsync(server, renewed);
        await Assert.ThrowsAsync<AuthenticationException>(() => ConnectAsync(server, first));
        foreach (var client in new[] { open, next })
        {
            await client.WriteAsync(RawClient.Frame(Json.Status(1)));
            await client.ReadExactlyAsync(new byte[4]);
        }
    }

    [Fact]
    public async Task A_failed_handshake_is_logged_once()
    {
        var log = new LogLines();
        var handlers = new ScriptedHandlers();
        await using var server = new RegistryServer(handlers.HandleAsync, new(), new() { EndPoint = TestServer.Loopback, Certificate = _certificate }, log);
        await server.StartAsync();
        for (var i = 0; i < 3; i++)
        {
            using var plain = await RawClient.ConnectAsync(server.EndPoint, null);
            await plain.SendAsync(Json.Status(1));
            await plain.DrainAsync();
        }

        using (var silent = new TcpClient()) await silent.ConnectAsync(server.EndPoint);

        // A record of TLS 1.0 with an empty greeting.
        using var old = await RawClient.ConnectAsync(server.EndPoint, null);
        await old.SendAsync(new byte[] { 0x16, 3, 1, 0, 6, 1, 0, 0, 2, 3, 1 });
        await old.DrainAsync();
        await Wait.UntilAsync(() => FailuresIn(log).Length >= 2, "two lines in the log");
        Assert.Equal("Information: TLS failed for the client at 127.0.0.1: it does not speak TLS, which this endpoint demands.", FailuresIn(log)[0]);
        Assert.Equal(2, FailuresIn(log).Length);
    }

    [Fact]
    public async Task TLS_at_an_endpoint_without_a_certificate_is_logged()
    {
        var log = new LogLines();
        await using var server = new RegistryServer(new ScriptedHandlers().HandleAsync, new(), new() { EndPoint = TestServer.Loopback }, log);
        await server.StartAsync();
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(server.EndPoint);
        await Assert.ThrowsAnyAsync<Exception>(() => HandshakeAsync(tcp, NewestVersion));
        await Wait.UntilAsync(() => FailuresIn(log).Length > 0, "a line in the log");
        Assert.Equal(["Information: TLS failed for the client at 127.0.0.1: it speaks TLS, and this endpoint has no certificate."], FailuresIn(log));
    }

    private static string[] FailuresIn(LogLines log) =>
        [.. log.Text.Split('\n').Where(line => line.Contains("TLS failed for", StringComparison.Ordinal)).Select(line => line.Trim())];

    // The server reads the file again only if its time has changed and is at least a second old.
    private string Save(TestChain chain)
    {
        var file = Path.Combine(_folder, "fullchain.pem");
        File.WriteAllText(file, $"{chain.Leaf}\n{chain.Intermediate}\n{chain.Key}");
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddMinutes(-10).AddSeconds(++_saved));
        return file;
    }

    private static async Task<SslStream> ConnectAsync(TestServer server, TestChain chain)
    {
        var tcp = new TcpClient();
        await tcp.ConnectAsync(server.Server.EndPoint);
        using var root = X509Certificate2.CreateFromPem(chain.Root);
        return await HandshakeAsync(tcp, NewestVersion, root);
    }

    private Task<SslStream> HandshakeAsync(TcpClient tcp, SslProtocols protocols) => HandshakeAsync(tcp, protocols, _authority);

    private static async Task<SslStream> HandshakeAsync(TcpClient tcp, SslProtocols protocols, X509Certificate2 authority)
    {
        var tls = new SslStream(tcp.GetStream());
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { authority },
            DisableCertificateDownloads = true,
        };
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = protocols,
            CertificateChainPolicy = policy,
        });
        return tls;
    }

    private Task<TestServer> StartAsync() =>
        TestServer.StartAsync(new WireOptions { EndPoint = TestServer.Loopback, Certificate = _certificate });
}
