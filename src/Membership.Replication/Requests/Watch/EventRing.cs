using System.Collections.Immutable;
using Membership.Events;
using Membership.Queries;
using Membership.State;

namespace Membership.Replication.Watch;

/// <summary>
/// Holds the latest events that this replica applied, up to a number of events and of bytes. One thread writes. Any number of threads read by revision,
/// without a lock.
/// </summary>
/// <remarks>
/// The ring holds every event from <see cref="OldestRevision"/> on. A reader that asks for older events learns that they are gone, and never receives only
/// a part of them. A reader that reaches a <see cref="HeldRecordsChanged"/> learns the same, because those changes have no events.
/// To remove an event, the writer first moves the tail past the event's position, and then empties the slot. A reader copies a slot and
/// then checks the tail. So the reader detects an event that was removed during the copy.
/// </remarks>
internal sealed class EventRing
{
    // Slots are allocated in blocks when they are needed. A block is large enough for the large object heap, where the collector does not move it.
    private const int SlotsInBlock = 1024;

    private readonly BufferedEvent[]?[] _blocks;
    private readonly int _slots;
    private readonly long _bytesMax;
    private readonly Func<ReplicaDivergence?>? _divergence;
    private Mark _mark;
    private ulong _oldest;
    private long _tail;
    private long _head;
    private long _bytes;
    private AsyncSignal? _signal;
    private int _waitingForRevisions;
    private volatile bool _isClosed;

    /// <summary>Creates an empty ring for the events that follow a state.</summary>
    /// <param name="revision">The revision of the state.</param>
    /// <param name="eventsMax">The greatest number of events, at least 1.</param>
    /// <param name="bytesMax">The greatest size in bytes, as estimated by <see cref="EventBytes"/>.</param>
    /// <param name="divergence">Returns the reason why events must not be served at present, or null. Omit this function when events may always be
    /// served.</param>
    public EventRing(ulong revision, int eventsMax, long bytesMax, Func<ReplicaDivergence?>? divergence = null)
    {
        // One slot more than the bytes allow, because a new event is added before older events are removed.
        _slots = (int)Math.Min(eventsMax, bytesMax / EventBytes.Fixed + 1);
        _blocks = new BufferedEvent[]?[(_slots - 1) / SlotsInBlock + 1];
        _bytesMax = bytesMax;
        _divergence = divergence;
        _oldest = revision + 1;
        _mark = new(0, revision, revision, []);
    }

    /// <summary>The ring holds all events from this revision on.</summary>
    public ulong OldestRevision => Volatile.Read(ref _oldest);

    /// <summary>The revision that follows the last revision whose events were added.</summary>
    public ulong NextRevision => Volatile.Read(ref _mark).Revision + 1;

    /// <summary>The size of the held events in bytes.</summary>
    internal long Bytes => _bytes;

    /// <summary>Adds the events of an entry. Only the thread that applies entries may call this method.</summary>
    /// <param name="events">The events.</param>
    /// <param name="revision">The revision after the entry. Readers can already read the state at this revision.</param>
    public void Append(ImmutableArray<AppliedEvent> events, ulong revision)
    {
        if (revision == _mark.Revision) return;
        foreach (var applied in events) Put(applied);
        var lastEvent = events.IsEmpty ? _mark.LastEvent : events[^1].Revision;
        Volatile.Write(ref _mark, new(_head, revision, lastEvent, events));

        // A reader counts itself before it reads the mark. With the barrier, it sees the new mark or is seen here.
        Interlocked.MemoryBarrier();
        if (!events.IsEmpty || Volatile.Read(ref _waitingForRevisions) > 0) Wake();
    }

    /// <summary>Adds the events that led to a later state, as far as that state keeps them. <see cref="Append"/> must not run at the same time.</summary>
    public void CatchUpWith(MembershipState state)
    {
        var history = EventHistory.Of(state, NextRevision);
        if (history.FromRevision > NextRevision) Restart(history.FromRevision - 1);
        AffectedNetworks.Attach(history.Events, state);
        foreach (var applied in history.Events) Put(applied);
        Volatile.Write(ref _mark, new(_head, state.Revision, history.Events.IsEmpty ? _mark.LastEvent : history.Events[^1].Revision, []));
        Wake();
    }

    /// <summary>Removes all events, after the whole state was replaced. <see cref="Append"/> must not run at the same time.</summary>
    public void Restart(ulong revision)
    {
        Volatile.Write(ref _oldest, revision + 1);
        while (_tail < _head) Evict(revision + 1);
        Volatile.Write(ref _mark, new(_head, revision, revision, []));
        Wake();
    }

    /// <summary>Returns true for a revision that is too far ahead to wait for. A reader learns that its events are gone.</summary>
    public bool IsOfAnotherRestore(ulong from) => RestoreOffsets.IsAhead(from, Volatile.Read(ref _mark).Revision);

    /// <summary>Makes all present and later waits and reads fail.</summary>
    public void Close()
    {
        _isClosed = true;
        Wake();
    }

    /// <summary>Reads events. A page never ends within a revision.</summary>
    /// <param name="from">The first revision.</param>
    /// <param name="max">
    /// The greatest number of events. A revision that does not fit is left for the next page. The first revision is always returned whole, even if it has more
    /// events.
    /// </param>
    /// <param name="selects">Selects events. This function may read the state, which is never older than the events that the function receives.</param>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public EventPage Read(ulong from, int max, Func<AppliedEvent, bool> selects)
    {
        ThrowIfRefused();
        var page = ReadHeld(Math.Max(from, 1), max, selects);

        // A quarantine may have begun during the read. The events may then belong to a wrong state.
        ThrowIfRefused();
        return page;
    }

    /// <summary>Reads events by a filter. Events that the filter does not select cost very little.</summary>
    public EventPage Read(ulong from, int max, WatchFilter filter)
    {
        ThrowIfRefused();
        var page = ReadHeld(Math.Max(from, 1), max, filter.Selects, filter.Network is null && filter.Node is null ? null : filter);
        ThrowIfRefused();
        return page;
    }

    /// <summary>
    /// Calls a function for each event from this revision on, with its position, its subjects and <see cref="BufferedEvent.Unpacked"/>.
    /// <see cref="ReadAt"/> accepts these positions.
    /// </summary>
    /// <returns>The revision after the last event; null when some events are gone.</returns>
    public ulong? ReadSubjects(ulong from, Action<long, EventSubjects, Event?> take)
    {
        var mark = Volatile.Read(ref _mark);
        if (from > mark.Revision) return from;
        var position = Find(from, mark);
        if (OldestRevision > from) return null;
        for (; position < mark.Head; position++)
        {
            if (!TryRead(position, out var slot)) return null;
            take(position, slot.Subjects, slot.Unpacked);
        }

        return mark.Revision + 1;
    }

    /// <summary>Returns the events at these positions; null when some are gone.</summary>
    public ImmutableArray<AppliedEvent>? ReadAt(List<long> positions)
    {
        var events = ImmutableArray.CreateBuilder<AppliedEvent>(positions.Count);
        foreach (var position in positions)
        {
            if (!TryRead(position, out var slot)) return null;
            events.Add(slot.ToApplied());
        }

        return events.MoveToImmutable();
    }

    /// <summary>
    /// Throws when events must not be served. A caller that serves the state together with events must call this method after it has read the state.
    /// </summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public void ThrowIfRefused()
    {
        if (_isClosed) throw new ReplicaUnavailableException("The replica has stopped: watch another one, from the same revision.");
        if (_divergence?.Invoke() is { } divergence) throw new ReplicaUnavailableException(divergence.Message);
    }

    /// <summary>Waits for an event of this revision or a later one. Also returns when the events from this revision on are gone.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public ValueTask WaitAsync(ulong from, CancellationToken token) => WaitUntilAsync(static (mark, from) => mark.LastEvent >= from, from, token);

    /// <summary>Waits as <see cref="WaitAsync"/> does, but also returns when a repair has set the ring back to an earlier revision.</summary>
    public ValueTask WaitUntilDifferentAsync(ulong from, CancellationToken token) =>
        WaitUntilAsync(static (mark, from) => mark.LastEvent >= from || mark.Revision + 1 < from, from, token);

    /// <summary>Waits until <see cref="NextRevision"/> changes, even without events. The events of a revision are added shortly after its state.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public async ValueTask WaitForRevisionAsync(ulong next, CancellationToken token)
    {
        Interlocked.Increment(ref _waitingForRevisions);
        try
        {
            await WaitUntilAsync(static (mark, next) => mark.Revision + 1 != next, next, token).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _waitingForRevisions);
        }
    }

    /// <summary>Makes all waiting readers check again.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _signal, null) is { } signal) ThreadPool.UnsafeQueueUserWorkItem(signal, preferLocal: false);
    }

    private async ValueTask WaitUntilAsync(Func<Mark, ulong, bool> isOver, ulong revision, CancellationToken token)
    {
        while (true)
        {
            token.ThrowIfCancellationRequested();

            // The signal is taken before the check, so an event that arrives after the check sets this signal.
            var signal = Volatile.Read(ref _signal) ?? NewSignal();
            ThrowIfRefused();
            if (isOver(Volatile.Read(ref _mark), revision)) return;
            await signal.Task.WaitAsync(token).ConfigureAwait(false);
        }
    }

    private AsyncSignal NewSignal()
    {
        var signal = new AsyncSignal();
        return Interlocked.CompareExchange(ref _signal, signal, null) ?? signal;
    }

    private EventPage ReadHeld(ulong from, int max, Func<AppliedEvent, bool> selects, WatchFilter? by = null)
    {
        var mark = Volatile.Read(ref _mark);
        if (from > mark.Revision) return IsOfAnotherRestore(from) ? Gone(from) : new([], from);
        var position = Find(from, mark);
        if (OldestRevision > from) return Gone(from);

        var events = ImmutableArray.CreateBuilder<AppliedEvent>();
        var revision = 0UL;
        var whole = 0;
        for (; position < mark.Head; position++)
        {
            if (!TryRead(position, out var slot)) return Gone(from);
            if (slot.Revision != revision)
            {
                revision = slot.Revision;
                whole = events.Count;
                if (whole >= max) return new(events.DrainToImmutable(), revision);
            }

            if (slot.Unpacked is HeldRecordsChanged) return events.Count > 0 ? new(events.DrainToImmutable(), revision) : new([], from, revision + 1);
            if (by?.Selects(slot.Subjects, slot.Unpacked) == false) continue;
            if (At(position, slot, mark) is not { } applied) return Gone(from);
            if (!selects(applied)) continue;
            events.Add(applied);
            if (events.Count <= max || whole == 0) continue;
            events.Count = whole;
            return new(events.DrainToImmutable(), revision);
        }

        return new(events.DrainToImmutable(), mark.Revision + 1);
    }

    private EventPage Gone(ulong from) => new([], from, OldestRevision);

    // Returns the event at this position; null when the event was removed. All readers share the event objects of the latest entry. For older events, each
    // reader receives new objects.
    private AppliedEvent? At(long position, in BufferedEvent slot, Mark mark)
    {
        var inLast = (int)(position - (mark.Head - mark.Last.Length));
        if (inLast < 0) return slot.ToApplied();
        return Volatile.Read(ref _tail) <= position ? mark.Last[inLast] : null;
    }

    // Copies the slot at this position. Returns false when its event was removed. The copy may then be a mixture of two events.
    private bool TryRead(long position, out BufferedEvent slot)
    {
        slot = SlotOf(position);
        Volatile.ReadBarrier();
        return Volatile.Read(ref _tail) <= position;
    }

    // Returns the first position of this revision or a later one. Events may be removed during the search, so the caller must check OldestRevision
    // afterwards.
    private long Find(ulong revision, Mark mark)
    {
        var low = Volatile.Read(ref _tail);
        var high = mark.Head;
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            if (TryRead(middle, out var slot) && slot.Revision >= revision) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    private void Put(AppliedEvent applied)
    {
        if (_head - _tail == _slots) EvictOldest();
        _blocks[BlockOf(_head)] ??= new BufferedEvent[SlotsInBlock];
        ref var slot = ref SlotOf(_head);
        slot = new(applied);
        _head++;
        _bytes += slot.Bytes;
        while (_bytes > _bytesMax) EvictOldest();
    }

    private void EvictOldest() => Evict(SlotOf(_tail).Revision + 1);

    private void Evict(ulong oldest)
    {
        Volatile.Write(ref _oldest, oldest);
        ref var slot = ref SlotOf(_tail);

        // The tail moves before the slot is emptied: see TryRead.
        Volatile.Write(ref _tail, _tail + 1);
        Volatile.WriteBarrier();
        _bytes -= slot.Bytes;
        slot = default;
    }

    private int BlockOf(long position) => (int)(position % _slots) / SlotsInBlock;

    private ref BufferedEvent SlotOf(long position) => ref _blocks[BlockOf(position)]![(int)(position % _slots) % SlotsInBlock];

    /// <summary>The extent of the ring at one moment.</summary>
    /// <param name="Head">The position after the last event.</param>
    /// <param name="Revision">The revision up to which all events were added.</param>
    /// <param name="LastEvent">The revision of the last event, whether it is still held or not.</param>
    /// <param name="Last">The events of the latest entry that had events. They are at the last positions before the head.</param>
    private sealed record Mark(long Head, ulong Revision, ulong LastEvent, ImmutableArray<AppliedEvent> Last);
}

/// <summary>
/// Wakes all readers that wait for the next event. Each signal is used once. The thread pool wakes the readers, so the cost for the writer does not depend
/// on their number.
/// </summary>
internal sealed class AsyncSignal : IThreadPoolWorkItem
{
    // Each reader continues on its own, so one that blocks does not delay the others.
    private readonly TaskCompletionSource _set = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Task => _set.Task;

    public void Execute() => _set.TrySetResult();
}
