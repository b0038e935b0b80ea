using System.Diagnostics;
using System.Globalization;
using Membership.Queries;
using Membership.Replication.Telemetry;
using Membership.Replication.Watch;

namespace Membership.Replication.Jobs;

/// <summary>Delivers events to a subscriber during one leadership. The cursor is a quiet value of the cluster, so the next leader continues from it.</summary>
/// <param name="replica">The replica.</param>
/// <param name="leadership">The leadership.</param>
/// <param name="filter">Selects the events.</param>
/// <param name="retries">Has the name of the subscription, and repeats the calls of the subscriber.</param>
/// <param name="call">Runs a function on the subscriber.</param>
/// <param name="time">The clock.</param>
internal sealed class Subscription(
    MembershipReplica replica, Leadership leadership, WatchFilter filter, JobRetries retries, Func<Func<ISubscriber, Task>, Task> call, TimeProvider time)
{
    private const int PageLength = 256;

    // A slow subscriber needs a long time for a page. The cursor is saved within the page, so that the next leader repeats little.
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private readonly string _cursor = CursorOf(retries.Name);
    private readonly string _cluster = replica.Status.ClusterId;
    private readonly CancellationToken _ended = leadership.Ended;
    private long _savedAt;

    // The first revision that is not handled completely. It is beyond every revision until the first event waits.
    private ulong _open = ulong.MaxValue;

    /// <summary>Returns the name of the value that holds the first revision that a subscription has not handled.</summary>
    public static string CursorOf(string name) => $"subscription.{name}";

    /// <summary>Delivers events until the leadership ends.</summary>
    /// <exception cref="InvalidOperationException">The cluster did not store the cursor.</exception>
    public async Task RunAsync()
    {
        var next = await OpenAsync().ConfigureAwait(false);
        var store = replica.Engine.Store;
        retries.Watch.ReportBacklog(() => Volatile.Read(ref _open) is var open && store.Revision is var last && last >= open ? (long)(last - open + 1) : 0);
        while (true)
        {
            await replica.WaitForEventsAsync(next, _ended).ConfigureAwait(false);
            Volatile.Write(ref _open, next);
            var page = replica.ReadEvents(next, PageLength, static _ => true);
            next = page.OldestRevision is null ? await DeliverAsync(page).ConfigureAwait(false) : await ReportGapAsync(next).ConfigureAwait(false);
            Volatile.Write(ref _open, next);
            await SaveAsync(next).ConfigureAwait(false);
        }
    }

    private async Task<ulong> OpenAsync()
    {
        await ChangeAsync(new DeclareValue(new(_cursor) { Quiet = true })).ConfigureAwait(false);
        var stored = await replica.ReadAsync(_cursor, static (state, name) => new Viewer(state, Actor.Admin()).GetValue(Scope.Cluster, name).Answer, _ended).ConfigureAwait(false);
        _savedAt = time.GetTimestamp();
        return stored is null ? 1 : ulong.Parse(stored.Content.Bytes.Span, CultureInfo.InvariantCulture);
    }

    private async Task<ulong> DeliverAsync(EventPage page)
    {
        var (revision, place) = (0UL, 0);
        foreach (var applied in page.Events)
        {
            if (applied.Revision != revision)
            {
                (revision, place) = (applied.Revision, 0);
                Volatile.Write(ref _open, revision);
                if (time.GetElapsedTime(_savedAt) >= SaveInterval) await SaveAsync(revision).ConfigureAwait(false);
            }

            var delivery = new Delivery(string.Create(CultureInfo.InvariantCulture, $"{_cluster}:{revision}:{place++}"), applied);
            if (!filter.Selects(applied)) continue;
            await CallAsync(revision, subscriber => subscriber.HandleAsync(delivery, _ended)).ConfigureAwait(false);
            replica.Meter.SubscriptionEvents.Add(1, retries.Tag);
        }

        return page.NextRevision;
    }

    private async Task<ulong> ReportGapAsync(ulong from)
    {
        var gap = new DeliveryGap(from, replica.State);
        replica.Meter.SubscriptionGaps.Add(1, retries.Tag);
        await CallAsync(from, subscriber => subscriber.HandleGapAsync(gap, _ended)).ConfigureAwait(false);
        return gap.State.Revision + 1;
    }

    private Task CallAsync(ulong revision, Func<ISubscriber, Task> handle) => retries.RunAsync(
        async () =>
        {
            using var span = TraceSpan.Start("membership.deliver", ActivityKind.Consumer, replica.Meter.Changes.Find(revision));
            span.Activity?.SetTag(MembershipTelemetry.JobTag, retries.Name).SetTag("membership.revision", (long)revision);
            await retries.Watch.CallAsync(revision, () => call(handle)).ConfigureAwait(false);
        },
        _ended);

    // The cursor has a fixed length, so it can be replaced even when the values have reached their total size.
    private async Task SaveAsync(ulong next)
    {
        await ChangeAsync(new SetValue(Scope.Cluster, _cursor, next.ToString("D20", CultureInfo.InvariantCulture))).ConfigureAwait(false);
        _savedAt = time.GetTimestamp();
    }

    private async Task ChangeAsync(Mutation change)
    {
        var outcome = await replica.ProposeAsync(new RunTransaction([change]) { Conditions = [leadership.Fence] }, Actor.Admin(), _ended).ConfigureAwait(false);

        // Another replica leads, and this one is about to learn it.
        if (outcome.Code == Code.ConditionFailed) await Task.Delay(Timeout.InfiniteTimeSpan, time, _ended).ConfigureAwait(false);
        if (!outcome.IsOk) throw new InvalidOperationException($"The cluster did not store the cursor: {outcome.Code.ToText()}.");
    }
}
