using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Http;

/// <summary>The facts about an HTTP connection that last longer than one request.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class HttpConnectionState
{
    private static readonly object Key = new();

    /// <summary>The system's timestamp of the first request that needed this state.</summary>
    public long SeenAt { get; } = TimeProvider.System.GetTimestamp();

    /// <summary>The last valid admin token; null for none. Its checks are not delayed while other clients at the same address guess tokens.</summary>
    public string? ValidToken { get; set; }

    /// <summary>Returns the state of the request's connection.</summary>
    public static HttpConnectionState Of(HttpContext context)
    {
        if (context.Features.Get<IConnectionItemsFeature>() is not { } connection) return new();

        // Kestrel creates the dictionary at its first use, without a lock. Two first requests on an HTTP/2 connection could each get their own.
        lock (connection)
            return (HttpConnectionState)(connection.Items.TryGetValue(Key, out var state) ? state! : connection.Items[Key] = new HttpConnectionState());
    }
}
