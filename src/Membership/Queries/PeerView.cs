using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>The peers of one node in one state, as that node may see them.</summary>
internal sealed class PeerView(MembershipState state, PeerSelection selection)
{
    /// <summary>The size at which a page ends. With one further peer, a page fits into a frame even when JSON escapes every byte.</summary>
    public const int PageBytes = 256 * 1024;

    /// <summary>The largest number of peers that a page lists.</summary>
    public const int PageItemsMax = 1_000;

    /// <summary>The size limit of a peer's values. Without it, one peer could make a page too large for all other members.</summary>
    public const int ValueBytesMax = 160 * 1024;

    private const int RecordBytes = 64;

    public MembershipState State => state;

    public PeerSelection Selection => selection;

    /// <summary>The selected networks of the node, in ascending order.</summary>
    public ImmutableArray<NetworkId> Networks { get; } =
    [
        .. (selection.Network is { } only ? [only] : state.Tables.Members.NetworksOf(selection.Node))
            .Where(network => state.Tables.Networks.ContainsKey(network) && state.Tables.HasMember(network, selection.Node)),
    ];

    /// <summary>The members that the node sees in each of <see cref="Networks"/>; empty when no rule and no suspension of the node limits its sight.</summary>
    public ImmutableArray<TagSight> Sights => field.IsDefault ? field = FindSights() : field;

    /// <summary>The addresses of a machine's stream; null for any other view, and for no addresses.</summary>
    public AddressPlan? Plan => selection.IsOfMachine && state.Tables.Machines.Settings is { IsChosen: true } stored ? stored.Plan : selection.HostPlan;

    /// <summary>The memberships that a machine's stream leaves out, because it has their address for another node.</summary>
    public ImmutableArray<NumberKey> Colliding => field.IsDefault ? field = Plan is { } plan ? AddressCollisions.Find(this, plan) : [] : field;

    /// <summary>Estimates the size of a peer.</summary>
    public static int BytesOf(Peer? peer) =>
        RecordBytes + (peer is null ? 0 : peer.Networks.Sum(BytesOf) + peer.Values.Sum(BytesOf));

    /// <summary>Estimates the size of a value.</summary>
    public static int BytesOf(StoredValue value) => RecordBytes + value.Name.Length + value.Content.Bytes.Length;

    /// <summary>Returns the selected networks in which another node has a membership, even an expired one.</summary>
    public IEnumerable<NetworkId> NetworksWith(NodeId other) =>
        other == selection.Node ? []
        : Networks is [var only] ? (state.Tables.Members.Contains(only, other) ? [only] : [])
        : state.Tables.Members.NetworksOfBoth(selection.Node, other).Where(network => Networks.BinarySearch(network) >= 0);

    /// <summary>Returns the members that the node sees in one of its selected networks.</summary>
    public TagSight SightIn(NetworkId network) => Sights.IsEmpty ? TagSight.All : Sights[Networks.BinarySearch(network)];

    /// <summary>Returns true when the node sees a stored member of one of its selected networks. The node can be among the members that it sees.</summary>
    public bool Sees(NetworkId network, NodeId member) => IsConnectedTo(network, member) && !Collides(network, member);

    /// <summary>Returns true when the node would see a member whatever its address.</summary>
    public bool IsConnectedTo(NetworkId network, NodeId member) => Peering.Sees(state.Tables, SightIn(network), network, member);

    /// <summary>Returns the selected networks in which the node sees a member. The result is equal for all views with one <see cref="PeerSight"/>.</summary>
    public SeenNode See(NodeId member)
    {
        var seen = new SeenNode(member);
        foreach (var network in NetworksIncluding(member))
        {
            if (Sees(network, member)) seen = seen.With(network);
        }

        return seen;
    }

    /// <summary>Returns true when the node would see a member of its networks if that were neither expired nor suspended.</summary>
    public bool SeesTagsOf(NodeId member)
    {
        if (Sights.IsEmpty) return true;
        foreach (var network in NetworksIncluding(member))
        {
            if (Peering.HasSeenTag(state.Tables, SightIn(network), network, member)) return true;
        }

        return false;
    }

    /// <summary>Returns a peer; null for any other node.</summary>
    public Peer? Find(NodeId id) => Describe(id, NetworksWith(id));

    /// <summary>Returns the node itself in the form of a peer; null when it has no selected network.</summary>
    public Peer? FindSelf() => Describe(selection.Node, Networks);

    /// <summary>Returns true when a value is selected, and the node may read it of its peers. The answer is the same for each peer.</summary>
    public bool Shows(Scope scope, string name) => FindSelected(name)?.Readers is { } level
        && (level is ValueAccess.Peers or ValueAccess.Viewers
            || (scope.Network is { } network && Access.Grants(state.Tables, Actor.ForNode(selection.Node), network, level)));

    /// <summary>Returns the node's own membership of one of its networks.</summary>
    public Member OwnMember(NetworkId network) => state.Tables.TryGetMember(network, selection.Node, out var member) ? member : default;

    /// <summary>
    /// Returns true for a member that had expired before the node joined. It has never been a peer, although it may still wait for its removal.
    /// </summary>
    public bool IsStranger(NetworkId network, NodeId id) =>
        state.Tables.Ends.IsExpired(network, id) && ClusterClock.DateOf(state.Header, state.Tables.Ends.EndOf(network, id)) <= OwnMember(network).JoinedAt;

    /// <summary>Returns the peers after an id, in ascending order. The page has at least one peer, if there is one.</summary>
    public Page<Peer, NodeId> List(NodeId after, int? limit, int bytes = PageBytes)
    {
        var max = Math.Clamp(limit ?? PageItemsMax, 1, PageItemsMax);
        var peers = ImmutableArray.CreateBuilder<Peer>();
        foreach (var id in FirstAfter(after, max + 1))
        {
            if (peers.Count == max || (bytes <= 0 && peers.Count > 0)) return new(peers.ToImmutable(), peers[^1].Node);
            peers.Add(Find(id)!);
            bytes -= BytesOf(peers[^1]);
        }

        return new(peers.DrainToImmutable(), null);
    }

    /// <summary>Returns all peers after an id, in ascending order.</summary>
    public Page<Peer, NodeId> ListAll(NodeId after) => new([.. FirstAfter(after, state.Tables.Nodes.Count).Select(id => Find(id)!)], null);

    private static int BytesOf(SharedNetwork shared) => RecordBytes + shared.Tags.Sum(tag => tag.Length) + (shared.Name?.Length ?? 0);

    private bool Collides(NetworkId network, NodeId member) =>
        !Colliding.IsEmpty && Addresses.NumberOf(state.Tables, Plan!, network, member) is { } number
        && Colliding.BinarySearch(new(number, member, network)) >= 0;

    private SharedNetwork Describe(NetworkId network, NodeId id, in Member member)
    {
        var shared = new SharedNetwork(network, member.Role, member.Tags);
        if (!selection.IsOfMachine) return shared;
        shared = shared with { Name = state.Tables.Machines.Names.GetValueOrDefault(new(id, network)) };
        if (Plan is not { } plan) return shared;
        var isShown = id == selection.Node ? ShowsOwn(plan.ValueName) : Shows(Scope.Of(network, id), plan.ValueName);
        return shared with { Plan = plan, Number = isShown ? Addresses.NumberOf(state.Tables, plan, network, id) : null };
    }

    private IEnumerable<NetworkId> NetworksIncluding(NodeId member) => member == selection.Node ? Networks : NetworksWith(member);

    // Each page of each stream has its own view, so the usual case allocates nothing.
    private ImmutableArray<TagSight> FindSights()
    {
        foreach (var network in Networks)
        {
            if (Peering.HasRules(state.Tables, network) || state.Tables.IsIsolated(network, selection.Node))
                return ImmutableArray.CreateRange(Networks, static (one, view) => Peering.SightOf(view.State.Tables, one, view.Selection.Node), this);
        }

        return [];
    }

    private bool ShowsOwn(string name) => FindSelected(name) is { Readers: not ValueAccess.Admins };

    private ValueDeclaration? FindSelected(string name)
    {
        var declaration = selection.Includes(name) ? state.Tables.Values.DeclarationOf(name) : null;
        return declaration is { Quiet: true } && selection.IsOfMachine ? null : declaration;
    }

    private Peer? Describe(NodeId id, IEnumerable<NetworkId> shared)
    {
        var networks = ImmutableArray.CreateBuilder<SharedNetwork>(1);
        foreach (var network in shared)
        {
            if (id != selection.Node && !Sees(network, id)) continue;
            if (state.Tables.TryGetMember(network, id, out var member)) networks.Add(Describe(network, id, member));
        }

        if (networks.Count == 0 || !state.Tables.TryGetNode(id, out var node)) return null;
        var (values, bytes) = (ImmutableArray.CreateBuilder<StoredValue>(0), 0);
        for (var i = -1; i < networks.Count && bytes <= ValueBytesMax && !selection.Names.IsEmpty; i++)
        {
            var scope = i < 0 ? Scope.Of(id) : Scope.Of(networks[i].Network, id);
            var (from, to) = ValueKey.RangeOf(scope);
            foreach (var (key, row) in state.Tables.Values.Rows.Between(from, to))
            {
                if (!(id == selection.Node ? ShowsOwn(key.Name) : Shows(scope, key.Name))) continue;
                var value = new StoredValue(scope, key.Name, row.Content, row.Revision);
                if ((bytes += BytesOf(value)) <= ValueBytesMax) values.Add(value);
            }
        }

        return new(id, node.PublicKey, networks.DrainToImmutable(), values.DrainToImmutable()) { IsTruncated = bytes > ValueBytesMax };
    }

    // No index orders the members of a network by id, so the method reads all of them. Most of them cost only two comparisons.
    private SortedSet<NodeId> FirstAfter(NodeId after, int count)
    {
        var (first, bound) = (new SortedSet<NodeId>(), new NodeId(uint.MaxValue));
        foreach (var network in Networks)
        {
            var (from, to) = Ranges.ByJoin(network);
            foreach (var (_, id) in state.Tables.MembersByJoin.Between(from, to))
            {
                if (id <= after || id >= bound || id == selection.Node || !Sees(network, id)) continue;
                if (first.Add(id) && first.Count > count) first.Remove(bound = first.Max);
            }
        }

        return first;
    }
}
