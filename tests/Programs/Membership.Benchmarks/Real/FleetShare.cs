namespace Membership.Benchmarks.Real;

/// <summary>The nodes for which one caller acts. No two callers share a node, so each knows which changes succeed.</summary>
internal sealed class FleetShare
{
    private readonly Fleet _fleet;
    private readonly int _first;
    private readonly bool[] _hasJoined;

    private FleetShare(Fleet fleet, int first, int count)
    {
        _fleet = fleet;
        _first = first;
        _hasJoined = new bool[count];
    }

    /// <summary>The node of the caller itself.</summary>
    public int OwnNode => _first;

    /// <summary>Returns the share of a caller that acts for itself.</summary>
    public static FleetShare OfNode(Fleet fleet, int caller) => new(fleet, caller, 1);

    /// <summary>Returns an equal share of all nodes. The callers have numbers from 1.</summary>
    public static FleetShare OfCaller(Fleet fleet, int caller) => new(fleet, caller, 1 + ((fleet.Nodes - caller) / RealLoad.Clients));

    /// <summary>Draws a node, which joins its eleventh network or leaves it again.</summary>
    public (int Node, NetworkId Network, bool Joins) DrawChange()
    {
        var place = Random.Shared.Next(_hasJoined.Length);
        _hasJoined[place] = !_hasJoined[place];
        return (NodeAt(place), _fleet.NetworkOf(NodeAt(place), Fleet.NetworksOfNode), _hasJoined[place]);
    }

    public int DrawNode() => NodeAt(Random.Shared.Next(_hasJoined.Length));

    /// <summary>Draws a node and one of its ten networks.</summary>
    public (int Node, NetworkId Network, int Index) DrawMembership()
    {
        var node = DrawNode();
        var index = Random.Shared.Next(Fleet.NetworksOfNode);
        return (node, _fleet.NetworkOf(node, index), index);
    }

    /// <summary>Returns the network that a node changes.</summary>
    public NetworkId ChangedNetworkOf(int node) => _fleet.NetworkOf(node, Fleet.NetworksOfNode);

    private int NodeAt(int place) => _first + (place * RealLoad.Clients);
}
