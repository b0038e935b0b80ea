using Membership.Client;
using Membership.Testing;

namespace Membership.Registry.Tests.Client;

public sealed class CertificateTests
{
    [Fact]
    public async Task Each_replica_issues_certificates_without_a_log_entry_and_not_for_a_kicked_node()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (network, guest) = await PrepareAsync(cluster);
        var keys = (await cluster.Client.GetCertificateKeysAsync()).Require();
        var revision = (await cluster.Client.SetMemberTagsAsync(network, guest.Id, ["db"])).Revision;

        foreach (var replica in cluster.Replicas)
        {
            var issued = (await replica.Client.As(Actor.ForNode(guest.Id)).GetCertificateAsync(network, guest.Id)).Require();
            Assert.True(MemberCertificate.TryVerify(issued.Token, keys, network, cluster.Time.GetUtcNow(), out var read));
            Assert.Equal((guest.Id, guest.Key.PublicKey, Role.Member, "db", revision), (read.Address.Node, read.PublicKey, read.Role, read.Tags[0], read.Revision));
        }

        (await cluster.Client.KickMemberAsync(network, guest.Id)).Require();
        foreach (var replica in cluster.Replicas) Assert.Equal(Code.NotAMember, (await replica.Client.GetCertificateAsync(network, guest.Id)).Code);
    }

    [Fact]
    public async Task A_certificate_ends_with_its_membership_and_fails_when_it_is_altered_or_foreign()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var (network, guest) = await PrepareAsync(cluster);
        var end = (await cluster.Client.SetMemberExpiryAsync(network, guest.Id, TimeSpan.FromMinutes(10))).Require().ExpiresAt!.Value;
        var (token, expiresAt) = (await cluster.Client.GetCertificateAsync(network, guest.Id)).Require();
        var (keys, now) = ((await cluster.Client.GetCertificateKeysAsync()).Require(), cluster.Time.GetUtcNow());

        Assert.Equal(end, expiresAt);
        Assert.True(MemberCertificate.TryVerify(token, keys, network, end.AddSeconds(-1), out _));
        Assert.False(MemberCertificate.TryVerify(token, keys, network, end, out _));
        Assert.False(MemberCertificate.TryVerify(token, keys, new(9), now, out _));
        Assert.False(MemberCertificate.TryVerify(token, keys.Select(key => key with { Key = guest.Key.PublicKey }), network, now, out _));
        for (var at = 0; at < token.Length; at++)
        {
            Assert.False(MemberCertificate.TryVerify(token[..at], keys, network, now, out _));
            Assert.False(MemberCertificate.TryVerify($"{token[..at]}{(token[at] == 'A' ? 'Q' : 'A')}{token[(at + 1)..]}", keys, network, now, out _));
        }
    }

    [Fact]
    public async Task A_rotation_needs_no_outage_and_a_revocation_withdraws_the_former_keys()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var (network, guest) = await PrepareAsync(cluster);
        var (oldToken, oldKeys) = await FetchAsync();

        (await cluster.Client.RotateSigningKeyAsync()).Require();
        var (newToken, newKeys) = await FetchAsync();
        Assert.True(Verifies(oldToken, newKeys) && Verifies(newToken, oldKeys));

        (await cluster.Client.RotateSigningKeyAsync(revoke: true)).Require();
        var (lastToken, lastKeys) = await FetchAsync();
        Assert.Equal((false, false, true), (Verifies(oldToken, lastKeys), Verifies(newToken, lastKeys), Verifies(lastToken, lastKeys)));

        bool Verifies(string token, IEnumerable<CertificateKey> keys) => MemberCertificate.TryVerify(token, keys, network, cluster.Time.GetUtcNow(), out _);

        async Task<(string, IEnumerable<CertificateKey>)> FetchAsync() =>
            ((await cluster.Client.GetCertificateAsync(network, guest.Id)).Require().Token, (await cluster.Client.GetCertificateKeysAsync()).Require());
    }

    private static async Task<(NetworkId, TestNode)> PrepareAsync(MembershipTestCluster cluster)
    {
        var (owner, guest) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = owner.Id, Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        (await cluster.Client.JoinNetworkAsync(guest.Id, network)).Require();
        return (network, guest);
    }
}
