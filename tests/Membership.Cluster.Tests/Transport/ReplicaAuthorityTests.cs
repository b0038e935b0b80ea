using System.Security.Cryptography.X509Certificates;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

[Trait("Category", "Extended")]
public sealed class ReplicaAuthorityTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly TestFolder _folder = new();

    private string Tls => _folder["tls"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_certificate_is_valid_for_each_host_of_its_replica()
    {
        var issued = ReplicaAuthority.Issue(Tls, [new("a", ["10.0.0.1", "[2001:db8::1]", "a.example.org", "bücher.example"]), new("b", [])], Now);
        Assert.Equal(["a.example.org", "xn--bcher-kva.example", "10.0.0.1", "2001:db8::1"], issued[0].Hosts);
        Assert.Empty(issued[1].Hosts);
        using var certificate = Read("a");
        string[] hosts = ["a", "a.example.org", "10.0.0.1", "2001:db8::1", "localhost", "127.0.0.1", "127.0.0.2", "::1"];
        Assert.All(hosts, host => Assert.True(certificate.MatchesHostname(host), host));
        Assert.False(certificate.MatchesHostname("10.0.0.2"));
    }

    [Fact]
    public async Task Certificates_can_be_added_and_renewed_later()
    {
        ReplicaAuthority.Issue(Tls, [new("r1", ["10.0.0.1"]), new("r3", [])], Now.AddDays(-300));
        var (key, old) = (File.ReadAllText(_folder["tls/r1.key"]), Read("r1"));
        Assert.Equal(["10.0.0.1", "10.0.9.1"], ReplicaAuthority.Issue(Tls, [new("r2", []), new("r1", ["10.0.9.1"])], Now)[1].Hosts);
        using var renewed = Read("r1");
        Assert.True(renewed.NotAfter > old.NotAfter.AddDays(290));
        Assert.Equal(key, File.ReadAllText(_folder["tls/r1.key"]));
        old.Dispose();

        await using var pair = new PeerPair(tls: Load("r1"));
        await pair.NewClient(tls: Load("r2")).GetClockAsync();
    }

    [Fact]
    public void Without_its_authority_key_a_set_of_certificates_cannot_be_extended()
    {
        ReplicaAuthority.Issue(Tls, [new("a", [])], Now);
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["tls/ca.key"]));
        ReplicaAuthority.Issue(Tls, [new("b", [])], Now, keepsKey: false);
        Assert.False(File.Exists(_folder["tls/ca.key"]));
        var problem = Assert.Throws<IOException>(() => ReplicaAuthority.Issue(Tls, [new("c", [])], Now));
        Assert.Contains("ca.key", problem.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_folder["tls/c.pem"]));
    }

    [Fact]
    public void A_certificate_of_another_authority_is_not_replaced()
    {
        ReplicaAuthority.Issue(Tls, [new("a", [])], Now);
        ReplicaAuthority.Issue(_folder["other"], [new("b", [])], Now);
        File.Copy(_folder["other/b.pem"], _folder["tls/b.pem"]);
        Assert.Throws<IOException>(() => ReplicaAuthority.Issue(Tls, [new("a", []), new("b", [])], Now.AddDays(1)));
        Assert.Equal(File.ReadAllText(_folder["other/b.pem"]), File.ReadAllText(_folder["tls/b.pem"]));
    }

    [Theory]
    [InlineData("a,b", "10.0.0.1")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("../a", "10.0.0.1")]
    [InlineData("a", "10.0.0.1:7001")]
    [InlineData("a", "https://a.example.org")]
    [InlineData("a", "b")]
    public void Invalid_names_are_refused_before_anything_is_written(string id, string host)
    {
        Assert.Throws<ArgumentException>(() => ReplicaAuthority.Issue(Tls, [new(id, [host]), new("b", [])], Now));
        Assert.False(Directory.Exists(Tls));
    }

    // The framework treats some of these ids as addresses and others as invalid host names.
    [Theory]
    [InlineData("1")]
    [InlineData("0x7f")]
    [InlineData("-")]
    [InlineData("xn--zz")]
    [InlineData("ca")]
    [InlineData("a123456789012345678901234567890123456789012345678901234567890123")]
    public async Task Every_replica_id_works_with_tls(string id)
    {
        ReplicaAuthority.Issue(Tls, [new("r1", []), new(id, [])], Now);
        var identity = new PeerIdentity("alpha", id, 7);
        await using (var pair = new PeerPair(tls: Load("r1"))) await pair.NewClient(identity, Load(id)).GetClockAsync();
        await using var other = new PeerPair(tls: Load(id), identity: identity);
        await other.NewClient(PeerPair.ServerIdentity, Load("r1")).GetClockAsync();
    }

    private X509Certificate2 Read(string id) => X509CertificateLoader.LoadCertificateFromFile(Path.Combine(Tls, DevelopmentCertificates.CertificateFile(id)));

    private ReplicaTls Load(string id) => ReplicaTls.FromPemFiles(
        Path.Combine(Tls, DevelopmentCertificates.CertificateFile(id)),
        Path.Combine(Tls, DevelopmentCertificates.KeyFile(id)),
        Path.Combine(Tls, DevelopmentCertificates.AuthorityFile));
}
