using System.Diagnostics;
using System.Globalization;
using Membership.Replication.Telemetry;
using Membership.Replication.Watch;

namespace Membership.Replication.Jobs;

/// <summary>Delivers events to a subscriber during one leadership.</summary>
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

    private readonly string _name = retries.Name;
    private readonly CancellationToken _ended = leadership.Ended;
    private readonly DeliveryLease _lease = new(replica, leadership);
    private SubscriptionCursor _cursor;
    private long _savedAt;

    // The first revision that is not handled completely. It is beyond every revision until the first event waits.
    private ulong _open = ulong.MaxValue;

    private string History => replica.Read(0, static (state, _) => $"{state.ClusterId}.{state.FoundingId:x16}");

    /// <summary>Delivers events until the leadership ends.</summary>
    /// <exception cref="InvalidOperationException">The cluster did not store the cursor.</exception>
    public async Task RunAsync()
    {
        await ChangeAsync(new DeclareValue(new(SubscriptionCursor.NameOf(_name)) { Quiet = true }), leadership.Fence).ConfigureAwait(false);
        var store = replica.Engine.Store;
        retries.Watch.ReportBacklog(() => Volatile.Read(ref _open) is var open && store.Revision is var last && last >= open ? (long)(last - open + 1) : 0);
        await _lease.OutlastFormerAsync().ConfigureAwait(false);
        while (true)
        {
            _cursor = await replica.ReadAsync(_name, SubscriptionCursor.Read, _ended).ConfigureAwait(false);
            _savedAt = time.GetTimestamp();
            while (await DeliverNextAsync().ConfigureAwait(false) is { } next && await TrySaveAsync(next).ConfigureAwait(false))
                Volatile.Write(ref _open, next);
        }
    }

    // Returns the next revision; null when a restart has replaced the cursor.
    private async Task<ulong?> DeliverNextAsync()
    {
        if (_cursor.Next is not { } next) return await ReportGapAsync(from: 0).ConfigureAwait(false);
        await replica.WaitForEventsAsync(next, _ended).ConfigureAwait(false);
        Volatile.Write(ref _open, next);
        var page = replica.ReadEvents(next, PageLength, static _ => true);
        return page.OldestRevision is null ? await DeliverAsync(page).ConfigureAwait(false) : await ReportGapAsync(next).ConfigureAwait(false);
    }

    private async Task<ulong?> DeliverAsync(EventPage page)
    {
        var (revision, place, prefix) = (0UL, 0, "");
        foreach (var applied in page.Events)
        {
            if (applied.Revision != revision)
            {
                (revision, place, prefix) = (applied.Revision, 0, replica.Read(applied.Revision, static (state, at) => state.DeliveryPrefixOf(at)));
                Volatile.Write(ref _open, revision);
                if (time.GetElapsedTime(_savedAt) >= SaveInterval && !await TrySaveAsync(revision).ConfigureAwait(false)) return null;
            }

            var id = string.Create(CultureInfo.InvariantCulture, $"{prefix}:{revision}:{place++}");
            if (!filter.Selects(applied)) continue;
            var delivery = new Delivery(id, AffectedNetworks.Name(applied, filter.Network)) { History = History, Term = leadership.Term };
            if (!await TryCallAsync(revision, subscriber => subscriber.HandleAsync(delivery, _ended)).ConfigureAwait(false)) return null;
            replica.Meter.SubscriptionEvents.Add(1, retries.Tag);
        }

        return page.NextRevision;
    }

    private async Task<ulong?> ReportGapAsync(ulong from)
    {
        var state = replica.State;
        var gap = new DeliveryGap(from, state) { History = History, Term = leadership.Term };
        if (from > 0) replica.Meter.SubscriptionGaps.Add(1, retries.Tag);
        return await TryCallAsync(from, subscriber => subscriber.HandleGapAsync(gap, _ended)).ConfigureAwait(false) ? state.Revision + 1 : null;
    }

    // A restart also ends the repetitions of a call that keeps failing.
    private async Task<bool> TryCallAsync(ulong revision, Func<ISubscriber, Task> handle)
    {
        var (isRepeated, isRestarted) = (false, false);
        await retries.RunAsync(AttemptAsync, _ended).ConfigureAwait(false);
        return !isRestarted;

        async Task AttemptAsync()
        {
            isRestarted = isRepeated && replica.Read(_name, SubscriptionCursor.Read).StoredAt > _cursor.StoredAt;
            if (isRestarted) return;
            isRepeated = true;
            await _lease.HoldAsync().ConfigureAwait(false);
            using var span = TraceSpan.Start("membership.deliver", ActivityKind.Consumer, replica.Meter.Changes.Find(revision));
            span.Activity?.SetTag(MembershipTelemetry.JobTag, _name).SetTag("membership.revision", (long)revision);
            await retries.Watch.CallAsync(revision, () => call(handle)).ConfigureAwait(false);
        }
    }

    private async Task<bool> TrySaveAsync(ulong next)
    {
        var outcome = await ChangeAsync(SubscriptionCursor.MoveTo(_name, next), leadership.Fence, _cursor.IsUnchanged(_name)).ConfigureAwait(false);
        (_cursor, _savedAt) = (new(next, outcome.Revision), time.GetTimestamp());
        return outcome.IsOk;
    }

    // Returns a success, or the failure of a condition after the first one, which is the fence.
    private async Task<Outcome> ChangeAsync(Mutation change, params Condition[] conditions)
    {
        var outcome = await replica.ProposeAsync(new RunTransaction([change]) { Conditions = [.. conditions] }, Actor.Admin(), _ended).ConfigureAwait(false);

        // Another replica leads, and this one is about to learn it.
        if (outcome.Transaction?.FailedCondition == 0) await Task.Delay(Timeout.InfiniteTimeSpan, time, _ended).ConfigureAwait(false);
        return outcome.Code is Code.Ok or Code.ConditionFailed
            ? outcome
            : throw new InvalidOperationException($"The cluster did not store the cursor: {outcome.Code.ToText()}.");
    }
}
