using Membership.Events;

namespace Membership.Replication.Watch;

/// <summary>Assigns new events to the topics under which consumers wait, and decides which consumers are served next.</summary>
/// <remarks>
/// A topic is served in rounds, and collects the events for its next round meanwhile. Three lanes share the time: topics with few consumers, topics with
/// many, and consumers that need no event. So neither a large network nor long lists hold up a small network. Not thread-safe.
/// </remarks>
/// <param name="ring">The events.</param>
/// <param name="networksOf">Returns the present networks of the node that an event names.</param>
internal sealed class WaitingConsumers(EventRing ring, Func<EventSubjects, NetworkId[]> networksOf)
{
    private const int EventsMax = 1_000;
    private const int FewMax = 64;

    private readonly Dictionary<Topic, Waitlist> _topics = [];
    private readonly Lane[] _lanes = [new(), new(), new()];
    private int _topicsOfPeers;

    /// <summary>Events before this revision were assigned to their topics.</summary>
    public ulong Sorted { get; set; }

    /// <summary>True while any topic needs the next events.</summary>
    public bool HasTopics => _topics.Count > 0;

    /// <summary>About the first revision whose events still wait for their delivery.</summary>
    public ulong Undelivered => Math.Min(_lanes[0].First ?? Sorted, _lanes[1].First ?? Sorted);

    /// <summary>Lets a consumer wait. Returns false when events that it lacks have passed one of its topics already.</summary>
    public bool TryAdd(Waiter waiter)
    {
        foreach (var topic in waiter.Topics)
        {
            if (waiter.From < (_topics.GetValueOrDefault(topic)?.Since ?? Sorted)) return false;
        }

        foreach (var topic in waiter.Topics)
        {
            if (!_topics.TryGetValue(topic, out var list))
            {
                list = new(topic, Sorted);
                _topics.Add(topic, list);
                if (topic.IsOfPeers) _topicsOfPeers++;
            }

            list.Waiting.Add(waiter);
        }

        return true;
    }

    /// <summary>Takes a consumer out of its topics. Returns false when it does not wait there.</summary>
    public bool TryRemove(Waiter waiter)
    {
        var unread = Sorted;
        foreach (var topic in waiter.Topics)
        {
            if (!_topics.TryGetValue(topic, out var list)) return false;
            if (!list.Waiting.Remove(waiter)) return false;
            unread = Math.Min(unread, list.First ?? Sorted);
            RemoveIfUnused(list);
        }

        waiter.Unread = Math.Max(waiter.From, unread);
        return true;
    }

    /// <summary>Gives a turn to a consumer that is in no topic.</summary>
    public void AddDue(Waiter waiter) => _lanes[2].Due.AddInTurn(waiter);

    /// <summary>Assigns the new events. When some are gone, or a repair has set the state back, all consumers continue and read for themselves.</summary>
    public void Sort()
    {
        var next = ring.NextRevision < Sorted ? null : ring.ReadSubjects(Sorted, Assign);
        if (next is null)
        {
            foreach (var list in _topics.Values) Note(list, position: null);
        }

        Sorted = next ?? ring.NextRevision;
    }

    /// <summary>Lets the peer streams of a network continue without an event.</summary>
    public void WakePeersIn(NetworkId network)
    {
        if (_topics.TryGetValue(new(network, null, IsOfPeers: true), out var list)) Note(list, position: null);
    }

    /// <summary>Moves the next consumers of one lane into a batch. The batch stays empty when no consumer is due.</summary>
    /// <returns>The lane, which the caller charges.</returns>
    public DeliveryLane? TakeNext(List<Waiter> batch)
    {
        foreach (var lane in _lanes) EndRounds(lane);
        while (NextLane() is { } next)
        {
            while (next.Due.Count < next.Due.BatchSize && next.Topics.TryDequeue(out var list)) BeginRound(next, list);
            next.Due.TakeInto(batch);
            if (batch.Count == 0) continue;

            // This is fair queueing: an idle lane follows the virtual time of the served one, so that it gathers no credit.
            foreach (var lane in _lanes)
            {
                if (lane.Due.Used < next.Due.Used) lane.Due.Used = next.Due.Used;
            }

            return next.Due;
        }

        return null;
    }

    /// <summary>Removes and returns all consumers.</summary>
    public HashSet<Waiter> Clear()
    {
        HashSet<Waiter> all = [.. _topics.Values.SelectMany(static list => list.Waiting), .. _lanes.SelectMany(static lane => lane.Due.All)];
        _topics.Clear();
        _topicsOfPeers = 0;
        for (var i = 0; i < _lanes.Length; i++) _lanes[i] = new();
        return all;
    }

    private Lane? NextLane()
    {
        Lane? next = null;
        foreach (var lane in _lanes)
        {
            if (lane.Due.Count + lane.Topics.Count == 0) continue;
            if (next is null || lane.Due.Used < next.Due.Used) next = lane;
        }

        return next;
    }

    private void Assign(long position, EventSubjects subjects, Event? unpacked)
    {
        if (unpacked is HeldRecordsChanged)
        {
            // Watchers find the gap by reading for themselves. Peer streams notice expiries without events.
            foreach (var (_, list) in _topics.Where(static topic => !topic.Key.IsOfPeers)) Note(list, position: null);
            return;
        }

        Add(default);
        if (subjects.Network is { } network) AddForAll(new(network, null));
        foreach (var affected in AffectedNetworks.Of(unpacked)) Add(new(affected, null));
        if (AffectedNetworks.AreAll(unpacked))
        {
            foreach (var topic in _topics.Keys.Where(static topic => topic is { Network: not null, IsOfPeers: false })) Add(topic);
        }

        AddForAll(new(null, subjects.Node));
        if (subjects.Named != subjects.Node) AddForAll(new(null, subjects.Named));
        if (subjects.AlsoNamed != subjects.Node && subjects.AlsoNamed != subjects.Named) AddForAll(new(null, subjects.AlsoNamed));
        if (_topicsOfPeers == 0) return;
        if (subjects.Network is not null)
        {
            if (subjects.Node.IsNobody) Add(new(subjects.Network, NodeId.Nobody, IsOfPeers: true));
            return;
        }

        // The present networks are enough, because the departure of a node is another event.
        if (subjects.Node.IsNobody) Add(new(null, null, IsOfPeers: true));
        else foreach (var joined in networksOf(subjects)) Add(new(joined, null, IsOfPeers: true));

        void AddForAll(Topic topic)
        {
            Add(topic);
            if (_topicsOfPeers > 0) Add(topic with { IsOfPeers = true });
        }

        void Add(Topic topic)
        {
            if (_topics.TryGetValue(topic, out var list)) Note(list, position);
        }
    }

    private void Note(Waitlist list, long? position)
    {
        list.First ??= Sorted;
        if (position is { } known && list.Positions.Count < EventsMax) list.Positions.Add(known);
        else list.IsIncomplete = true;
        if (!list.IsBusy) Schedule(list);
    }

    private void Schedule(Waitlist list)
    {
        list.IsBusy = true;
        _lanes[list.Waiting.Count > FewMax ? 1 : 0].Topics.Enqueue(list);
    }

    // The event objects are created only now, because objects that live for long are expensive to collect. The consumer that lacks the most comes first.
    private void BeginRound(Lane lane, Waitlist list)
    {
        var before = lane.Due.Counts.Added;
        var page = ReadPage(list);
        foreach (var waiter in list.Waiting.Where(waiter => page is null || waiter.TryTake(page)).OrderBy(static waiter => waiter.From))
        {
            TryRemove(waiter);
            lane.Due.Add(waiter);
        }

        list.Positions.Clear();
        list.Since = Sorted;
        list.First = null;
        list.IsIncomplete = false;
        if (lane.Due.Counts.Added == before) EndRound(list);
        else lane.Rounds.Enqueue((list, lane.Due.Counts.Added));
    }

    // Returns null when the consumers must read for themselves.
    private SharedPage? ReadPage(Waitlist list)
    {
        if (list.IsIncomplete || list.Waiting.Count == 0) return null;
        if (ring.ReadAt(list.Positions) is not { } events) return null;
        return new(new(events, Sorted));
    }

    private void EndRounds(Lane lane)
    {
        while (lane.Rounds.TryPeek(out var round) && round.End <= lane.Due.Counts.Taken) EndRound(lane.Rounds.Dequeue().List);
    }

    private void EndRound(Waitlist list)
    {
        list.IsBusy = false;
        if (list.First is null) RemoveIfUnused(list);
        else Schedule(list);
    }

    private void RemoveIfUnused(Waitlist list)
    {
        if (list.IsBusy || list.Waiting.Count > 0) return;
        if (!_topics.Remove(list.Topic)) return;
        if (list.Topic.IsOfPeers) _topicsOfPeers--;
    }

    private sealed class Waitlist(Topic topic, ulong since)
    {
        public Topic Topic => topic;

        public HashSet<Waiter> Waiting { get; } = [];

        // The positions in the ring of the topic's events from the revision Since on. None of them is older than First.
        public List<long> Positions { get; } = [];

        public ulong Since { get; set; } = since;

        public ulong? First { get; set; }

        // True when some positions are missing.
        public bool IsIncomplete { get; set; }

        // True while the topic waits for its round, or has it.
        public bool IsBusy { get; set; }
    }

    private sealed class Lane
    {
        public Queue<Waitlist> Topics { get; } = [];

        // The topics whose consumers are in the queue, each with the count at which its last one is taken.
        public Queue<(Waitlist List, long End)> Rounds { get; } = [];

        public DeliveryLane Due { get; } = new();

        public ulong? First
        {
            get
            {
                if (Topics.TryPeek(out var next)) return next.First;
                return Rounds.TryPeek(out var round) ? round.List.First : null;
            }
        }
    }
}
