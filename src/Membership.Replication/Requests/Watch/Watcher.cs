using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using Membership.Events;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Watch;

/// <summary>Selects events to watch. An event must match every property that is set. The default selects all events.</summary>
public sealed record WatchFilter
{
    /// <summary>The network of the events; null for all.</summary>
    /// <remarks>
    /// This also selects <c>node.suspension_set</c> for a node that was a member at the time, and <c>cluster.time_corrected</c>. Both are delivered with this
    /// network's id, like all other events.
    /// </remarks>
    public NetworkId? Network { get; init; }

    /// <summary>A node that the events name in any role; null for all.</summary>
    public NodeId? Node { get; init; }

    /// <summary>The actions of the events, such as <c>network.joined</c>; empty for all but <see cref="RequestRecorded"/>.</summary>
    /// <exception cref="ArgumentException">An action does not exist.</exception>
    public IReadOnlySet<string> Actions
    {
        get;
        init => field = value.FirstOrDefault(action => !EventReader.IsAction(action)) is { } unknown
            ? throw new ArgumentException($"No event has the action '{unknown}'. The event reference lists the actions.", nameof(value))
            : value;
    } = FrozenSet<string>.Empty;

    /// <summary>Returns whether the filter selects this event.</summary>
    /// <remarks>The networks of a suspended node are known only for events that a replica has delivered.</remarks>
    public bool Selects(AppliedEvent applied)
    {
        ArgumentNullException.ThrowIfNull(applied);
        if (Actions.Count > 0 ? !Actions.Contains(applied.Event.Action) : applied.Event is RequestRecorded) return false;
        return (Network is null && Node is null) || Selects(EventSubjects.Of(applied.Event), applied.Event);
    }

    /// <summary>Returns whether the filter selects events with these subjects, if their action matches.</summary>
    internal bool Selects(in EventSubjects subjects, Event? unpacked)
    {
        if (Node is { } node && !subjects.Names(node)) return false;
        if (Network is not { } network) return true;
        return subjects.Network is { } named ? named == network : AffectedNetworks.Include(unpacked, network);
    }

    /// <summary>
    /// True when a consumer of these events also needs the nodes of the present state. <see cref="SelectsNetworks"/>, <see cref="SelectsMembers"/> and
    /// <see cref="SelectsInvites"/> are the same for networks, members and invites.
    /// </summary>
    internal bool SelectsNodes => Network is null && SelectsAny("node.", "identity.", "task_exec.");

    internal bool SelectsNetworks => Node is null && SelectsAny("network.");

    internal bool SelectsMembers => SelectsAny("network.", "member.", "member_tags.") || (Network is not null && SelectsAny("node.suspension_set"));

    internal bool SelectsInvites => SelectsAny("invite.");

    internal bool SelectsValues => SelectsAny("value.");

    private bool SelectsAny(params ReadOnlySpan<string> families)
    {
        if (Actions.Count == 0) return true;
        foreach (var family in families)
        {
            if (Actions.Any(action => action.StartsWith(family, StringComparison.Ordinal))) return true;
        }

        return false;
    }
}

/// <summary>Reads the events for one consumer. When the next events are gone, the consumer receives the present state instead.</summary>
internal sealed class Watcher(EventRing ring, MembershipStore store, WatchFilter filter, ReplicaMeter? meter = null)
{
    // The greatest number of events that are read at once for a consumer. A single revision with more events is still read as a whole.
    private const int PageLength = 256;

    public async IAsyncEnumerable<WatchItem> RunAsync(ulong from, [EnumeratorCancellation] CancellationToken token)
    {
        meter?.WatchConsumers.Add(1);
        try
        {
            await foreach (var item in ReadAsync(from, token).ConfigureAwait(false)) yield return item;
        }
        finally
        {
            meter?.WatchConsumers.Add(-1);
        }
    }

    private async IAsyncEnumerable<WatchItem> ReadAsync(ulong from, [EnumeratorCancellation] CancellationToken token)
    {
        while (true)
        {
            token.ThrowIfCancellationRequested();
            var page = ring.Read(from, PageLength, filter.Selects);
            if (page.OldestRevision is { } oldest)
            {
                meter?.WatchCutOffs.Add(1);
                foreach (var item in Present(oldest, from))
                {
                    token.ThrowIfCancellationRequested();
                    from = item.NextRevision;
                    yield return item;
                }
            }
            else
            {
                for (var i = 0; i < page.Events.Length; i++) yield return ItemOf(page, i);
                from = page.NextRevision;
                if (page.Events.IsEmpty) await ring.WaitAsync(from, token).ConfigureAwait(false);
            }
        }
    }

    // Ends early when the ring no longer has the events after this state. The consumer then needs a newer state.
    private IEnumerable<WatchItem> Present(ulong oldest, ulong from)
    {
        var state = store.Current;
        ring.ThrowIfRefused();
        yield return new HistoryGone(oldest, state.Revision) { NextRevision = from };
        foreach (var item in new PresentState(state, filter, from).Items())
        {
            yield return item;
            if (ring.OldestRevision > state.Revision + 1) yield break;
        }

        yield return new PresentComplete(state.Revision) { NextRevision = state.Revision + 1 };
    }

    private EventItem ItemOf(EventPage page, int index)
    {
        var applied = AffectedNetworks.Name(page.Events[index], filter.Network);
        var isLast = index + 1 == page.Events.Length || page.Events[index + 1].Revision != applied.Revision;
        return new(applied) { NextRevision = applied.Revision + (isLast ? 1UL : 0) };
    }
}
