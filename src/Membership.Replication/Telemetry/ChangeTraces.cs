using System.Diagnostics;

namespace Membership.Replication.Telemetry;

/// <summary>Remembers the traces of the latest changes by their revisions, so that the delivery of an event continues its trace. Thread-safe.</summary>
internal sealed class ChangeTraces
{
    private const int Capacity = 4096;

    private readonly Lock _sync = new();
    private (ulong Revision, ActivityContext Trace)[]? _latest;

    public void Add(ulong revision, ActivityContext trace)
    {
        lock (_sync) (_latest ??= new (ulong, ActivityContext)[Capacity])[revision % Capacity] = (revision, trace);
    }

    /// <summary>Returns the trace of a revision; the default value when it is not known.</summary>
    public ActivityContext Find(ulong revision)
    {
        lock (_sync) return _latest?[revision % Capacity] is { } held && held.Revision == revision ? held.Trace : default;
    }
}
