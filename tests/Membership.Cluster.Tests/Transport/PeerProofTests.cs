using System.Security.Cryptography;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>
/// Replicas that share a key accept only replicas that prove it. Older replicas cannot prove it and are accepted during an upgrade.
/// </summary>
public sealed class PeerProofTests
{
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replicas_with_the_same_key_serve_one_another(bool isRequired)
    {
        await using var server = Serve(Key, isRequired);
        await using var client = Connect(server, Key, isRequired);
        Assert.Equal(7, (await client.GetStatusAsync()).Term);
    }

    [Fact]
    public async Task A_replica_with_a_wrong_or_missing_key_is_refused()
    {
        var log = new LineLogger();
        await using var server = Serve(Key, isRequired: true, log);
        foreach (var key in new[] { RandomNumberGenerator.GetBytes(32), null })
        {
            await using var client = Connect(server, key, isRequired: true);
            await Assert.ThrowsAsync<PeerUnavailableException>(() => client.GetStatusAsync());
        }

        // The server logs the reason after it has closed the connection.
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("does not prove", StringComparison.Ordinal)), "the reason in the log");

        // A client with a key also refuses a server without one.
        await using var keyless = Serve(null, isRequired: false);
        await using var asking = Connect(keyless, Key, isRequired: true);
        await Assert.ThrowsAsync<PeerUnavailableException>(() => asking.GetStatusAsync());
    }

    [Fact]
    public async Task During_an_upgrade_replicas_without_a_key_are_accepted()
    {
        await using var newer = Serve(Key, isRequired: false);
        await using var older = Connect(newer, null, isRequired: false);
        Assert.Equal(7, (await older.GetStatusAsync()).Term);

        await using var former = Serve(null, isRequired: false);
        await using var client = Connect(former, Key, isRequired: false);
        Assert.Equal(7, (await client.GetStatusAsync()).Term);
    }

    private static PeerServer Serve(byte[]? key, bool isRequired, LineLogger? log = null)
    {
        var service = new ScriptedService { OnStatus = () => new() { ReplicaId = "r1", Incarnation = 1, Term = 7 } };
        var server = new PeerServer(new(System.Net.IPAddress.Loopback, 0), Identity("r1", key, isRequired), service, null, PeerPair.Patient, log);
        server.Start();
        return server;
    }

    private static PeerClient Connect(PeerServer server, byte[]? key, bool isRequired) =>
        new(new("r1", server.EndPoint), Identity("r2", key, isRequired), options: PeerPair.Patient);

    private static PeerIdentity Identity(string id, byte[]? key, bool isRequired) =>
        new("alpha", id, 1) { Proof = key is null ? null : new(key, () => isRequired) };
}
