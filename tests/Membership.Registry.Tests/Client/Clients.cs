using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Client;

/// <summary>Creates clients of scripted replicas. The clients have short pauses, and limits that suit a busy machine.</summary>
internal static class Clients
{
    public static readonly NodeId Alice = new(1001);
    public static readonly NetworkId Ops = new(7);
    public static readonly NodeKey Key = NodeKey.FromSeed(Enumerable.Repeat((byte)7, 32).ToArray());

    public static MembershipClientOptions Options(params ScriptedReplica[] replicas) => new()
    {
        Cluster = "alpha",
        Replicas = [.. replicas.Select(replica => replica.EndPoint)],
        RequestLimit = Wait.Limit,
        AnswerLimit = Wait.Limit,
        ConnectLimit = Wait.Limit,
        BackOffMin = TimeSpan.FromMilliseconds(1),
        BackOffMax = TimeSpan.FromMilliseconds(20),
    };

    public static MembershipClient Signing(params ScriptedReplica[] replicas) => new(Options(replicas), ClientIdentity.Node(Alice, Key));

    public static MembershipClient Admin(params ScriptedReplica[] replicas) => new(Options(replicas), ClientIdentity.AdminToken("secret"));

    /// <summary>Returns a self-signed certificate for the name <c>replica.test</c>.</summary>
    public static X509Certificate2 MakeCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=replica.test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("replica.test");
        request.CertificateExtensions.Add(names.Build());
        using var made = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
    }
}
