using Membership.Registry.Admission;
using Membership.Registry.Wire;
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
        listen.Use(next => async connection =>
        {
            var evict = () => connection.Abort(new(SourceLimits.Evicted));
            if (!limits.Value.TryConnect(WireEndpoint.AddressOf(connection), out var lease, evict, mayUseReserve: true))
            {
                connection.Abort(new ConnectionAbortedException("There are too many connections."));
                return;
            }

            using var counted = lease is null ? null : new ConnectionLease(limits.Value, lease);
            connection.Features.Set(counted);
            if (connection.Features.Get<IConnectionHeartbeatFeature>() is { } heartbeat)
                connection.Features.Set<IConnectionHeartbeatFeature>(new StreamHeartbeat(heartbeat));
            if (lease is { IsInReserve: false } && !await limits.Value.WaitForTurnAsync(connection, limits.Value.WebArrivals)) return;
            await next(connection);
        });
        return listen;
    }
}
