using System.Diagnostics;

namespace Membership.Replication.Telemetry;

/// <summary>The names for collecting metrics and traces. Pass <see cref="Name"/> to <c>AddMeter</c> and <c>AddSource</c>.</summary>
/// <remarks>Nothing is measured or traced while no listener collects it.</remarks>
public static class MembershipTelemetry
{
    /// <summary>The name of every meter and of the activity source.</summary>
    /// <remarks>Each replica has its own meter, with its ids as tags. So several replicas in one process remain separate.</remarks>
    public const string Name = "Membership";

    /// <summary>The meter's tag for the id of the cluster.</summary>
    public const string ClusterTag = "membership.cluster.id";

    /// <summary>The meter's tag for the id of the replica.</summary>
    public const string ReplicaTag = "membership.replica.id";

    /// <summary>The tag that contains the name of a <see cref="Code"/> in measurements and activities.</summary>
    internal const string CodeTag = "membership.code";

    /// <summary>The tag that contains the name of a job or of a subscription.</summary>
    internal const string JobTag = "membership.job.name";

    /// <summary>The version of the meters.</summary>
    internal static string Version { get; } = typeof(MembershipTelemetry).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    /// <summary>True while a listener collects activities.</summary>
    internal static bool IsTraced => TraceSpan.HasListeners;

    /// <summary>The caller's activity; null while no listener collects activities.</summary>
    internal static Activity? CurrentActivity => IsTraced ? Activity.Current : null;
}
