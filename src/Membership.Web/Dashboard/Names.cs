using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A node that another record refers to. The name is the machine's, and the external id that of its person. Each is null for none.</summary>
internal sealed record NodeLabel(uint Id, string? Name, string? ExternalId)
{
    /// <summary>Returns the name, or else says whose machine it is; null if the node has neither.</summary>
    public string? ToText() => Name ?? (ExternalId is null ? null : $"external id {ExternalId}");
}

/// <summary>Finds the names of nodes and networks in the present state.</summary>
internal readonly record struct Names(MembershipState State)
{
    /// <summary>Returns the name of a member. For the backbone, returns the name that the node has in the first network in which it has one.</summary>
    public static NameKey? Find(in Tables t, NetworkId network, NodeId node)
    {
        if (!network.IsBackbone) return t.Machines.Names.TryGetValue(new(node, network), out var own) ? new(own, network) : null;
        var (from, to) = Ranges.OfNode(node);
        foreach (var (member, name) in t.Machines.Names.Between(from, to))
        {
            if (t.IsLive(member)) return new(name, member.Network);
        }

        return null;
    }

    /// <summary>A machine chooses its own name in any other network, so only the backbone stands for all of them.</summary>
    public NodeLabel OfNode(NetworkId network, NodeId id)
    {
        if (!State.Tables.TryGetNode(id, out var node)) return new(id.Value, null, null);
        return new(id.Value, Find(State.Tables, network, id)?.Name, node.ExternalId.Length > 0 ? node.ExternalId : null);
    }

    /// <summary>Says which node has or had a key; null for none. A machine's enrolment has its key as the actor.</summary>
    public string? OfKey(PublicKey key) => State.Tables.KeyHolders.TryGetValue(key, out var holder) ? $"node {holder.Node}" : null;

    /// <summary>Returns null for an unknown network.</summary>
    public string? OfNetwork(NetworkId id) => new Viewer(State, Actor.Admin()).GetNetwork(id).Answer?.Name;
}
