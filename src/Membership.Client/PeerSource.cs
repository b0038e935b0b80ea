using System.Runtime.CompilerServices;
using Membership.Protocol.Commands;
using Membership.Queries;

namespace Membership.Client;

/// <summary>Opens the streams of a <see cref="PeerList"/>, each after the last item of the one before, and judges their failures.</summary>
/// <remarks>
/// A restore changes the id of the cluster, so the source then uses the id that its replicas state. It sends nothing but the query for peers under that id.
/// Not thread-safe.
/// </remarks>
internal sealed class PeerSource(IMembership membership, PeerSelection selection) : IAsyncDisposable
{
    private MembershipClient? _restored;
    private string? _cursor;
    private string? _clusterOfList = (membership as MembershipClient)?.Cluster;

    private MembershipClient? Client => _restored ?? membership as MembershipClient;

    // Until a cluster with another id has accepted the node, it may be an unrelated one at the same address.
    private bool MayBeUnrelated => Client?.Cluster != _clusterOfList;

    /// <summary>Returns the items of the next stream.</summary>
    /// <param name="failure">The failure of the last stream; null for none.</param>
    /// <param name="cancel">Ends the stream.</param>
    public async IAsyncEnumerable<PeerUpdate> ReadAsync(Exception? failure, [EnumeratorCancellation] CancellationToken cancel)
    {
        var refusal = failure as MembershipRequestException;
        if (refusal?.Field == Field.Cursor.Name) _cursor = null;
        if (refusal?.Code == Code.WrongCluster && membership is MembershipClient client
            && await client.FindRestoredAsync(cancel).ConfigureAwait(false) is { } restored)
        {
            await DisposeAsync().ConfigureAwait(false);
            _restored = restored;
        }

        // A node follows a cluster with another id that has its id and its key, even a rebuilt one. An admin's token proves nothing about the node.
        var cursor = MayBeUnrelated && Client is { Identity.Token: null } ? null : _cursor;
        await foreach (var update in (_restored ?? membership).WatchPeersAsync(selection, cursor, cancel).ConfigureAwait(false))
        {
            _cursor = update.Cursor;
            _clusterOfList = Client?.Cluster;
            yield return update;
        }
    }

    /// <summary>Returns true for the codes that say that a node or its membership is gone, or that its key was replaced.</summary>
    public static bool EndsAccess(Code? code) =>
        code is Code.NodeNotFound or Code.UnknownSigner or Code.NotAMember or Code.NetworkNotFound or Code.StaleCredential;

    /// <summary>Returns true when a failure has such a code, and it is certainly about this node.</summary>
    public bool EndsAccess(Exception failure) => (failure as MembershipRequestException)?.Code switch
    {
        Code.NodeNotFound or Code.UnknownSigner => !MayBeUnrelated,

        // The replaced token of an admin says nothing about the node.
        Code.StaleCredential => membership is not MembershipClient { Identity.Token: not null },
        var code => EndsAccess(code),
    };

    public ValueTask DisposeAsync() => _restored?.DisposeAsync() ?? default;
}
