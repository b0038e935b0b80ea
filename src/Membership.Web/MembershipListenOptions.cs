using Membership.Registry.Throttling;
using Membership.Registry.Wire;
using Membership.Web.Http;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Microsoft.AspNetCore.Hosting;

/// <summary>Applies the registry's limits for connections to a port of the web server.</summary>
public static class MembershipListenOptions
{
    /// <summary>
    /// Counts every connection to this port towards the registry's limits, even while it has no request. Without this call, only running requests count, and
    /// idle connections are limited by the web server alone. A connection above the limits is closed, except a few that are kept for health checks.
    /// New connections begin one at a time, so that a crowd of them does not delay the replica's heartbeats.
    /// </summary>
    /// <param name="listen">A port that serves the commands or the page. Call this method before <c>UseHttps</c>.</param>
    /// <returns>The same options.</returns>
    public static ListenOptions UseMembershipLimits(this ListenOptions listen)
    {
        ArgumentNullException.ThrowIfNull(listen);
        return listen.UseLimits(new(() => HttpAdmission.LimitsOf(listen.ApplicationServices).Sources));
    }

    /// <summary>Counts every connection to this port towards the given limits.</summary>
    internal static ListenOptions UseLimits(this ListenOptions listen, Lazy<SourceLimits> limits)
    {
        listen.Use(next => async connection =>
        {
            var evict = () => connection.Abort(new(SourceLimits.Evicted));
            if (!limits.Value.TryConnect(WireEndpoint.AddressOf(connection), out var lease, evict, mayUseReserve: true))
            {
                connection.Abort(new ConnectionAbortedException("There are too many connections."));
                return;
            }

            connection.Features.Set(lease);
            using (lease)
            {
                if (lease is { IsInReserve: false }) await limits.Value.Arrivals;
                await next(connection);
            }
        });
        return listen;
    }
}
