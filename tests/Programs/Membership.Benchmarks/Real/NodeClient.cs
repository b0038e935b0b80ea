using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Real;

/// <summary>A node that joins and leaves a network in turns, through <see cref="MembershipClient"/> with its default options.</summary>
internal sealed class NodeClient : IRealClient
{
    private readonly CancellationTokenSource _disposed = new();
    private readonly NodeId _node;
    private readonly NetworkId _network;
    private readonly NodeKey _key;
    private readonly IMembership _client;
    private bool _isMember;

    /// <param name="index">The number of the client. Client 0 owns all networks, so it only watches.</param>
    /// <param name="port">The port of the replica.</param>
    /// <param name="tls">The certificates.</param>
    public NodeClient(int index, int port, CertificateFolder tls)
    {
        (_node, _network, _key) = (new((uint)index + 1), NetworkOf(index), KeyOf(index));
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(tls.Authority);
        _client = new MembershipClient(
            new() { Cluster = ReplicaPlan.ClusterId, Replicas = [new("127.0.0.1", port)], Tls = new() { Authorities = authorities } }, ClientIdentity.Node(_node, _key));
    }

    /// <summary>Creates a caller within a host, which has authenticated the node.</summary>
    public NodeClient(int index, IMembership host)
    {
        (_node, _network, _key) = (new((uint)index + 1), NetworkOf(index), KeyOf(index));
        _client = host.As(Actor.ForNode(_node));
    }

    /// <summary>Returns the key of a client. Each process derives the same one.</summary>
    public static NodeKey KeyOf(int index) => NodeKey.FromSeed(SHA256.HashData(BitConverter.GetBytes(index)));

    public async ValueTask<string?> ChangeAsync() => (_isMember = !_isMember)
        ? Judge(await _client.JoinNetworkAsync(_node, _network))
        : Judge(await _client.LeaveNetworkAsync(_node, _network));

    public async ValueTask<string?> ReadAsync() => Judge(await _client.GetMemberTagsAsync(_network, _node));

    public async Task WatchAsync(int client, Action onChange)
    {
        var present = (Done<MemberTags>)await _client.GetMemberTagsAsync(NetworkOf(client), _node);
        _ = ReportAsync(present.Revision, _disposed.Token);

        async Task ReportAsync(ulong revision, CancellationToken end)
        {
            await foreach (var item in _client.WatchAsync(revision + 1, new() { Network = NetworkOf(client) }, end))
            {
                if (item is not WatchedEvent happened || happened.Revision == revision) continue;
                revision = happened.Revision;
                onChange();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await ((IAsyncDisposable)_client).DisposeAsync();
        _key.Dispose();
        _disposed.Dispose();
    }

    /// <summary>Returns the network that a client joins and leaves.</summary>
    public static NetworkId NetworkOf(int index) => new((ushort)(1 + index % LoadedCluster.Networks));

    private static string? Judge<T>(ClientOutcome<T> outcome) => outcome is Done<T> ? null : outcome.ToString();
}
