using Membership.Protocol.Machines;
using Membership.Registry.Requests;
using Membership.Replication;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Http;

/// <summary>Tells the authentication which requests follow peers. The code of their refusal decides whether an agent drops its peers.</summary>
internal static class PeerRequests
{
    /// <summary>The metadata of a host's route for peers.</summary>
    public static object Route { get; } = new();

    /// <summary>Returns true when a request resumes a list of another registry.</summary>
    /// <remarks>A host's own route may also pass cursors on. But its ids can be anything, so they may change only the code of a refusal.</remarks>
    public static bool IsForOtherRegistry(HttpContext context, MembershipReplica replica, bool isSignerKnown) =>
        (!isSignerKnown || IsForPeers(context)) && ForeignCursors.Includes(context.Request.Headers[MachineHeaders.Cursor], replica);

    /// <summary>Returns true when a node resumes a list, but has lost a membership, a role or a tag that the route requires.</summary>
    /// <remarks>An agent enrols again after each end of its access. So a node without a list, which may wait for an approval, is merely forbidden.</remarks>
    public static bool HasLostAccess(HttpContext context) =>
        IsForPeers(context) && context.Request.Headers.ContainsKey(MachineHeaders.Cursor) && MemberChecks.HasFailed(context);

    /// <summary>Returns true for a request that opens a peer stream.</summary>
    public static bool IsForPeers(HttpContext context) => context.GetEndpoint()?.Metadata.Contains(Route) is true;
}
