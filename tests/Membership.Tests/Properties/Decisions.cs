using Membership.Events;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

/// <summary>Finds the settings of a member that a caller has made. It reads the requests of a history, so it does not trust the recorded setters.</summary>
internal sealed class Decisions(History history, NetworkId network, NodeId node)
{
    /// <summary>The step in which the node has last joined the network; null if it never has.</summary>
    public Step? Admission => history.Steps.FindLast(step =>
        step.Emitted<NetworkJoined>().Any(joined => IsMember(joined.Network, joined.Node))
        || step.Emitted<NetworkCreated>().Any(one => IsMember(one.Network, one.Creator)));

    public bool HasSetTags => SinceAdmission.Any(step =>
        step.Had<SetMemberTags>(Code.Ok, set => IsMember(set.Network, set.Target))
        || step.Had<AddMemberTags>(Code.Ok, add => IsMember(add.Network, add.Target))
        || step.Had<RemoveMemberTags>(Code.Ok, remove => IsMember(remove.Network, remove.Target)));

    public bool HasSetExpiry => SinceAdmission.Any(step => step.Had<SetMemberExpiry>(Code.Ok, set => IsMember(set.Network, set.Target)));

    /// <summary>A node that repeats its present lifetime decides nothing.</summary>
    public bool HasSetLifetime => history.Steps.Exists(step =>
        step.Had<SetNodeEphemeral>(Code.Ok, set => set.Node == node) && (step.Proposals[0].Actor.IsAdmin || step.Emitted<NodeEphemeralSet>().Any()));

    private IEnumerable<Step> SinceAdmission => history.Steps.Skip(Admission?.Earlier.Steps.Count ?? history.Steps.Count);

    private bool IsMember(NetworkId otherNetwork, NodeId otherNode) => otherNetwork == network && otherNode == node;
}
