using Membership.EndToEnd.Infrastructure;
using Membership.Server.Commands;
using Xunit;

namespace Membership.EndToEnd.Machines;

public sealed class MachineCertificateTests
{
    [Fact]
    public async Task The_server_names_each_host_of_the_machines_that_its_certificate_lacks()
    {
        await using var replicas = HostedReplica.Cluster("a");
        var tls = Path.Combine(replicas.Folder, "tls");
        Assert.Equal(0, CertificatesCommand.Run([tls, "a=vpn.example.com"]));

        replicas.StartAll(
            "ops", "--bootstrap", "--https", $"{LoopbackPorts.Take(1)[0].Port}",
            "--machines", "VPN.example.com:8443,other.example.com:8443,127.0.0.1,[::1],[2001:db8::1]:8443",
            "--wire-tls-certificate", Path.Combine(tls, "a.pem"), "--wire-tls-key", Path.Combine(tls, "a.key"));

        await replicas.LoggedAsync("a", "Machines can connect");
        Assert.Collection(
            replicas.LogOf("a").Split('\n').Where(line => line.Contains("does not cover", StringComparison.Ordinal)),
            line => Assert.Contains("the name other.example.com,", line, StringComparison.Ordinal),
            line => Assert.Contains("the name 2001:db8::1,", line, StringComparison.Ordinal));
    }
}
