using Membership.Protocol.Machines;
using Membership.Registry.Requests;
using Membership.Replication;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Http;

/// <summary>Tells the authentication which requests follow peers. The error code of their rejection decides whether an agent drops its peers.</summary>
internal static class PeerRequests
{
    /// <summary>The metadata of a host's route for peers.</summary>
    public static object Route { get; } = new();

    /// <summary>Returns true when a request resumes a peer list from another registry.</summary>
    /// <remarks>
    /// A host's own route may also forward cursors. But its event ids can be anything, so there they can only change the code of a rejection.
    /// </remarks>
    public static bool IsForOtherRegistry(HttpContext context, MembershipReplica replica, bool isSignerKnown) =>
        (!isSignerKnown || IsForPeers(context)) && ForeignCursors.Includes(context.Request.Headers[MachineHeaders.Cursor], replica);

    /// <summary>Returns true when a node resumes a list, but has lost a membership, a role or a tag that the route requires.</summary>
    /// <remarks>
    /// An agent enrols again whenever it is told that it has lost access. So a node without a cursor, which may be awaiting approval, gets a plain 403.
    /// </remarks>
    public static bool HasLostAccess(HttpContext context) =>
        IsForPeers(context) && context.Request.Headers.ContainsKey(MachineHeaders.Cursor) && MemberChecks.HasFailed(context);

    /// <summary>Returns true for a request that opens a peer stream.</summary>
    public static bool IsForPeers(HttpContext context) => context.GetEndpoint()?.Metadata.Contains(Route) is true;
}
