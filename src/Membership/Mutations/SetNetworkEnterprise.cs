using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_network_enterprise</c>: sets the enterprise flag. Members keep their roles.</summary>
/// <param name="Network">The network.</param>
/// <param name="Enterprise">The new value of the flag.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetNetworkEnterprise(NetworkId Network, bool Enterprise) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetNetworkEnterprise;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Network);
        w.Write(Enterprise);
    }

    internal static SetNetworkEnterprise Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNetworkId(), r.ReadBoolean());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var code and not Code.Ok) return code;
        if (!c.State.TryGetNetwork(Network, out var network)) return Code.NetworkNotFound;
        if (!Enterprise && network.JoinRule.HasInvites()) return Code.CannotDisable;

        if (network.Enterprise == Enterprise) return Code.Ok;
        c.State.ChangeNetwork(network with { Enterprise = Enterprise });
        c.Emit(new NetworkEnterpriseChanged(Network, Enterprise, c.State.CountMembers(Network)));
        return Code.Ok;
    }
}
