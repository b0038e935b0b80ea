using Membership.Replication;
using Membership.Replication.Watch;
using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>
/// Watches one replica after another, and continues each time from the last item. It must receive every event once and in order, or the present state in the place
/// of events that are gone.
/// </summary>
internal sealed class Watch(SimulatedCluster cluster, EventRecord record, GuestRules guests, WatchFilter filter)
{
    private readonly List<PresentItem> _present = [];
    private HistoryGone? _gone;
    private ulong _next;

    // The position in the record after the last event that was received or replaced by a state.
    private int _position;

    /// <summary>Returns whether the watch has received the selected events before a position of the record.</summary>
    public bool HasPassed(int position) => NextSelected() >= position;

    /// <summary>Watches until the run ends.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            await cluster.WaitAsync(10, 200);
            if (cluster.Chance.Pick(cluster.InUse).Life is not { Serves: true } life) continue;

            // The first events are often gone, so a watch from the beginning receives a state.
            if (cluster.Chance.OneIn(4)) _next = 0;
            try
            {
                await ReadAsync(life);
            }
            catch (ReplicaUnavailableException) when (!life.Serves)
            {
                cluster.Trace.Count("watches ended by a stop");
            }
        }
    }

    // The watch does not leave a silent replica, because that would hide a missed wake-up.
    private async Task ReadAsync(Life life)
    {
        (_position, _gone) = (record.PositionOf(_next), null);
        var items = life.Replica.WatchAsync(_next, filter).GetAsyncEnumerator();
        while (!cluster.Chance.OneIn(40))
        {
            var moving = items.MoveNextAsync().AsTask();
            if (await Task.WhenAny(life.Process.Killed, moving) != moving)
            {
                cluster.Trace.Count("watches ended by a crash");
                return;
            }

            if (!await moving) throw new ViolationException($"The watch at {life.Machine} has ended without a reason.");
            Check(items.Current, $"The watch at {life.Machine}");
            if (cluster.Chance.OneIn(30)) await cluster.WaitAsync(0, 500);
            if (life.Process.Killed.IsCompleted) return;
        }

        await items.DisposeAsync();
    }

    private void Check(WatchItem item, string who)
    {
        var next = _next;
        switch (item)
        {
            case EventItem { Applied: var applied } when _gone is null:
                _position = NextSelected();
                record.Require(_position++, applied, who);
                next = record.Events.ElementAtOrDefault(NextSelected())?.Revision == applied.Revision ? applied.Revision : applied.Revision + 1;
                cluster.Trace.Count("watched events");
                break;

            // The replica may have passed over events that the filter does not select.
            case HistoryGone gone when gone.NextRevision >= _next && HasPassed(record.PositionOf(gone.NextRevision)) && gone.OldestRevision > gone.NextRevision:
                (_gone, next) = (gone, gone.NextRevision);
                _present.Clear();
                break;
            case PresentItem part when _gone is not null:
                _present.Add(part);
                break;
            case PresentComplete { Revision: var revision } when revision == _gone?.PresentRevision && revision + 1 >= _next:
                if (filter.Actions.Count == 0) guests.Check(revision, _present);
                (_gone, _position, next) = (null, record.PositionOf(revision + 1), revision + 1);
                cluster.Trace.Count("states in watches");
                break;
            default:
                throw new ViolationException($"{who} has delivered {item} while it was at revision {_next}.");
        }

        if (item.NextRevision != next) throw new ViolationException($"{who} continues at revision {item.NextRevision} instead of {next}.");
        _next = next;
    }

    private int NextSelected()
    {
        var position = _position;
        while (position < record.Events.Count && filter.Actions.Count > 0 && !filter.Actions.Contains(record.Events[position].Event.Action)) position++;
        return position;
    }
}
