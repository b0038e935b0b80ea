using System.Collections.Immutable;
using Membership.Events;

namespace Membership.Replication.Watch;

/// <summary>The key under which a consumer waits: a node, a network, or neither.</summary>
/// <param name="Network">The network that events name.</param>
/// <param name="Node">The node that events name.</param>
/// <param name="IsOfPeers">
/// True for streams of peers. A network then also has the events of its members' nodes, and a topic without a key has only the events without a subject.
/// A network with node 0 has only the events of this network that affect no single node.
/// </param>
internal readonly record struct Topic(NetworkId? Network, NodeId? Node, bool IsOfPeers = false);

/// <summary>One wait of a consumer. The consumer's code continues inside the call that completes the task.</summary>
internal abstract class Waiter(EventDelivery delivery, ulong from, Topic[] topics) : TaskCompletionSource
{
    /// <summary>The first revision that the consumer lacks.</summary>
    public ulong From { get; } = from;

    public Topic[] Topics => topics;

    /// <summary>After the wait: no event between <see cref="From"/> and this revision concerns the consumer.</summary>
    public ulong Unread { get; set; } = from;

    /// <summary>The node whose peers the consumer follows; null for a watcher.</summary>
    public NodeId? Node { get; init; }

    /// <summary>The part of the usual pause that follows this consumer.</summary>
    public abstract double Weight { get; }

    /// <summary>Returns false when no event on a page of its topic concerns the consumer.</summary>
    public abstract bool TryTake(SharedPage shared);

    /// <summary>Ends the wait without an event.</summary>
    public void GiveUp() => delivery.GiveUp(this);
}

/// <summary>The wait of a watcher, which receives the events themselves.</summary>
internal sealed class EventWaiter(EventDelivery delivery, ulong from, int max, WatchFilter filter)
    : Waiter(delivery, from, [filter.Node is { } node ? new(null, node) : new(filter.Network, null)])
{
    private readonly bool _wantsAll = filter.Actions.Count == 0 && (filter.Network is null || filter.Node is null);

    /// <summary>The page for the consumer; null when the consumer has to read the ring itself.</summary>
    public SharedPage? Page { get; private set; }

    public override double Weight => 1;

    public override bool TryTake(SharedPage shared)
    {
        var events = shared.Page.Events;
        if (!_wantsAll || shared.HasRecordsOfRequests || events[0].Revision < From)
            events = events.RemoveAll(applied => applied.Revision < From || !filter.Selects(applied));
        if (events.IsEmpty) return false;
        Page = events.Length > max ? null : events == shared.Page.Events ? shared : new(shared.Page with { Events = events });
        return true;
    }
}

/// <summary>The wait of a stream of peers, which reads the state when it continues.</summary>
internal sealed class PeerWaiter(EventDelivery delivery, ulong from, Topic[] topics, Func<Event, bool> follows) : Waiter(delivery, from, topics)
{
    // A removal must reach the last peer soon, and a page of peers is smaller than a page of events.
    public override double Weight => 0.5;

    public override bool TryTake(SharedPage shared)
    {
        var events = shared.Page.Events;
        for (var i = events.Length - 1; i >= 0 && events[i].Revision >= From; i--)
        {
            if (follows(events[i].Event)) return true;
        }

        return false;
    }
}

/// <summary>A page of events that many watchers may receive. It stores the responses that are made from it, so each response is made only once.</summary>
internal sealed class SharedPage(EventPage page)
{
    private readonly bool _lacksNetwork = page.Events.Any(static applied => applied.Event.Subjects.Network is null);

    /// <summary>True when the page has events that an empty filter does not select.</summary>
    public bool HasRecordsOfRequests { get; } = page.Events.Any(static applied => applied.Event is RequestRecorded);

    public EventPage Page { get; } = page;

    /// <summary>The events as text; null until the first watcher needs it.</summary>
    public byte[]? Text { get; set; }

    /// <summary>The whole response to a request without a call number; null until the first such request.</summary>
    public byte[]? Answer { get; set; }

    /// <summary>The whole response for a watcher that receives further pages without a request.</summary>
    public byte[]? FollowedAnswer { get; set; }

    /// <summary>Returns the page with the watched network's id on every event; usually this page.</summary>
    public SharedPage For(NetworkId? watched) =>
        watched is not null && _lacksNetwork ? new(Page with { Events = ImmutableArray.CreateRange(Page.Events, AffectedNetworks.Name, watched) }) : this;
}
