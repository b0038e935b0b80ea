using Membership.Events;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>The dates and lifetimes that the events of a history have announced, in seconds. A node counts as a member of the backbone.</summary>
internal sealed class PromisedExpiries
{
    private readonly Dictionary<NodeAddress, long?> _dates = [];
    private readonly Dictionary<NodeAddress, long?> _imposedDates = [];
    private readonly Dictionary<NodeId, uint> _lifetimes = [];
    private readonly Dictionary<NodeId, uint> _imposedLifetimes = [];

    /// <summary>Returns the earlier of the dates of a membership and of its node.</summary>
    public long? DateOf(NodeAddress member) => new[] { OwnDateOf(member), OwnDateOf(new(NetworkId.Backbone, member.Node)) }.Min();

    public long? OwnDateOf(NodeAddress member) => _dates.GetValueOrDefault(member);

    /// <summary>Returns the date that another caller or a join key has set.</summary>
    public long? ImposedDateOf(NodeAddress member) => _imposedDates.GetValueOrDefault(member);

    /// <summary>Returns the lifetime of an ephemeral node; 0 for other nodes.</summary>
    public uint LifetimeOf(NodeId node) => _lifetimes.GetValueOrDefault(node);

    public uint ImposedLifetimeOf(NodeId node) => _imposedLifetimes.GetValueOrDefault(node);

    public void Note(Step step, AppliedEvent applied)
    {
        switch (applied.Event)
        {
            case NetworkJoined joined:
                _dates[new(joined.Network, joined.Node)] = _imposedDates[new(joined.Network, joined.Node)] = null;
                break;
            case MemberExpirySet set:
                var member = new NodeAddress(set.Network, set.Target);
                _dates[member] = set.ExpiresAt == 0 ? null : set.ExpiresAt;
                if (!applied.Actor.Is(set.Target) || step.Had<JoinWithKey>(Code.Ok)) _imposedDates[member] = _dates[member];
                break;
            case NodeExpirySet set:
                _dates[new(NetworkId.Backbone, set.Node)] = set.ExpiresAt == 0 ? null : set.ExpiresAt;
                break;
            case NodeEphemeralSet set:
                _lifetimes[set.Node] = set.LifetimeS;
                if (!applied.Actor.Is(set.Node)) _imposedLifetimes[set.Node] = set.LifetimeS;
                break;
        }
    }
}
