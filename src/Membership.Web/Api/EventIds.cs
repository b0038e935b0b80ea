using System.Globalization;
using Membership.Protocol.Machines;
using Membership.Protocol.Requests;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Api;

/// <summary>The ids of server-sent events. An id has the cluster and the next revision, such as <c>ops:13</c>. For peers, it is the cursor.</summary>
internal static class EventIds
{
    /// <summary>Returns the line with the id of a page. An error and a page that reports discarded events have none.</summary>
    /// <remarks>Thousands of watchers receive the same page, so the method does not parse it. The cluster precedes the events, and the revision follows them.</remarks>
    public static byte[] LineOf(ReadOnlySpan<byte> page)
    {
        if (page.StartsWith("{\"type\":\"watch_peers_ok\""u8))
        {
            // The cursor follows the values of the peers, which may have the same key.
            var cursorKey = "\"cursor\":\""u8;
            var cursor = page[(page.LastIndexOf(cursorKey) + cursorKey.Length)..];
            return [.. "id: "u8, .. cursor[..cursor.IndexOf((byte)'"')], (byte)'\n'];
        }

        ReadOnlySpan<byte> clusterKey = "\"cluster\":\""u8, revisionKey = "\"next_revision\":"u8;
        if (page.IndexOf(clusterKey) is not (>= 0 and var first) || page.LastIndexOf(revisionKey) is not (>= 0 and var last)) return [];
        ReadOnlySpan<byte> cluster = page[(first + clusterKey.Length)..], revision = page[(last + revisionKey.Length)..];
        return [.. "id: "u8, .. cluster[..cluster.IndexOf((byte)'"')], (byte)':', .. revision[..revision.IndexOfAny(",}"u8)], (byte)'\n'];
    }

    /// <summary>Lets a watch continue after the event that the header names. Returns false for an id that no replica has sent.</summary>
    /// <remarks>A signature does not cover the header, so the header cannot move a watch before its <c>from_revision</c>.</remarks>
    public static bool TryResume(HttpRequest http, Request? request)
    {
        if (request?.Command is not (Watch or WatchPeers) || http.Headers[MachineHeaders.Cursor].ToString() is not { Length: > 0 } id) return true;
        if (request.Command is WatchPeers peers) request.Command = peers with { Cursor = id };
        if (request.Command is not Watch watch) return true;
        if (id.Split(':') is not [{ Length: > 0 } cluster, var number] || !ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var next))
            return false;
        request.Command = watch with { FromRevision = ulong.Max(watch.FromRevision, next), HistoryOf = cluster };
        return true;
    }
}
