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

    /// <summary>Replaces the pairs of tags that decide which members of a network are peers. Open streams follow the change.</summary>
    /// <remarks>The rules hide keys and values. The ids, roles and tags of all members stay visible, and certificates do not enforce the rules.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_peer_rules/*"/></returns>
    public Task<ClientOutcome<NetworkPeerRules>> SetPeerRulesAsync(NetworkId network, PeerRules rules, CancellationToken cancel = default) =>
        MutateAsync(PeerCommands.SetPeerRules.With((network, Required(rules))), cancel);

    /// <summary>Returns all peers of a node at one revision, ordered by id.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_peers/*"/></returns>
    public async Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default)
    {
        var first = new ListOptions { Consistency = options?.Consistency ?? default, MaxLagMs = options?.MaxLagMs, MinRevision = options?.MinRevision };
        var outcome = await ListPeersAsync(selection, first, cancel).ConfigureAwait(false);
        if (outcome is not Done<ListPage<Peer>> { Answer: var page }) return Refused(outcome);
        if (page.Next is null) return new Done<ImmutableArray<Peer>>([.. page.Items], outcome.Revision, sent: null) { Age = outcome.Age };

        // A stream cannot follow a quiet value, and replicas of 0.6 refuse a stale one. Only these lists need a kept state, which slows down changes.
        var streamed = await ListByStreamAsync(selection with { IncludeSelf = false },
            new() { Consistency = first.Consistency, MaxLagMs = first.MaxLagMs, MinRevision = first.MinRevision }, cancel)
            .ConfigureAwait(false);
        return streamed.Code is Code.InvalidArgument or Code.UnknownCommand
            ? await ListKeptAsync(selection, first with { AtRevision = 0, MinRevision = outcome.Revision }, cancel).ConfigureAwait(false)
            : streamed;
    }

    /// <summary>Lists one page of the peers of a node, ordered by id. A page can be short although more pages follow. Each page has its own revision.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_peers/*"/></returns>
    public Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(PeerCommands.ListPeers.With(Required(selection)), options, cancel);

    /// <summary>Returns true when two different nodes are peers in one of their networks.</summary>
    /// <returns><include file="Commands.xml" path="commands/are_peers/*"/></returns>
    public Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(PeerCommands.ArePeers.With((node, other)), options, cancel);

    /// <summary>
    /// Returns the peers of a node, and then their changes. The first item comes at once. A slow caller gets merged changes, or a new list. To keep the list,
    /// use <see cref="PeerList"/>.
    /// </summary>
    /// <remarks>A remote stream has its own connection. If its replica fails, the stream continues at another one.</remarks>
    /// <param name="selection">The node, and the values to include. They must not be <see cref="ValueDeclaration.Quiet"/>.</param>
    /// <param name="cursor">The <see cref="PeerUpdate.Cursor"/> of the last item of an earlier stream; null to begin with the list.</param>
    /// <param name="cancel">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    /// <returns><include file="Commands.xml" path="commands/watch_peers/*"/></returns>
    /// <exception cref="MembershipRequestException">
    /// The node is gone, has left the selected network, or has replaced the caller's key. With <see cref="MembershipRequestException.MayRetry"/>, no replica
    /// answered in time: continue with the last cursor. With <see cref="Code.WrongCluster"/>, another registry answers, such as one that was started on an
    /// empty folder: keep the list, and try again later with the last cursor.
    /// </exception>
    public async IAsyncEnumerable<PeerUpdate> WatchPeersAsync(
        PeerSelection selection, string? cursor = null, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var watch = new WatchPeers(Required(selection), cursor, WatchPeers.UsualWaitMs, IsFollowed: true);
        var wait = TimeSpan.FromMilliseconds(watch.WaitMs);
        using var channel = _channel.OpenAnother(_options.AnswerLimit + wait);
        var (client, isFirst) = (this, true);
        FollowingAnswers? following = null;
        Dictionary<NodeId, Peer>? listed = null;
        Peer? self = null;
        while (true)
        {
            var page = await NextPageAsync<PeerUpdate>(channel, following, PeerCommands.WatchPeers, wait, cancel).ConfigureAwait(false);
            if (page is null) (page, following) = await client.BeginAsync(channel, PeerCommands.WatchPeers.With(watch), wait, cancel).ConfigureAwait(false);

            // Within the process, each page needs a request. A restore changes the id of the cluster, and the stream continues with a new list.
            watch = watch with { Cursor = page.Cursor, IsFollowed = following is not null };
            if (client.NamedCluster is not null) client = new(this) { NamedCluster = null };
            if (page.IsReset) self = page.Self;
            if (page.IsPartial || listed is not null)
            {
                Merge(page, listed ??= []);
                if (page.IsPartial) continue;
                (page, listed) = (page with { IsReset = true, Peers = InOrder(listed), Removed = [], Self = self }, null);
            }

            if (isFirst || page is not { IsReset: false, Peers: [], Removed: [] }) yield return page;
            isFirst = false;
        }
    }

    private static Rejected<ImmutableArray<Peer>> Refused<T>(ClientOutcome<T>? outcome) =>
        new((outcome as Rejected<T>)?.Reason ?? Rejection.From(Code.Unavailable), sent: null);

    // Each page also has the changes of the earlier ones, so the last page completes the list of its revision.
    private async Task<ClientOutcome<ImmutableArray<Peer>>> ListByStreamAsync(PeerSelection selection, QueryOptions options, CancellationToken cancel)
    {
        var (watch, peers, lists) = (new WatchPeers(selection, Cursor: null, WaitMs: 0, IsFollowed: false), new Dictionary<NodeId, Peer>(), 0);
        while (lists <= ListAttemptsMax)
        {
            var outcome = await AskAsync(PeerCommands.WatchPeers.With(watch), options, cancel).ConfigureAwait(false);
            if (outcome is not Done<PeerUpdate> { Answer: var page }) return Refused(outcome);
            Merge(page, peers);
            if (!page.IsPartial) return new Done<ImmutableArray<Peer>>(InOrder(peers), outcome.Revision, sent: null) { Age = outcome.Age };
            (watch, lists) = (watch with { Cursor = page.Cursor }, lists + (page.IsReset ? 1 : 0));
        }

        return Refused<PeerUpdate>(outcome: null);
    }

    private async Task<ClientOutcome<ImmutableArray<Peer>>> ListKeptAsync(PeerSelection selection, ListOptions first, CancellationToken cancel)
    {
        var (part, peers) = (first, ImmutableArray.CreateBuilder<Peer>());
        for (var attempts = 0; attempts < ListAttemptsMax;)
        {
            var outcome = await ListPeersAsync(selection, part, cancel).ConfigureAwait(false);
            if (outcome is Done<ListPage<Peer>> { Answer: var page })
            {
                peers.AddRange(page.Items);
                if (page.Next is null) return new Done<ImmutableArray<Peer>>(peers.DrainToImmutable(), outcome.Revision, sent: null) { Age = outcome.Age };
                part = first with { AtRevision = outcome.Revision, After = page.Next };
                continue;
            }

            // The state is lost when the client moves to another replica.
            if ((outcome as Rejected<ListPage<Peer>>)?.Reason.Field != Field.AtRevision.Name) return Refused(outcome);
            (part, attempts) = (first, attempts + 1);
            peers.Clear();
        }

        return Refused<PeerUpdate>(outcome: null);
    }

    private static void Merge(PeerUpdate page, Dictionary<NodeId, Peer> peers)
    {
        if (page.IsReset) peers.Clear();
        foreach (var node in page.Removed) peers.Remove(node);
        foreach (var peer in page.Peers) peers[peer.Node] = peer;
    }

    private static ImmutableArray<Peer> InOrder(Dictionary<NodeId, Peer> peers) => [.. peers.Values.OrderBy(static peer => peer.Node)];
}
