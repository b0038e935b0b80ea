using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>Stores the host name that a machine has sent to the machine routes. It is not a command of the protocol.</summary>
internal sealed record ClaimHostName(NodeId Node, string HostName) : Mutation
{
    public override MutationKind Kind => MutationKind.ClaimHostName;

    internal override MutationSubject Subject => default;

    /// <summary>Returns a fault unless the name has 1 to 256 bytes, and no control character.</summary>
    internal static ShapeFault? CheckHostName(string? name) => name is "" ? new(Code.InvalidArgument, "host_name") : ShapeFault.Note(name, "host_name");

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? CheckHostName(HostName);

    internal override void WriteFields(ref FieldWriter w) => MachineRecordFormat.WriteClaim(ref w, Node, HostName);

    internal static ClaimHostName Read(ref FieldReader r)
    {
        var (node, hostName) = MachineRecordFormat.ReadClaim(ref r);
        return new(node, hostName);
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.IsRegistered(Node)) return Code.NodeNotFound;

        Activation.Claim(c, Node, HostName);
        return Code.Ok;
    }
}
