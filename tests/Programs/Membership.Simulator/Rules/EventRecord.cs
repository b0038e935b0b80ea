using Membership.Events;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Rules;

/// <summary>All events of a run, from the replica that applied them first. Every other replica must yield the same events.</summary>
internal sealed class EventRecord
{
    private readonly List<AppliedEvent> _events = [];

    public EventRecord(SimulatedCluster cluster) => cluster.Starting += life => life.Replica.Applied += entry =>
    {
        if (!entry.Events.IsEmpty) cluster.Check(() => Add(life.Machine, entry.Events));
    };

    /// <summary>Raised once for each event, in order.</summary>
    public event Action<AppliedEvent>? Added;

    public IReadOnlyList<AppliedEvent> Events => _events;

    /// <summary>Returns the position of the first event of this revision or a later one.</summary>
    public int PositionOf(ulong revision) => _events.FindLastIndex(applied => applied.Revision < revision) + 1;

    /// <exception cref="ViolationException">Another event has this position.</exception>
    public void Require(int position, AppliedEvent applied, string who)
    {
        var known = _events.ElementAtOrDefault(position);

        // Records compare their lists by reference.
        if (known != applied && Describe(known) != Describe(applied)) throw new ViolationException($"{who} has {Describe(applied)} in the place of {Describe(known)}.");
    }

    private static string Describe(AppliedEvent? applied) => applied is null ? "no event"
        : $"[revision {applied.Revision} at {applied.Time} by {applied.RequestId}: {applied.Event.Action} {string.Join(' ', applied.Event.ReadAttributes().Values.Select(Describe))}]";

    private static string Describe(object value) => value is System.Collections.IList list ? string.Join(',', list.Cast<object>()) : $"{value}";

    private void Add(Machine machine, IReadOnlyList<AppliedEvent> events)
    {
        var position = PositionOf(events[0].Revision);
        var isNew = position == _events.Count;
        if (isNew) _events.AddRange(events);
        foreach (var applied in events)
        {
            if (isNew) Added?.Invoke(applied);
            else Require(position++, applied, machine.Id);
        }
    }
}
