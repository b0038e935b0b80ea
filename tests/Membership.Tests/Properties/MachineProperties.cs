using FsCheck;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Membership.Tests.Model;
using Xunit;
using Step = Membership.Testing.FsCheck.Step;

namespace Membership.Tests.Properties;

/// <summary>What machines and other members learn about addresses and names. The expected peers come from <see cref="PeerDefinition"/>.</summary>
[Trait("Category", "Extended")]
public sealed class MachineProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(60)]
    public Property A_machine_gets_all_its_peers_except_those_whose_address_it_already_has() => AfterEveryStep(
        MachineLogs.Histories,
        step =>
        {
            foreach (var node in step.After.Nodes())
            {
                var sent = ViewOf(step.After, node).ListAll(NodeId.Nobody).Items.SelectMany(peer => peer.Networks, (peer, own) => (own.Network, peer.Node));
                Assert.Equal(ExpectedPeers(step.After, node).Select(peer => (peer.Address.Network, peer.Address.Node)).Order(), sent.Order());
            }
        },
        ("a peer is left out", step => step.After.AsAdmin().GetAddressRange().Answer!.Conflicts.Length > 0));

    [SeededProperty(60)]
    public Property The_stream_of_a_machine_equals_a_fresh_list() => ForEvery(
        MachineLogs.Histories,
        history =>
        {
            var (followers, events) = (new Dictionary<NodeId, Follower>(), new List<AppliedEvent>());
            foreach (var step in history.Steps)
            {
                events.AddRange(step.Events);
                foreach (var node in step.After.Nodes())
                {
                    if (!followers.TryGetValue(node, out var follower)) followers[node] = follower = new();
                    var view = ViewOf(step.After, node);
                    Assert.Equal(view.ListAll(NodeId.Nobody).Items.Select(TextOf), follower.Read(view, events));
                }
            }
        },
        ("the range changes", step => step.Emitted<AddressRangeSet>().Any()),
        ("a member is renamed", step => step.Had<RenameMember>(Code.Ok)),
        ("enrolment steps finish", step => step.Emitted<EnrolmentFinished>().Any()),
        ("the hosts' first steps isolate a member", step => step.Had<ServeMachines>(Code.Ok) && Enrolling(step.After) > Enrolling(step.Before)));

    [SeededProperty(60)]
    public Property No_address_and_no_name_changes_by_itself() => AfterEveryPart(
        MachineLogs.Histories,
        step =>
        {
            var sent = step.Proposals.SelectMany(proposal => (proposal.Mutation as RunTransaction)?.Steps.Select(one => one.Mutation) ?? [proposal.Mutation]);
            var rejoined = step.Emitted<NetworkJoined>().Select(joined => new NodeAddress(joined.Network, joined.Node));
            foreach (var before in Members(step.Before).ExceptBy(rejoined, member => member.Address))
            {
                if (step.After.Member(before.Address.Network, before.Address.Node) is not { } after || step.Emitted<NetworkCreated>().Any()) continue;
                if (!sent.Any(mutation => mutation is RenameMember)) Assert.Equal(before.Name ?? after.Name, after.Name);
                if (!sent.Any(mutation => mutation is SetValue or RemoveValue or SetAddressRange))
                    Assert.Equal(before.IpAddress ?? after.IpAddress, after.IpAddress);
            }
        },
        ("a member sends a host name", step => step.Sent<EnrolNode>().Any(sent => sent is ({ HostName: not null }, { IsOk: true, Results.Flag: true }))),
        ("a host proposes another range", step => step.Had<ServeMachines>(Code.Ok) && step.Before.Tables.Machines.Plan is not null));

    [SeededProperty(30)]
    public Property Only_a_member_its_peers_and_its_managers_see_its_name() => AfterEveryStep(
        MachineLogs.Histories,
        step =>
        {
            foreach (var node in step.After.Nodes()) CheckSight(step.After, node);
        },
        ("a waiting machine claims a name", step => Members(step.After).Any(member => member.ClaimedName is not null)),
        ("a named member is suspended", step => Members(step.After).Any(member => member is { Name: not null, IsSuspended: true })));

    private static PeerView ViewOf(MembershipState state, NodeId node) => new(state, new(node) { Names = [PeerSelection.AllValues] });

    private static IEnumerable<MemberAnswer> Members(MembershipState state) => state.Networks().SelectMany(network => state.Members(network.Id));

    private static int Enrolling(MembershipState state) => Members(state).Count(member => member.AwaitsSteps);

    private static string TextOf(Peer peer) =>
        $"{peer.Node}: {string.Join(", ", peer.Networks.Select(own => $"{own.Network} {own.Name} {own.Plan?.Range} {own.Number}"))}";

    // An address belongs to the machine itself, or else to the peer of its oldest membership.
    private static IEnumerable<MemberAnswer> ExpectedPeers(MembershipState state, NodeId node)
    {
        var peers = PeerDefinition.PeersOf(state, node).OrderBy(peer => StoredRecords.Of(state).Member(peer.Address.Network, node)!.JoinRevision).ToList();
        List<MemberAnswer> ranked = [.. Members(state).Where(member => member.Address.Node == node), .. peers];
        return peers.Where(peer => peer.IpAddress is null || ranked.Find(first => first.IpAddress == peer.IpAddress)!.Address.Node == peer.Address.Node);
    }

    private static void CheckSight(MembershipState state, NodeId node)
    {
        // The open directory removes the protection that a closed network adds.
        var viewer = new Viewer(state, Actor.ForNode(node), DirectoryAccess.Open);
        var peers = PeerDefinition.PeersOf(state, node).Select(peer => peer.Address).ToList();
        foreach (var member in Members(state))
        {
            var (network, id) = (member.Address.Network, member.Address.Node);
            var manages = state.Member(network, node) is { Role: >= Role.Admin, IsSuspended: false };
            var seesName = manages || id == node || peers.Contains(member.Address);
            var shown = Assert.Single(viewer.ListAllNodes(NodeSelection.All with { Network = network, Node = id }).Answer!.Items);
            Assert.Equal(seesName ? member.Name : null, shown.Name);
            Assert.Equal(id == node ? member.ExternalId : null, shown.ExternalId);
            Assert.Equal(manages ? (member.ClaimedName, member.AdmittedBy, member.PublicKey) : default, (shown.ClaimedName, shown.AdmittedBy, shown.PublicKey));
            if (member.Name is { } name)
                Assert.Equal(seesName ? 1 : 0, viewer.ListAllNodes(NodeSelection.All with { Network = network, Name = name }).Answer!.Items.Length);
        }
    }

    private sealed class Follower
    {
        private readonly SortedDictionary<NodeId, string> _list = [];
        private PeerCursor? _cursor;

        /// <summary>Reads one page, which holds all changes, and returns the resulting list.</summary>
        public List<string> Read(PeerView view, List<AppliedEvent> events)
        {
            var page = view.Continue(_cursor, from => events.Where(applied => applied.Revision >= from));
            _cursor = page.Cursor;
            if (page.IsReset) _list.Clear();
            foreach (var node in page.Removed) _list.Remove(node);
            foreach (var peer in page.Peers) _list[peer.Node] = TextOf(peer);
            return [.. _list.Values];
        }
    }
}
