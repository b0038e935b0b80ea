using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Real;

/// <summary>A caller of Membership: a remote node with the default options, or the code of a host that acts for authenticated nodes.</summary>
internal sealed class NodeClient : IRealClient
{
    private readonly CancellationTokenSource _disposed = new();
    private readonly FleetShare _share;
    private readonly NodeKey? _key;
    private readonly IMembership _client;

    /// <summary>Creates a remote node.</summary>
    public NodeClient(FleetShare share, int port, CertificateFolder tls)
    {
        _share = share;
        _key = KeyOf(share.OwnNode);
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(tls.Authority);
        _client = new MembershipClient(
            new() { Cluster = ReplicaPlan.ClusterId, Replicas = [new("127.0.0.1", port)], Tls = new() { Authorities = authorities } },
            ClientIdentity.Node(Fleet.IdOf(share.OwnNode), _key));
    }

    /// <summary>Creates a caller within a host.</summary>
    public NodeClient(FleetShare share, IMembership host)
    {
        _share = share;
        _client = host;
    }

    /// <summary>Returns the key of a node. Each process derives the same one.</summary>
    public static NodeKey KeyOf(int node) => NodeKey.FromSeed(SHA256.HashData(BitConverter.GetBytes(node)));

    public async ValueTask<string?> ChangeAsync()
    {
        var (node, network, joins) = _share.DrawChange();
        var id = Fleet.IdOf(node);
        return joins ? Judge(await As(id).JoinNetworkAsync(id, network)) : Judge(await As(id).LeaveNetworkAsync(id, network));
    }

    public async ValueTask<string?> RenewAsync()
    {
        var id = Fleet.IdOf(_share.DrawNode());
        return Judge(await As(id).RenewNodeAsync(id));
    }

    public async ValueTask<string?> ReadAsync()
    {
        var (node, network, _) = _share.DrawMembership();
        var id = Fleet.IdOf(node);
        return Judge(await As(id).GetMemberTagsAsync(network, id));
    }

    public async Task WatchAsync(int node, Action onChange)
    {
        var network = _share.ChangedNetworkOf(node);
        var present = (Done<MemberTags>)await _client.GetMemberTagsAsync(network, Fleet.IdOf(_share.OwnNode));
        _ = ReportAsync(present.Revision, _disposed.Token);

        async Task ReportAsync(ulong revision, CancellationToken end)
        {
            await foreach (var item in _client.WatchAsync(revision + 1, new() { Network = network }, end))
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
        _key?.Dispose();
        _disposed.Dispose();
    }

    private static string? Judge<T>(ClientOutcome<T> outcome) => outcome is Done<T> ? null : outcome.ToString();

    // A host takes the node from each request that it serves.
    private IMembership As(NodeId node) => _key is null ? _client.As(Actor.ForNode(node)) : _client;
}
