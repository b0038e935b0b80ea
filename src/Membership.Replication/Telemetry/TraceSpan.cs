using System.Diagnostics;

// The client compiles this file, too, because it must not depend on the replica's packages.
#if CLIENT
namespace Membership.Client;
#else
namespace Membership.Replication.Telemetry;
#endif

/// <summary>An activity whose listeners cannot fail the traced work. The default value traces nothing.</summary>
internal readonly struct TraceSpan : IDisposable
{
    private static readonly ActivitySource Source = new("Membership", typeof(TraceSpan).Assembly.GetName().Version?.ToString(3));

    private readonly Activity? _before;

    private TraceSpan(Activity? activity, Activity? before) => (Activity, _before) = (activity, before);

    /// <summary>True while a listener collects activities.</summary>
    public static bool HasListeners => Source.HasListeners();

    /// <summary>The activity; null when no listener collects it.</summary>
    public Activity? Activity { get; }

    /// <summary>Starts an activity. Without a parent, it continues the current activity.</summary>
    public static TraceSpan Start(string name, ActivityKind kind = ActivityKind.Internal, ActivityContext parent = default, IEnumerable<ActivityLink>? links = null)
    {
        if (!HasListeners) return default;
        var before = Activity.Current;
        try
        {
            return new(Source.StartActivity(name, kind, parent, links: links), before);
        }
        catch (Exception)
        {
            Activity.Current = before;
            return default;
        }
    }

    public TraceSpan With(string tag, object? value)
    {
        Activity?.SetTag(tag, value);
        return this;
    }

    public void Dispose()
    {
        try
        {
            Activity?.Dispose();
        }
        catch (Exception)
        {
            Activity.Current = _before;
        }
    }
}
