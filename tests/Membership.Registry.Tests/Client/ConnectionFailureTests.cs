using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Wire;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;

namespace Membership.Registry.Tests.Client;

/// <summary>The client reports why a replica cannot be used.</summary>
public sealed class ConnectionFailureTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("membership-failures-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Unknown_authority_is_reported()
    {
        await using var server = await ServeAsync(Make("served"));
        using var other = AuthorityOf(Make("other"));
        var failure = await FailAsync(server, new() { Authorities = [other] });
        Assert.Equal(ConnectionFault.CertificateUntrusted, failure.Fault);
        Assert.Equal($"the certificate of {failure.Replica} is from {other.Subject}, an authority that this client does not trust", failure.Text);
    }

    [Fact]
    public async Task Expired_certificate_is_reported_with_its_time()
    {
        var folder = Make("expired", DateTimeOffset.UtcNow.AddDays(-2));
        await using var server = await ServeAsync(folder);
        using var authority = AuthorityOf(folder);
        var failure = await FailAsync(server, new() { Authorities = [authority] });
        Assert.Equal(ConnectionFault.CertificateExpired, failure.Fault);
        Assert.Equal($"the certificate of {failure.Replica} expired {authority.NotAfter.ToUniversalTime():u}", failure.Text);
    }

    [Fact]
    public async Task Certificate_for_another_name_is_reported_with_its_names()
    {
        var folder = Make("served");
        await using var server = await ServeAsync(folder);
        using var authority = AuthorityOf(folder);
        var failure = await FailAsync(server, new() { Authorities = [authority], ServerName = "registry.example" });
        Assert.Equal(ConnectionFault.CertificateForOtherName, failure.Fault);
        Assert.StartsWith($"the certificate of {failure.Replica} is for r1, localhost, ", failure.Text, StringComparison.Ordinal);
        Assert.EndsWith(", not for registry.example", failure.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TLS_on_one_side_only_is_reported()
    {
        var folder = Make("served");
        using var authority = AuthorityOf(folder);
        await using var plain = await TestServer.StartAsync();
        Assert.Equal(ConnectionFault.NoTls, (await FailAsync(plain, new() { Authorities = [authority] })).Fault);

        await using var secured = await ServeAsync(folder);
        await using var client = Connect(EndPointOf(secured), tls: null);
        Assert.Equal(Code.TlsRequired, (await client.GetStatusAsync()).Code);
        var deleted = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => client.DeleteNetworkAsync(Clients.Ops)));
        Assert.All(deleted, outcome => Assert.Equal(Code.TlsRequired, outcome.Code));
        Assert.Empty(secured.Handlers.Begun);
    }

    [Fact]
    public async Task Trusted_authority_is_accepted()
    {
        var folder = Make("served");
        await using var server = await ServeAsync(folder);
        using var authority = AuthorityOf(folder);
        await using var client = Connect(EndPointOf(server), new() { Authorities = [authority] });
        await Assert.ThrowsAsync<InvalidDataException>(() => client.GetStatusAsync());
        Assert.Single(server.Handlers.Begun);
    }

    [Fact]
    public async Task Closed_port_unknown_host_and_timeout_are_distinguished()
    {
        using var closed = new ClosedPort();
        Assert.Equal(ConnectionFault.Refused, (await FailAsync(EndPointOf(closed))).Fault);

        // This name is longer than DNS allows, so no name server is asked.
        Assert.Equal(ConnectionFault.UnknownHost, (await FailAsync(new(new string('a', 64), 1))).Fault);

        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var endPoint = new ReplicaEndPoint("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port);
        var limit = TimeSpan.FromSeconds(1);
        foreach (var (tls, fault) in new[] { (new ClientTls(), ConnectionFault.Timeout), (null, ConnectionFault.NoAnswer) })
        {
            var clock = new AttemptClock(attempts: 1);
            await using var client = clock.Connect(OptionsOf(endPoint, tls) with { ConnectLimit = limit, AnswerLimit = limit });
            var status = client.GetStatusAsync();

            // The first byte belongs to the handshake or to the request.
            using var accepted = await silent.AcceptTcpClientAsync();
            await accepted.GetStream().ReadExactlyAsync(new byte[1]);
            clock.Advance(limit);
            Assert.Equal(fault, FailureOf(await clock.RunOutAsync(status)).Fault);
        }
    }

    [Fact]
    public async Task Exception_contains_the_reason()
    {
        using var closed = new ClosedPort();
        var clock = new AttemptClock(attempts: 1);
        await using var client = clock.Connect(OptionsOf(EndPointOf(closed), tls: null));
        var thrown = Assert.Throws<MembershipRequestException>((await clock.RunOutAsync(client.GetStatusAsync())).Require);
        Assert.Equal($"The request failed with unavailable: nothing listens at {closed.EndPoint}. {Code.Unavailable.Row().Remedy}", thrown.Message);
        Assert.Equal(ConnectionFault.Refused, Assert.Single(thrown.Failures).Fault);
    }

    [Fact]
    public async Task Failures_contain_only_replicas_that_did_not_answer()
    {
        using var closed = new ClosedPort();
        await using var busy = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.Unavailable));
        var clock = new AttemptClock(attempts: 1);
        await using var client = clock.Connect(Clients.Options() with { Replicas = [busy.EndPoint, EndPointOf(closed)] }, ClientIdentity.Anonymous);

        Assert.Equal(closed.EndPoint.Port, FailureOf(await clock.RunOutAsync(client.GetStatusAsync())).Replica.Port);
    }

    private static Task<ConnectionFailure> FailAsync(TestServer server, ClientTls tls) => FailAsync(EndPointOf(server), tls);

    private static async Task<ConnectionFailure> FailAsync(ReplicaEndPoint replica, ClientTls? tls = null)
    {
        var clock = new AttemptClock(attempts: 1);
        await using var client = clock.Connect(OptionsOf(replica, tls));
        var status = client.GetStatusAsync();

        // A TLS failure must end the request before its time limit.
        return FailureOf(await (tls is null ? clock.RunOutAsync(status) : status.WaitAsync(Wait.Limit)));
    }

    private static ConnectionFailure FailureOf(ClientOutcome<Protocol.Answers.StatusAnswer> outcome)
    {
        var rejected = Assert.IsType<Rejected<Protocol.Answers.StatusAnswer>>(outcome);
        Assert.Equal((Code.Unavailable, true), (rejected.Code, rejected.MayRetry));
        return Assert.Single(rejected.Failures);
    }

    private static MembershipClientOptions OptionsOf(ReplicaEndPoint replica, ClientTls? tls) => Clients.Options() with { Replicas = [replica], Tls = tls };

    private static MembershipClient Connect(ReplicaEndPoint replica, ClientTls? tls) => new(OptionsOf(replica, tls), ClientIdentity.AdminToken("secret"));

    private static ReplicaEndPoint EndPointOf(TestServer server) => new(server.Server.EndPoint.Address.ToString(), server.Server.EndPoint.Port);

    private static ReplicaEndPoint EndPointOf(ClosedPort port) => new("127.0.0.1", port.EndPoint.Port);

    private static X509Certificate2 AuthorityOf(string folder) =>
        X509CertificateLoader.LoadCertificateFromFile(Path.Combine(folder, DevelopmentCertificates.AuthorityFile));

    private static Task<TestServer> ServeAsync(string folder) => TestServer.StartAsync(new WireOptions
    {
        EndPoint = TestServer.Loopback,
        Certificate = PemFile.ReadPair(
            Path.Combine(folder, DevelopmentCertificates.CertificateFile("r1")), Path.Combine(folder, DevelopmentCertificates.KeyFile("r1"))).Certificate,
    });

    private string Make(string name, DateTimeOffset? notBefore = null)
    {
        var folder = Path.Combine(_folder, name);
        DevelopmentCertificates.Write(folder, ["r1"], notBefore ?? DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        return folder;
    }
}
