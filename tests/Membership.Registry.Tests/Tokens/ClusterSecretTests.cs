using System.Text;
using Membership.Protocol.Tokens;
using NSec.Cryptography;

namespace Membership.Registry.Tests.Tokens;

public sealed class ClusterSecretTests : IDisposable
{
    private readonly ClusterSecret _secret = new(Encoding.ASCII.GetBytes("0123456789abcdef0123456789ABCDEF"));

    public void Dispose() => _secret.Dispose();

    [Fact]
    public void A_secret_is_a_file_of_32_bytes()
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, "0123456789abcdef0123456789ABCDEF");
            using var loaded = ClusterSecret.Load(path);
            Assert.Equal(_secret.Id, loaded.Id);
            foreach (var content in new[] { "", "0123456789abcdef0123456789ABCDE", "0123456789abcdef0123456789ABCDEF\n" })
            {
                File.WriteAllText(path, content);
                Assert.Throws<InvalidDataException>(() => ClusterSecret.Load(path));
            }
        }
        finally
        {
            File.Delete(path);
        }

        Assert.Throws<FileNotFoundException>(() => ClusterSecret.Load(path));
        Assert.Throws<ArgumentException>(() => new ClusterSecret(new byte[31]));
    }

    [Fact]
    public void The_id_identifies_a_secret_without_revealing_it()
    {
        using var other = new ClusterSecret(new byte[32]);
        Assert.Equal(32, _secret.Id.Length);
        Assert.NotEqual(_secret.Id, other.Id);
        Assert.Equal("ClusterSecret", _secret.ToString());
    }

    [Fact]
    public void A_disposed_secret_cannot_be_used()
    {
        var wiped = new ClusterSecret(new byte[32]);
        wiped.Dispose();
        Assert.Throws<ObjectDisposedException>(() => wiped.MakeVerifier("token"));
    }

    [Fact]
    public void A_verifier_depends_on_salt_secret_and_token()
    {
        using var other = new ClusterSecret(new byte[32]);
        var verifier = _secret.MakeVerifier("sesame");
        Assert.True(_secret.Verify(verifier, "sesame"));
        Assert.False(_secret.Verify(verifier, "sesam"));
        Assert.False(_secret.Verify(verifier, ""));
        Assert.False(_secret.Verify(_secret.MakeVerifier(""), ""));
        Assert.False(other.Verify(verifier, "sesame"));
        Assert.NotEqual(verifier.Salt, _secret.MakeVerifier("sesame").Salt);
    }

    [Theory]
    [InlineData("""{"type":"status","admin_token":"a","limit":1}""", """{"type":"status","admin_token":"a","limit":1}""", true)]
    [InlineData("""{"type":"status","admin_token":"a","limit":1}""", """{"type":"status","admin_token":"another","limit":1}""", true)]
    [InlineData("""{"type":"status","signature":"a","limit":1}""", """{"type":"status","signature":"b","limit":1}""", true)]
    [InlineData("""{"admin_token":"a","type":"status","signature":"b"}""", """{"admin_token":"c","type":"status","signature":"d"}""", true)]
    [InlineData("""{"signature":"a","type":"status","admin_token":"b"}""", """{"signature":"c","type":"status","admin_token":"d"}""", true)]
    [InlineData("""{"type":"status","admin\u005ftoken":"a"}""", """{"type":"status","admin_token":"b"}""", true)]
    [InlineData("""{"type":"status","limit":1}""", """{"type":"status","limit":2}""", false)]
    [InlineData("""{"type":"status","limit":1}""", """{"type":"status","limit": 1}""", false)]
    [InlineData(
        """{"type":"join_network","node_id":1,"network_id":1,"token":"a"}""", """{"type":"join_network","node_id":1,"network_id":1,"token":"b"}""", false)]
    [InlineData("""{"type":"set_value","name":"a","json":{"admin_token":"a"}}""", """{"type":"set_value","name":"a","json":{"admin_token":"b"}}""", false)]
    public void The_fingerprint_ignores_credentials(string first, string second, bool areSame)
    {
        var (one, two) = (_secret.FingerprintOf(Wire.Read(first).Content), _secret.FingerprintOf(Wire.Read(second).Content));
        Assert.Equal(areSame, one == two);
        using var other = new ClusterSecret(new byte[32]);
        Assert.NotEqual(one, other.FingerprintOf(Wire.Read(first).Content));
    }

    [Fact]
    public void The_fingerprint_is_the_keyed_hash_of_the_content_at_every_size()
    {
        var algorithm = new Blake2bMac(ClusterSecret.Bytes, Fingerprint.Length);
        using var key = Key.Import(algorithm, "0123456789abcdef0123456789ABCDEF"u8, KeyBlobFormat.RawSymmetricKey);
        for (var size = 0; size < 1100; size++)
        {
            var before = $$"""{"type":"set_value","name":"{{new string('x', size / 2)}}",""";
            var after = $$""","text":"{{new string('y', (size + 1) / 2)}}"}""";
            var request = Wire.Read($"{before}\"admin_token\":\"a\"{after}");
            Assert.Equal(Fingerprint.FromBytes(algorithm.Mac(key, Encoding.UTF8.GetBytes(before + after))), _secret.FingerprintOf(request.Content));
        }
    }

    [Fact]
    public void The_fingerprint_of_a_signed_request_covers_its_payload()
    {
        const string Payload = """{"type":"get_node","node_id":9,"signer":7,"cluster":"a","issued_at":1}""";
        var payload = Convert.ToBase64String(Encoding.UTF8.GetBytes(Payload));
        string Envelope(string signature) =>
            $$"""{"type":"signed","payloadType":"application/vnd.membership.request+json","payload":"{{payload}}","signatures":[{"keyid":"7","sig":"{{signature}}"}]}""";
        var fingerprint = _secret.FingerprintOf(Wire.Read(Envelope("AAAA")).Content);
        Assert.Equal(fingerprint, _secret.FingerprintOf(Wire.Read(Envelope("")).Content));
        Assert.Equal(fingerprint, _secret.FingerprintOf(Wire.Read(Payload).Content));
    }
}
