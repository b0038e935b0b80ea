using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>rename_network</c>: changes the name of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The new name. The current name is accepted and changes nothing.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenameNetwork(NetworkId Network, string Name, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RenameNetwork;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Text(Name, "name") ?? ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        w.Write(Name);
        w.Write(Node);
    }

    internal static RenameNetwork Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), r.ReadText(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (NetworkNames.Check(c, Name) is var name and not Code.Ok) return name;
        if (NetworkNames.IsTaken(c, Name, Network)) return Code.NameTaken;

        if (network.Name == Name) return Code.Ok;
        c.State.ChangeNetwork(network with { Name = Name });
        c.Emit(new NetworkRenamed(Network, network.Name, Name));
        return Code.Ok;
    }
}
