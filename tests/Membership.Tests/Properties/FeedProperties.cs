using FsCheck;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>Each node follows a host's stream over a link that carries one tiny page per step, and that breaks now and then.</summary>
[Trait("Category", "Extended")]
public sealed class FeedProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(30)]
    public Property Every_loss_is_in_the_next_page_and_the_rest_follows() => ForEvery(
        PeerProperties.OfPeers,
        Follow,
        ("a member is kicked", step => step.Had<KickMember>(Code.Ok)),
        ("a key is rotated", step => step.Had<RotateNodeKey>(Code.Ok)),
        ("a value is declared", step => step.Emitted<ValueDeclared>().Any()));

    [SeededProperty(30)]
    public Property The_same_holds_while_rules_tags_and_suspensions_change() => ForEvery(
        MeshHistories.All,
        Follow,
        ("the rules change", step => step.Emitted<PeerRulesChanged>().Any()),
        ("a member is suspended", step => step.Emitted<MemberSuspensionSet>().Any(set => set.Suspended)));

    [SeededProperty(20)]
    public Property The_same_holds_through_outages_and_clock_jumps() => ForEvery(DateProperties.OfOutages, Follow);

    [SeededProperty(10)]
    public Property The_same_holds_while_nodes_gain_and_lose_several_networks_at_once() => ForEvery(
        MeshHistories.Overlapping,
        Follow,
        ("the rules change", step => step.Emitted<PeerRulesChanged>().Any()),
        ("a node leaves", step => step.Emitted<NetworkLeft>().Any()));

    [Fact]
    public void A_lost_network_is_in_the_next_page_although_the_peer_gains_two() => Follow(History.Of(
        History.Empty.State.Limits,
        [
            new Upgrade(MembershipState.NewestVersion), .. Themes.Nodes(6),
            Request.Create("red", "n1", JoinRule.Open, enterprise: true), Request.Create("green", "n2", JoinRule.Open, enterprise: true),
            Request.Create("gold", "n2", JoinRule.Open, enterprise: true), Request.Join("red", "n3"), Request.Join("green", "n3"),
            Request.Join("gold", "n4"), Request.Join("gold", "n5"), Request.Join("gold", "n6"), .. Enumerable.Repeat(new Advance(1), 7),
            Request.Transaction(Request.Admin, [], [Request.Leave("green", "n3"), Request.Join("red", "n2"), Request.Join("gold", "n3")]),
        ]));

    [Fact]
    public void A_peer_is_sent_again_if_its_shared_networks_keep_their_count_and_the_sum_of_their_ids() => Follow(History.Of(
    [
        new Upgrade(MembershipState.NewestVersion), .. Themes.Nodes(2),
        .. Enumerable.Range(1, 4).Select(id => Request.Create($"net{id}", "n1", JoinRule.Open, enterprise: true)),
        Request.Join("net1", "n2"), Request.Join("net4", "n2"), .. Enumerable.Repeat(new Advance(1), 7),
        Request.Transaction(
            Request.Admin, [], [Request.Join("net2", "n2"), Request.Join("net3", "n2"), Request.Leave("net1", "n2"), Request.Leave("net4", "n2")]),
    ]));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_the_peers_of_a_lost_network_count_as_losses(bool byRule)
    {
        var steps = History.Of(
        [
            new Upgrade(MembershipState.NewestVersion), .. Themes.Nodes(4),
            Request.Create("red", "n2", JoinRule.Open, enterprise: true), Request.Join("red", "n1"),
            Request.Create("blue", "n3", JoinRule.Open, enterprise: true), Request.Join("blue", "n1"), Request.Join("blue", "n4"),
            Request.Create("green", "n2", JoinRule.Open, enterprise: true), Request.Join("green", "n3"),
            Request.Create("gold", "n2", JoinRule.Open, enterprise: true), Request.Join("gold", "n3"),
            byRule ? Request.SetPeerRules("red", ("web", "db")) : Request.Leave("red", "n1"), Request.Join("green", "n1"), Request.Join("gold", "n1"),
        ]).Steps.ToArray();
        var (before, after) = (steps[^4].After, steps[^1].After);
        var nodes = after.Nodes().Order().ToArray();
        PeerView View(MembershipState state) => new(state, new(nodes[0]));
        PeerEvents events = from => steps.SelectMany(step => step.Events).Where(applied => applied.Revision >= from);

        // Without room for losses, the page removes each peer that has lost something.
        var feed = new PeerFeed(sample: null, PeerView.PageBytes, lossBytes: 0);
        var list = feed.Continue(View(before), cursor: null, events, new());
        var page = feed.Continue(View(after), list.Cursor, events, new());

        Assert.Equal([nodes[1]], page.Removed);
    }

    private static void Follow(History history)
    {
        var (agents, events, shared) = (new Dictionary<NodeId, Agent[]>(), new List<AppliedEvent>(), new Dictionary<PeerSight, SharedPeers>());
        foreach (var (number, step) in history.Steps.Index())
        {
            events.AddRange(step.Events);
            foreach (var node in step.After.Nodes())
            {
                var selection = new PeerSelection(node) { Values = PeerProperties.Names };
                var view = new Viewer(step.After, Actor.ForNode(node)).At(PeerProperties.ClockOf(step)).ViewPeers(selection).Answer;
                if (view is null || view.SelectsQuietValue()) continue;
                if (!shared.TryGetValue(PeerSight.Of(view), out var work)) shared[PeerSight.Of(view)] = work = new();
                if (!agents.TryGetValue(node, out var own))
                    agents[node] = own = [new(), new(), new(), new(), new() { IsFormer = true }, new() { Forgets = true }];

                // The first never reconnects, and the second only reads now and then. The others reconnect, and two also forget an unfinished list.
                var turn = number + (int)node.Value;
                if (turn % 3 == 0) own[2].Reconnect();
                if (turn % 4 == 0) own[3].Restart();
                if (turn % 6 == 0) own[4].Restart();
                if (turn % 5 == 0) own[5].Reconnect();
                foreach (var agent in own.Where(agent => (agent != own[1] && agent != own[5]) || turn % 5 == 0)) agent.Read(view, events, work);
                if (turn % 7 != 0) continue;
                foreach (var agent in own) agent.Drain(view, events, work);
                Assert.True(own[0].Lists == 1 || events.Exists(applied => MayReset(applied.Event)), $"Node {node} got a new list by '{step}'.");
            }
        }
    }

    private static bool MayReset(Event happened) => happened is { PeerEffect: PeerEffect.Reset } or ValueDeclared { Declaration.Quiet: true };

    /// <summary>Applies pages as machine-protocol.md says.</summary>
    private sealed class Agent
    {
        private const int PageBytes = 100;
        private const int LossBytes = 250;

        private readonly HashSet<NodeId> _everVisible = [];
        private PeerFeed _feed = new(sample: null, PageBytes, LossBytes);
        private Dictionary<NodeId, Peer> _used = [];
        private Dictionary<NodeId, Peer>? _unfinished;
        private PeerCursor? _position;
        private PeerCursor? _latest;
        private PeerCursor? _saved;
        private bool _hasReconnected;

        /// <summary>True to follow the protocol of 2.0.0, in which a page of a new list leaves the old one as it is.</summary>
        public bool IsFormer { get; init; }

        public bool Forgets { get; init; }

        public int Lists { get; private set; }

        public void Reconnect()
        {
            _feed = new(sample: null, PageBytes, LossBytes);
            _position = _latest is { } cursor && PeerCursor.TryParse($"{cursor}", out var parsed) ? parsed : null;
            _hasReconnected = true;
        }

        public void Restart()
        {
            (_unfinished, _latest) = (null, _saved);
            Reconnect();
        }

        public void Drain(PeerView view, List<AppliedEvent> events, SharedPeers shared)
        {
            var expected = view.ListAll(after: default).Items;
            for (var pages = 0; _unfinished is not null || _feed.HasBacklog || pages == 0; pages++)
            {
                Assert.InRange(pages, 0, (2 * expected.Length) + 2);
                Read(view, events, shared);
            }

            Assert.Equal(expected, _used.Values.OrderBy(peer => peer.Node));
        }

        public void Read(PeerView view, List<AppliedEvent> events, SharedPeers shared)
        {
            // This agent's hosts keep only the latest events.
            var oldest = Forgets && events.Count > 3 ? events[^3].Revision : 0;
            PeerEvents read = from => from < oldest ? null : events.Where(applied => applied.Revision >= from);
            var page = _feed.Continue(view, _position, read, Forgets ? new() : shared);
            var expected = view.ListAll(after: default).Items.ToDictionary(peer => peer.Node);
            _everVisible.UnionWith(expected.Keys);
            Assert.Subset(expected.Values.ToHashSet(), page.Peers.ToHashSet());
            Assert.Distinct(page.Peers.Select(peer => peer.Node).Concat(page.Removed));
            Assert.Subset(expected.Keys.ToHashSet(), (page.Kept ?? []).ToHashSet());
            if (!_hasReconnected) Assert.Subset(_everVisible, page.Removed.ToHashSet());

            Apply(page);
            if (IsFormer && page.IsPartial) return;
            Assert.Subset(expected.Keys.ToHashSet(), _used.Keys.ToHashSet());
            if (page is { IsPartial: false, IsCatchingUp: false }) Assert.Equal(expected.Keys.Order(), _used.Keys.Order());
            Assert.All(_used.Values, peer => Assert.Equal(expected[peer.Node].PublicKey, peer.PublicKey));

            // A peer that stays in the old list during a new one may still show a network that the two no longer share.
            if (_unfinished is not null && Lists > 1) return;
            foreach (var peer in _used.Values)
                Assert.Subset(expected[peer.Node].Networks.Select(one => one.Network).ToHashSet(), peer.Networks.Select(one => one.Network).ToHashSet());
        }

        private void Apply(PeerPage page)
        {
            (_position, _latest) = (page.Cursor, page.SentCursor);
            if (page.IsReset) (_unfinished, Lists) = ([], Lists + 1);
            if (!IsFormer && page.Kept is { } kept)
                (_used, _saved) = (_used.Where(peer => kept.Contains(peer.Key)).ToDictionary(), page.Cursor.ForNewList());
            foreach (var peer in page.Peers) (_unfinished ?? _used)[peer.Node] = peer;
            foreach (var node in page.Removed)
            {
                if (!IsFormer || _unfinished is null) _used.Remove(node);
                _unfinished?.Remove(node);
            }

            if (!page.IsPartial) (_used, _unfinished, _saved) = (_unfinished ?? _used, null, _latest);
        }
    }
}
