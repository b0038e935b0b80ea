using System.Security.Cryptography;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Replicas that share a key accept only replicas that prove it.</summary>
public sealed class PeerProofTests
{
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32);

    [Fact]
    public async Task Replicas_with_the_same_key_serve_one_another()
    {
        await using var server = Serve(Key);
        await using var client = Connect(server, Key);
        Assert.Equal(7, (await client.GetStatusAsync()).Term);
    }

    [Fact]
    public async Task A_replica_with_a_wrong_or_missing_key_is_refused()
    {
        var log = new LineLogger();
        await using var server = Serve(Key, log);
        foreach (var key in new[] { RandomNumberGenerator.GetBytes(32), null })
        {
            await using var client = Connect(server, key);
            await Assert.ThrowsAsync<PeerUnavailableException>(() => client.GetStatusAsync());
        }

        // The server logs the reason after it has closed the connection.
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("does not prove", StringComparison.Ordinal)), "the reason in the log");

        // A client with a key also refuses a server without one.
        await using var keyless = Serve(null);
        await using var asking = Connect(keyless, Key);
        await Assert.ThrowsAsync<PeerUnavailableException>(() => asking.GetStatusAsync());
    }

    private static PeerServer Serve(byte[]? key, LineLogger? log = null)
    {
        var service = new ScriptedService { OnStatus = () => new() { ReplicaId = "r1", Incarnation = 1, Term = 7 } };
        var server = new PeerServer(new(System.Net.IPAddress.Loopback, 0), Identity("r1", key), service, null, PeerPair.Patient, log);
        server.Start();
        return server;
    }

    private static PeerClient Connect(PeerServer server, byte[]? key) =>
        new(new("r1", server.EndPoint), Identity("r2", key), options: PeerPair.Patient);

    private static PeerIdentity Identity(string id, byte[]? key) =>
        new("alpha", id, 1) { Proof = key is null ? null : new(key) };
}
