using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Membership.Replication;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Dashboard;

/// <summary>
/// Sends changes to an open page: <c>cluster</c> with the status of the replicas, <c>events</c> with applied events, and <c>gone</c> when events were skipped.
/// The id of each message with events is their last revision. After a disconnect, a browser continues from that revision.
/// A poll begins with <c>source</c>, and ends when it has sent what is new.
/// </summary>
/// <remarks>
/// <see cref="MembershipReplica.WatchAsync"/> replaces discarded events by the whole present state, which may have millions of members. A page itself requests
/// the records that it shows, so this class only reports that events were skipped.
/// </remarks>
internal sealed class DashboardFeed(Lazy<MembershipReplica> replica, ClusterPoller pulse, TokenLabels tokens)
{
    private const int EventsMax = 100;
    private const int MessagesPerPoll = 5;

    // A page that is behind by this number of revisions receives only the last events, because neither readers nor browsers can follow all of them.
    private const ulong BehindMax = 500;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Guid _run = Guid.NewGuid();

    /// <summary>
    /// Returns the last revision that the page has received; null for a new page. The revision is in a header that the browser adds, or else in the address.
    /// </summary>
    public static ulong? ReadLastSeen(HttpRequest request, ulong? after) =>
        ulong.TryParse(request.Headers["Last-Event-ID"].ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var last) ? last : after;

    /// <param name="lastSeen">The last revision that the page has received.</param>
    /// <param name="isPoll">True to end the response instead of waiting for changes.</param>
    /// <param name="hasAccess">Returns whether the reader still has access. The reader's token or membership may have been removed.</param>
    /// <param name="stopping">Cancelled when the application stops.</param>
    /// <param name="token">Cancelled when the page is closed.</param>
    public async IAsyncEnumerable<SseItem<string>> RunAsync(
        ulong? lastSeen, bool isPoll, Func<bool> hasAccess, CancellationToken stopping, [EnumeratorCancellation] CancellationToken token)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stopping, token);

        // A person reads the page, so it is refreshed in real time.
        using var timer = new PeriodicTimer(Interval, TimeProvider.System);
        ClusterView? shown = null;
        var from = FirstRevision(lastSeen);
        var status = replica.Value.Status;
        if (isPoll) yield return Item(DashboardJson.Default.FeedSource, new(status.ClusterId, status.ReplicaId, _run), "source");
        var messages = 0;
        do
        {
            var latest = pulse.Latest;
            var events = ReadNextEvents(ref from);

            // The check follows the read, so that a reader gets no event from after the end of its access.
            if (!hasAccess()) yield break;
            if (latest is not null && latest != shown) yield return Item(DashboardJson.Default.ClusterView, shown = latest, "cluster");
            if (events is { } item) yield return item;
            else if (isPoll) yield break;
        }
        while (isPoll ? ++messages < MessagesPerPoll : await NextAsync(timer, ends.Token));
    }

    // Returns null when there are no new events, and while the state is unavailable.
    private SseItem<string>? ReadNextEvents(ref ulong from)
    {
        try
        {
            var present = replica.Value.Revision;
            var first = present >= BehindMax + from ? present - EventsMax + 1 : from;
            var page = replica.Value.ReadEvents(first, EventsMax, static _ => true);
            if (page.OldestRevision is { } oldest) first = oldest;
            if (first != from)
            {
                var gone = new SkippedEvents(from, first - 1);
                from = first;
                return Item(DashboardJson.Default.SkippedEvents, gone, "gone", first - 1);
            }

            from = page.NextRevision;
            if (page.Events.IsEmpty) return null;
            return replica.Value.Read(page, (state, read) =>
            {
                var labels = tokens.Read();
                var events = read.Events.Select(EventView.Of).Select(view => view.With(new(state), labels));
                return Item(DashboardJson.Default.NewEvents, new(events), "events", read.NextRevision - 1);
            });
        }
        catch (ReplicaUnavailableException)
        {
            return null;
        }
    }

    // A new page shows the last events, not the first.
    private ulong FirstRevision(ulong? lastSeen)
    {
        if (lastSeen is { } last && last < ulong.MaxValue) return last + 1;
        var present = replica.Value.Status.Revision;
        return present > EventsMax ? present - EventsMax + 1 : 1;
    }

    private static async ValueTask<bool> NextAsync(PeriodicTimer timer, CancellationToken token)
    {
        try
        {
            return await timer.WaitForNextTickAsync(token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private static SseItem<string> Item<T>(JsonTypeInfo<T> format, T data, string type, ulong? revision = null) =>
        new(JsonSerializer.Serialize(data, format), type) { EventId = revision?.ToString(CultureInfo.InvariantCulture) };
}
