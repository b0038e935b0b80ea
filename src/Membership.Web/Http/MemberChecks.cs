using Membership.Registry.Requests;
using Membership.Replication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Http;

/// <summary>The conditions that the authorization of a request has checked against the replica's state.</summary>
/// <remarks>Each check adds itself. So a stream finds the requirements of its route, of its groups and of named or fallback policies alike.</remarks>
internal sealed class MemberChecks
{
    private readonly List<MemberCondition> _passed = [];
    private bool _hasFailed;

    /// <summary>Returns true when a condition holds, and notes the result. The authentication of the request has confirmed the state.</summary>
    public static bool Run(HttpContext context, MemberCondition condition)
    {
        var checks = context.Features.Get<MemberChecks>() ?? new();
        context.Features.Set(checks);
        var holds = MemberCondition.AllHold([condition], ReplicaOf(context));
        if (holds) checks._passed.Add(condition);
        else checks._hasFailed = true;
        return holds;
    }

    /// <summary>Returns the conditions under which a request was admitted.</summary>
    public static IReadOnlyList<MemberCondition> PassedBy(HttpContext context) =>
        context.Features.Get<MemberChecks>()?._passed ?? (IReadOnlyList<MemberCondition>)[];

    /// <summary>Returns true when these conditions hold in the present state.</summary>
    public static bool StillHold(HttpContext context) => MemberCondition.AllHold(PassedBy(context), ReplicaOf(context));

    /// <summary>Returns true when the caller has failed a check.</summary>
    public static bool HasFailed(HttpContext context) => context.Features.Get<MemberChecks>()?._hasFailed is true;

    private static MembershipReplica ReplicaOf(HttpContext context) => context.RequestServices.GetRequiredService<MembershipReplica>();
}
