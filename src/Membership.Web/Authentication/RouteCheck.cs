using Membership.Registry;
using Membership.Registry.Telemetry;
using Membership.Replication.Telemetry;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Authentication;

/// <summary>The facts about a request's signer that decide which routes it may use.</summary>
/// <param name="Node">The node.</param>
/// <param name="KeyVersion">The version of the key that has signed.</param>
/// <param name="Standing"><see cref="Code.Ok"/> for an active member of any network, or else the code of the rejection.</param>
/// <param name="IsSuspended">True when the node itself is suspended, not only its memberships.</param>
internal sealed record Signer(NodeId Node, ulong KeyVersion, Code Standing, bool IsSuspended);

/// <summary>Decides whether an authenticated node may use the route of its request, and logs what the host must change if it should.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RouteCheck(ILogger<RegistryHandlers> logger)
{
    private static readonly Refusal Suspended = new(Code.Suspended, "The node is suspended. It can only renew its lease and follow its peers.");
    private static readonly Refusal NoMembership = new(Code.NotAMember, "The node is not a member of any network.");

    private static readonly Refusal NeedsHttps = new(Code.TlsRequired, $"This route needs HTTPS. {RequestOrigin.TlsRemedy}.");

    private readonly ILogger _logger = GuardedLoggers.Guard(logger);
    private readonly LogThrottle _lines = new(LogThrottle.ConnectionPause, TimeProvider.System);

    /// <summary>Returns the reason to reject the request; null for none.</summary>
    public Refusal? Run(HttpContext context, Signer signer)
    {
        var endpoint = context.GetEndpoint();
        var metadata = endpoint?.Metadata ?? EndpointMetadataCollection.Empty;
        if (metadata.Contains(RoutePolicy.NeedsTls) && CheckTls(context) is { } plaintext) return plaintext;
        if (signer.Standing == Code.Ok || metadata.Contains(RoutePolicy.AdmitsAnyNode)) return null;
        if (signer.IsSuspended) return Suspended;
        if (metadata.GetMetadata<AllowNonMembersAttribute>() is not null) return null;

        // Authentication can run before routing, and then runs again for the route.
        var route = (endpoint as RouteEndpoint)?.RoutePattern.RawText;
        if (route is not null && _lines.IsDue(route)) _logger.NonMemberRejected(signer.Node, route);
        return signer.Standing == Code.Suspended ? Suspended : NoMembership;
    }

    private Refusal? CheckTls(HttpContext context)
    {
        var source = RequestOrigin.SourceOf(context);
        if (source.MayCarrySecrets(context.RequestServices.GetRequiredService<RegistryHandlers>().Options)) return null;
        if (_lines.IsDue(nameof(NeedsHttps))) _logger.PlaintextRejected(source.Address!);
        return NeedsHttps;
    }
}
