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

    /// <summary>Replaces a network's peer rules, the tag pairs that determine which members are peers. Open streams pick up the change.</summary>
    /// <remarks>Peer rules hide public keys and peer-readable values, but not member ids, roles or tags. Certificates do not enforce them.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_peer_rules/*"/></returns>
    public Task<ClientOutcome<NetworkPeerRules>> SetPeerRulesAsync(NetworkId network, PeerRules rules, CancellationToken cancel = default) =>
        MutateAsync(PeerCommands.SetPeerRules.With((network, Required(rules))), cancel);

    /// <summary>Gets all of a node's peers from a single revision, ordered by id.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_peers/*"/></returns>
    public async Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default)
    {
        var first = new ListOptions { Consistency = options?.Consistency ?? default, MaxLagMs = options?.MaxLagMs, MinRevision = options?.MinRevision };
        var outcome = await AskAsync(PeerCommands.ListPeers.With(Required(selection)), first, cancel).ConfigureAwait(false);
        if (outcome is not Done<ListPage<Peer>> { Answer: var page }) return Refused(outcome);
        if (page.Next is null) return new Done<ImmutableArray<Peer>>([.. page.Items], outcome.Revision, sent: null) { Age = outcome.Age };

        // A stream cannot follow a quiet value. Only such a list needs a kept state, which slows down changes.
        var streamed = await ListByStreamAsync(selection with { IncludeSelf = false },
            new() { Consistency = first.Consistency, MaxLagMs = first.MaxLagMs, MinRevision = first.MinRevision }, cancel)
            .ConfigureAwait(false);
        return streamed.Code is Code.InvalidArgument
            ? await ListKeptAsync(selection, first with { AtRevision = 0, MinRevision = outcome.Revision }, cancel).ConfigureAwait(false)
            : streamed;
    }

    /// <summary>Lists a node's peers, ordered by id.</summary>
    /// <remarks>Without a limit, it reads all pages. With one, a short page is not necessarily the last. Each page has its own revision.</remarks>
    /// <returns><include file="Commands.xml" path="commands/list_peers/*"/></returns>
    public Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        AskForPagesAsync(PeerCommands.ListPeers.With(Required(selection)), options, cancel);

    /// <summary>Checks whether two distinct nodes are peers in at least one network.</summary>
    /// <returns><include file="Commands.xml" path="commands/are_peers/*"/></returns>
    public Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(PeerCommands.ArePeers.With((node, other)), options, cancel);

    /// <summary>
    /// Streams a node's current peers immediately, followed by changes. A slow consumer receives coalesced changes or a new full list. Use
    /// <see cref="PeerList"/> to have the list maintained for you.
    /// </summary>
    /// <remarks>A remote stream uses a dedicated connection, and fails over to another replica automatically.</remarks>
    /// <param name="selection">The node and the values to include. <see cref="ValueDeclaration.Quiet"/> values are not allowed.</param>
    /// <param name="cursor">The last <see cref="PeerUpdate.Cursor"/> received, to resume a stream, or null to start with the full list.</param>
    /// <param name="cancel">Cancels the stream, which then throws <see cref="OperationCanceledException"/>.</param>
    /// <returns><include file="Commands.xml" path="commands/watch_peers/*"/></returns>
    /// <exception cref="MembershipRequestException">
    /// The node no longer exists, left the selected network, or rotated the key that the caller uses. If <see cref="MembershipRequestException.MayRetry"/> is
    /// true, the request timed out instead, and you can resume from the last cursor. <see cref="Code.WrongCluster"/> means that a different registry responded,
    /// such as one bootstrapped from an empty data folder. In that case, keep your list and retry later with the last cursor.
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
            var outcome = await AskAsync(PeerCommands.ListPeers.With(selection), part, cancel).ConfigureAwait(false);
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
