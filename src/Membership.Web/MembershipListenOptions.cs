using Membership.Registry.Admission;
using Membership.Web.Http;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Microsoft.AspNetCore.Hosting;

/// <summary>Applies the registry's connection limits to a Kestrel endpoint.</summary>
public static class MembershipListenOptions
{
    /// <summary>
    /// Counts all of this endpoint's connections towards the registry's limits, and paces new ones so that a reconnect storm cannot delay Raft heartbeats.
    /// Excess connections are closed, apart from a few reserved for health checks. Without this call, only in-flight requests count, and idle connections are
    /// left to Kestrel's limits.
    /// </summary>
    /// <param name="listen">An endpoint that serves the HTTP API or the dashboard. Call this method before <c>UseHttps</c>.</param>
    /// <returns>The same options.</returns>
    public static ListenOptions UseMembershipLimits(this ListenOptions listen)
    {
        ArgumentNullException.ThrowIfNull(listen);
        return listen.UseLimits(new(() => HttpAdmission.LimitsOf(listen.ApplicationServices).Sources));
    }

    /// <summary>Counts every connection to this port towards the given limits.</summary>
    internal static ListenOptions UseLimits(this ListenOptions listen, Lazy<SourceLimits> limits)
    {
        var admission = new Lazy<ConnectionAdmission>(() => new(limits.Value, limits.Value.WebHandshakes));
        listen.Use(next => connection =>
        {
            // A host may apply the limits both to the endpoint defaults and to this endpoint.
            if (connection.Features.Get<ConnectionLease>() is not null) return next(connection);
            if (connection.Features.Get<IConnectionHeartbeatFeature>() is { } heartbeat)
                connection.Features.Set<IConnectionHeartbeatFeature>(new StreamHeartbeat(heartbeat));
            return admission.Value.AdmitAsync(connection, next, RejectAsync);
        });
        return listen;
    }

    private static Task RejectAsync(ConnectionContext connection)
    {
        connection.Abort(new(ConnectionAdmission.TooMany));
        return Task.CompletedTask;
    }
}
