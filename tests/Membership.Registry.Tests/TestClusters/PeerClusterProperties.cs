using FsCheck;
using FsCheck.Fluent;
using Membership.Client;
using Membership.Queries;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Lists of peers at every replica follow a generated history, while replicas are killed, cut off and sent snapshots.</summary>
[Trait("Category", "Extended")]
public sealed class PeerClusterProperties
{
    // The opening of a history registers these nodes first.
    private const int Nodes = 6;

    [Fact]
    public void A_kept_list_equals_a_fresh_query() => FsCheck.Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(Math.Max(2, Seed.Cases / 20 ?? 0)).WithReplay((ulong)Seed.Value, 0x9E3779B97F4A7C15).WithQuietOnSuccess(true),
        Prop.ForAll(
            Gen.OneOf(Histories.OfRequests.Generator, Histories.OfRoles.Generator, Histories.OfValues.Generator)
                .Where(history => history.State.Version == MembershipState.NewestVersion).ToArbitrary(),
            history => Task.Run(() => FollowAsync(history)).GetAwaiter().GetResult()));

    private static async Task FollowAsync(History history)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3, new() { ConfigureReplica = options => (options.SnapshotBytes, options.SegmentBytes) = (64 << 10, 64 << 10) });
        var requests = history.Steps.SelectMany(step => step.Proposals).Where(sent => sent.Mutation is not DeclareValue { Declaration.Quiet: true }).ToList();
        var random = new Random(Seed.Value + requests.Count);
        for (var at = requests.Count; at > Nodes; at -= 3) requests.Insert(at, new(default, default, Actor.Admin(), ChangeOfSight(random)));
        var lists = new List<(PeerSelection Selection, PeerList List)>();
        try
        {
            await SendAsync(requests.Take(Nodes));
            var reader = await cluster.AddReaderAsync();
            foreach (var client in cluster.Replicas.Append(reader).Select(replica => replica.Client).Append(cluster.Client))
            {
                for (var node = 1u; node <= Nodes; node++)
                {
                    var selection = new PeerSelection(new(node)) { Values = ["host", "note"], IncludeSelf = node % 2 == 0 };
                    lists.Add((selection, await PeerList.StartAsync(client, selection)));
                }
            }

            var parts = requests.Skip(Nodes).Chunk((requests.Count - Nodes + 3) / 4).ToList();
            foreach (var request in parts[0]) await CompareAfterAsync([request]);

            var killed = cluster.Leader;
            await killed.KillAsync();
            await SendAsync(parts[1]);
            await killed.RestartAsync();
            await CompareAfterAsync([]);

            var behind = cluster.Followers[0];
            var replacements = behind.Replica.StateReplacements;
            await behind.CutOffAsync();
            await SendAsync(parts[2]);
            await Wait.ForAsync(() => LeaveBehindAsync(cluster, behind), count => count > replacements, "the installation of a snapshot");
            await CompareAfterAsync([]);
            foreach (var request in parts[3]) await CompareAfterAsync([request]);
        }
        finally
        {
            foreach (var (_, list) in lists) await list.DisposeAsync();
        }

        async Task SendAsync(IEnumerable<Proposal> some)
        {
            foreach (var request in some) _ = await cluster.Leader.Replica.ProposeAsync(request.Mutation, request.Actor);
        }

        async Task CompareAfterAsync(Proposal[] some)
        {
            await SendAsync(some);
            var pairs = await ListPairsAsync(cluster.Client);
            foreach (var (selection, list) in lists)
            {
                var fresh = await cluster.Client.GetPeersAsync(selection);
                var expected = fresh.Code == Code.NodeNotFound ? [] : fresh.Require();

                // The pairs have both orders, so equal sets also show that peers are mutual.
                Assert.Equal(pairs[selection.Node].ToHashSet(), expected.Select(peer => peer.Node).ToHashSet());
                await Wait.UntilAsync(() => list.Current.Values.SequenceEqual(expected) || HasMetQuietValue(list), $"the peers of node {selection.Node}");
                if (!selection.IncludeSelf || fresh.Code == Code.NodeNotFound || HasMetQuietValue(list)) continue;

                var self = (await cluster.Client.WatchPeersAsync(selection).FirstAsync()).Self;
                await Wait.UntilAsync(() => list.Self == self, $"node {selection.Node} in its own list");
            }
        }

        // A transaction can make a name quiet.
        static bool HasMetQuietValue(PeerList list) => list.Failure is MembershipRequestException { Field: "value_names" };
    }

    // The generators seldom give one network both rules and matching tags.
    private static Mutation ChangeOfSight(Random random)
    {
        var network = new NetworkId((ushort)random.Next(1, 3));
        var node = new NodeId((uint)random.Next(1, Nodes + 1));
        var tags = random.GetItems<string>(["web", "db"], 2);
        Mutation[] changes =
        [
            new SetPeerRules(network, new(new TagPair(tags[0], random.Next(3) == 0 ? TagPair.Any : tags[1]))),
            new SetMemberTags(network, node, [tags[0]]),
            new SetMemberTags(network, node, [.. tags]),
            new SetMemberSuspended(network, node, Suspended: random.Next(3) > 0),
            new SetNodeSuspended(node, Suspended: random.Next(3) == 0),
            new SetMember(network, node, Role.Member),
        ];
        return changes[random.Next(changes.Length)];
    }

    private static async Task<ILookup<NodeId, NodeId>> ListPairsAsync(IMembership admin)
    {
        List<(NodeId One, NodeId Other)> pairs = [];
        foreach (var found in (await admin.ListNetworksAsync()).Require().Items.Where(found => !found.Network.IsBackbone))
        {
            var active = (await admin.ListNodesAsync(found.Network)).Require().Items.Where(member => !member.IsSuspended).ToList();
            var connected =
                from rule in found.PeerRules.Pairs
                from one in active.Where(member => Matches(member, rule.First))
                from other in active.Where(member => Matches(member, rule.Second))
                where one.Address != other.Address
                select (One: one.Address.Node, Other: other.Address.Node);
            pairs.AddRange(connected.SelectMany(pair => new[] { pair, (pair.Other, pair.One) }));
        }

        return pairs.ToLookup(pair => pair.One, pair => pair.Other);

        static bool Matches(MemberInfo member, string side) => side == TagPair.Any || member.Tags.Contains(side);
    }

    // The leader drops old entries after a few snapshots.
    private static async Task<int> LeaveBehindAsync(MembershipTestCluster cluster, TestReplica follower)
    {
        await follower.CutOffAsync();
        for (var i = 0; i < 16; i++)
            (await cluster.Client.SetValueAsync(Scope.Cluster, "filler", new string((char)('A' + i % 2), 65_536))).Require();
        await cluster.HealAsync();
        return follower.Replica.StateReplacements;
    }
}
