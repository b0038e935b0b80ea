using Membership.Protocol.Requests;
using Membership.Replication;

namespace Membership.Registry.Requests;

/// <summary>
/// The order of requests as the handlers see it. This base class imposes no order. <see cref="ConnectionOrder"/> keeps
/// the order of a connection to the port.
/// </summary>
internal class RequestOrder
{
    /// <summary>The order of HTTP, of a host's own endpoint, and of calls within the process.</summary>
    public static RequestOrder None { get; } = new();

    /// <summary>The revision of the latest change. Later reads return a state that is at least as new.</summary>
    public virtual ulong Revision => 0;

    /// <summary>Returns true when the mutation must be rejected, because it would overtake an earlier one that the client has to retry.</summary>
    public virtual bool Rejects(Request mutation) => false;

    /// <summary>Returns the lane that proposes the mutation after the earlier ones; null when it needs none.</summary>
    public virtual ProposalLane? LaneOf(PipelineSlot slot, MembershipReplica replica) => null;

    /// <summary>Records the outcome of a proposed mutation.</summary>
    public virtual void Record(Request mutation, PipelineSlot slot, in Outcome outcome)
    {
    }
}
