using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    private const int ListAttemptsMax = 3;

    /// <summary>Returns all peers of a node at one revision, ordered by id. Allowed for the node itself and registry admins.</summary>
    /// <returns>Rejected: <c>not_authorized</c>, <c>node_not_found</c>, <c>not_a_member</c>.</returns>
    public async Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default)
    {
        var first = new ListOptions { Consistency = options?.Consistency ?? default, MaxLagMs = options?.MaxLagMs, MinRevision = options?.MinRevision };
        var (part, peers, attempts) = (first, ImmutableArray.CreateBuilder<Peer>(), 0);
        while (true)
        {
            var outcome = await ListPeersAsync(selection, part, cancel).ConfigureAwait(false);
            if (outcome is Done<ListPage<Peer>> { Answer: var page })
            {
                if (part.After is null) peers.Clear();
                peers.AddRange(page.Items);
                if (page.Next is null) return new Done<ImmutableArray<Peer>>(peers.DrainToImmutable(), outcome.Revision, sent: null) { Age = outcome.Age };

                // Only a long list needs a kept state, which slows down changes.
                if (part.AtRevision is null) part = first = first with { AtRevision = 0, MinRevision = outcome.Revision };
                else part = first with { AtRevision = outcome.Revision, After = page.Next };
                continue;
            }

            // The state is lost when the client moves to another replica.
            var reason = (outcome as Rejected<ListPage<Peer>>)?.Reason ?? Rejection.From(Code.Unavailable);
            if (reason.Field != Field.AtRevision.Name) return new Rejected<ImmutableArray<Peer>>(reason, sent: null);
            if (++attempts == ListAttemptsMax) return new Rejected<ImmutableArray<Peer>>(Rejection.From(Code.Unavailable), sent: null);
            part = first;
        }
    }

    /// <summary>Lists one page of the peers of a node, ordered by id. A page can be short although more pages follow. Each page has its own revision.</summary>
    /// <returns>Rejected: <c>not_authorized</c>, <c>node_not_found</c>, <c>not_a_member</c>.</returns>
    public Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(PeerCommands.ListPeers.With(Required(selection)), options, cancel);

    /// <summary>Returns true when two different nodes share a network other than the backbone. Allowed for both nodes and registry admins.</summary>
    /// <returns>Rejected: <c>not_authorized</c>.</returns>
    public Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(PeerCommands.ArePeers.With((node, other)), options, cancel);

    /// <summary>
    /// Returns the peers of a node, and then their changes. The first item comes at once. A slow caller gets merged changes, or a new list. To keep the
    /// list, use <see cref="PeerList"/>. Allowed for the node itself and registry admins.
    /// </summary>
    /// <remarks>A remote stream has its own connection. If its replica fails, the stream continues at another one.</remarks>
    /// <param name="selection">The node, and the values to include. They must not be <see cref="ValueDeclaration.Quiet"/>.</param>
    /// <param name="cursor">The <see cref="PeerUpdate.Cursor"/> of the last item of an earlier stream; null to begin with the list.</param>
    /// <param name="cancel">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="MembershipRequestException">
    /// The node is gone, has left the selected network, or has replaced the caller's key. With <see cref="MembershipRequestException.MayRetry"/>, no replica
    /// answered in time: continue with the last cursor.
    /// </exception>
    public async IAsyncEnumerable<PeerUpdate> WatchPeersAsync(
        PeerSelection selection, string? cursor = null, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var watch = new WatchPeers(Required(selection), cursor, WatchPeers.UsualWaitMs, IsFollowed: true);
        var wait = TimeSpan.FromMilliseconds(watch.WaitMs);
        using var channel = _channel.OpenAnother(_options.AnswerLimit + wait);
        var (client, isFirst) = (this, true);
        FollowingAnswers? following = null;
        ImmutableSortedDictionary<NodeId, Peer>? listed = null;
        while (true)
        {
            var page = await NextPageAsync<PeerUpdate>(channel, following, PeerCommands.WatchPeers, wait, cancel).ConfigureAwait(false);
            if (page is null) (page, following) = await client.BeginAsync(channel, PeerCommands.WatchPeers.With(watch), wait, cancel).ConfigureAwait(false);

            // Within the process, each page needs a request. A restore changes the id of the cluster, and the stream continues with a new list.
            watch = watch with { Cursor = page.Cursor, IsFollowed = following is not null };
            if (client.NamedCluster is not null) client = new(this) { NamedCluster = null };
            if (page.IsPartial || listed is not null)
            {
                listed = page.ApplyTo(listed ?? ImmutableSortedDictionary<NodeId, Peer>.Empty);
                if (page.IsPartial) continue;
                (page, listed) = (page with { IsReset = true, Peers = [.. listed.Values], Removed = [] }, null);
            }

            if (isFirst || page is not { IsReset: false, Peers: [], Removed: [] }) yield return page;
            isFirst = false;
        }
    }
}
