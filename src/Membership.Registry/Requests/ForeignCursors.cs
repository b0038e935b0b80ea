using Membership.Protocol.Answers;
using Membership.Queries;
using Membership.Replication;

namespace Membership.Registry.Requests;

/// <summary>Recognizes a consumer whose list of peers is from another registry, as after a start on an empty folder.</summary>
/// <remarks>
/// This registry knows nothing about the consumer's node, and may have given its id to another one. So the refusal precedes every answer about the node,
/// which the consumer would take for its removal, or for its peers.
/// </remarks>
internal static class ForeignCursors
{
    /// <summary>The answer. It names no field, because clients drop a cursor that is named as invalid.</summary>
    public static ErrorAnswer Refusal { get; } = new(Code.WrongCluster)
    {
        Detail = "the cursor is from a registry whose data this one lacks. Bring that data back, or begin without the cursor to move to this registry",
    };

    /// <summary>Returns true for a cursor of another registry. Confirm the state first, because a replica that has just joined has no history.</summary>
    public static bool Includes(string? text, MembershipReplica replica) =>
        text is not null && PeerCursor.TryParse(text, out var cursor) && replica.Read(cursor, static (state, shown) => shown.IsForeignTo(state));
}
