using System.Security.Cryptography;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Certificate files in the forms in which authorities and their clients write and renew them.</summary>
[Trait("Category", "Extended")]
public sealed class CertificateFilesTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly TestChain _chain = new();
    private readonly FakeTimeProvider _time = new();
    private int _saved;

    public void Dispose()
    {
        _chain.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Replicas_send_the_whole_certificate_chain()
    {
        var file = Save("fullchain.pem", _chain.Leaf + "\n" + _chain.Intermediate);
        var tls = ReplicaTls.FromPemFiles(file, Save("key.pem", _chain.Key), Save("root.pem", _chain.Root));
        await using var pair = new PeerPair(tls: tls);
        await pair.NewClient(tls: tls).GetClockAsync();
        Assert.Empty(pair.ServerLog.Lines);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public void All_common_file_forms_are_read()
    {
        string[] files =
        [
            $"{_chain.Leaf}\n{_chain.Intermediate}\n{_chain.Root}\n{_chain.Key}",
            $"{_chain.Key}\n{_chain.Intermediate}\n{_chain.Leaf}",
            $"\uFEFF# server\r\n{_chain.Leaf}\n{_chain.Intermediate}\n{_chain.Key}".ReplaceLineEndings("\r\n"),
        ];
        foreach (var file in files)
        {
            var current = new CertificateFiles(Save("all.pem", file)).Current;
            Assert.Equal("CN=server", current.Certificate.Subject);
            Assert.Contains(current.Context.IntermediateCertificates, between => between.Subject == "CN=Test intermediate");
        }
    }

    [Fact]
    public void Problems_of_certificate_files_are_reported()
    {
        using var other = new TestChain();
        var certificate = Save("server.pem", _chain.Leaf);
        Refuses(certificate, Save("wrong.key", other.Key), "wrong.key", "server.pem", "does not belong");
        Refuses(certificate, Save("locked.key", _chain.EncryptedKey), "locked.key", "is encrypted");
        Refuses(certificate, Save("empty.key", ""), "empty.key", "no private key");
        Refuses(certificate, null, "server.pem", "no private key");
        Refuses(Save("key.pem", _chain.Key), null, "key.pem", "no certificate");
        Refuses(Save("cut.pem", _chain.Leaf[..200] + "\n-----END CERTIFICATE-----"), null, "cut.pem");
    }

    [Fact]
    public void A_renewed_certificate_is_used_once_certificate_and_key_match()
    {
        using var renewed = new TestChain();
        var (certificate, key) = (Save("a.pem", _chain.Leaf), Save("a.key", _chain.Key));
        var files = new CertificateFiles(certificate, key, _time);
        var former = files.Certificate;

        Save("a.pem", renewed.Leaf);
        Assert.Same(former, files.Certificate);
        Assert.Contains("does not belong", files.Problem, StringComparison.Ordinal);
        Save("a.key", renewed.Key);
        Assert.Equal(renewed.Leaf, files.Certificate.ExportCertificatePem());
        Assert.Null(files.Problem);

        File.Delete(key);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(renewed.Leaf, files.Certificate.ExportCertificatePem());
        Assert.NotNull(files.Problem);
    }

    [Fact]
    public void A_certificate_is_reported_as_due_in_time()
    {
        var now = DateTimeOffset.UtcNow;
        Assert.Equal(Renewal.None, new Validity(now.AddDays(-300), now.AddDays(31)).RenewalAt(now));
        Assert.Equal(Renewal.Soon, new Validity(now.AddDays(-300), now.AddDays(29)).RenewalAt(now));
        Assert.Equal(Renewal.Urgent, new Validity(now.AddDays(-300), now.AddDays(6)).RenewalAt(now));
        Assert.Equal(Renewal.Urgent, new Validity(now.AddDays(-300), now.AddDays(-1)).RenewalAt(now));

        // A certificate that is valid for one day is renewed daily.
        Assert.Equal(Renewal.None, new Validity(now.AddHours(-16), now.AddHours(8)).RenewalAt(now));
        Assert.Equal(Renewal.Soon, new Validity(now.AddHours(-19), now.AddHours(5)).RenewalAt(now));
        Assert.Equal(Renewal.Urgent, new Validity(now.AddHours(-23), now.AddHours(1)).RenewalAt(now));
    }

    private static void Refuses(string certificate, string? key, params string[] words)
    {
        var problem = Assert.Throws<CryptographicException>(() => new CertificateFiles(certificate, key));
        Assert.All(words, word => Assert.Contains(word, problem.Message, StringComparison.Ordinal));
    }

    // Saves a file with a modification time in the past. Each file gets a different time.
    private string Save(string name, string text)
    {
        File.WriteAllText(_folder[name], text);
        File.SetLastWriteTimeUtc(_folder[name], DateTime.UtcNow.AddMinutes(-60 + ++_saved));
        _time.Advance(TimeSpan.FromSeconds(2));
        return _folder[name];
    }
}
