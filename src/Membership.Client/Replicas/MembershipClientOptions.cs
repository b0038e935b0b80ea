namespace Membership.Client;

/// <summary>The replicas of a cluster, and the time limits for requests.</summary>
public sealed record MembershipClientOptions
{
    /// <summary>
    /// The cluster's id. Another cluster rejects the requests with <c>wrong_cluster</c>, for every credential. So the id is configured and never requested from
    /// a server.
    /// </summary>
    public required string Cluster { get; init; }

    /// <summary>The replicas, at least one. The client starts with a random one, and uses the same replica as long as that replica serves requests.</summary>
    public required IReadOnlyList<ReplicaEndPoint> Replicas { get; init; }

    /// <summary>
    /// Whether the client may use further replicas when none of <see cref="Replicas"/> serves requests. Default true. The client receives their addresses
    /// from the replicas that it uses. <see cref="Tls"/> applies to the further replicas, too. If the client sends tokens to <see cref="Replicas"/> only over
    /// TLS or within this machine, it never sends them to further replicas in plain text.
    /// </summary>
    public bool LearnsReplicas { get; init; } = true;

    /// <summary>TLS options; null (default) for plain text.</summary>
    public ClientTls? Tls { get; init; }

    /// <summary>Whether tokens and join keys may be sent to another machine in plain text. Default false.</summary>
    public bool AllowPlaintextTokens { get; init; }

    /// <summary>
    /// The number of connections to each replica, 1 to 64, default 1. With more than one, mutations take effect in any order, as with
    /// <see cref="AnyOrder"/>.
    /// </summary>
    public int ConnectionsPerReplica { get; init; } = 1;

    /// <summary>
    /// Whether mutations that run at the same time may take effect in any order. Default false: they take effect in the order of their calls. Set it when
    /// many independent callers share the client, because their mutations then do not wait for one another.
    /// </summary>
    public bool AnyOrder { get; init; }

    /// <summary>
    /// The time limit for a request with all its attempts, default 30 s. A mutation of more than 64 KiB gets 4 s more for each MB. The maximum for a mutation
    /// is <see cref="RepeatLimit"/>.
    /// </summary>
    public TimeSpan RequestLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The time limit for the answer to the oldest request on a connection, default 5 s. When the limit has passed, the client closes the connection. A
    /// request of more than 64 KiB gets 4 s more for each MB.
    /// </summary>
    public TimeSpan AnswerLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time limit for opening a connection, including TLS, default 2 s.</summary>
    public TimeSpan ConnectLimit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The first pause between attempts, after every replica was tried once, default 50 ms. Each pause is twice as long as the previous one.</summary>
    public TimeSpan BackOffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest pause between attempts, default 1 s.</summary>
    public TimeSpan BackOffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The number of recent mutations whose outcomes the replicas keep for <see cref="MembershipClient.RepeatAsync"/>: 0 to 1000, default 64.
    /// When the replicas are short of deduplication memory, the client releases the outcomes that it has already received.
    /// </summary>
    public int OutcomesKept { get; init; } = 64;

    /// <summary>The clock for times of issue, limits and pauses. Default is the system's clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>
    /// The maximum time during which the client sends a mutation again: 120 s after the first attempt. The replicas reject older mutations, and keep
    /// all outcomes for 180 s. So no mutation can take effect twice.
    /// </summary>
    public static TimeSpan RepeatLimit => TimeSpan.FromSeconds(120);

    /// <summary>False when requests without a signature may go to any cluster.</summary>
    internal bool NamesCluster { get; init; } = true;

    internal void Check()
    {
        ArgumentException.ThrowIfNullOrEmpty(Cluster);
        ArgumentNullException.ThrowIfNull(Replicas);
        if (Replicas.Count == 0) throw new ArgumentException("A client needs at least one replica.", nameof(Replicas));
        ArgumentOutOfRangeException.ThrowIfLessThan(ConnectionsPerReplica, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ConnectionsPerReplica, 64);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(RequestLimit.Ticks, nameof(RequestLimit));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(AnswerLimit.Ticks, nameof(AnswerLimit));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ConnectLimit.Ticks, nameof(ConnectLimit));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(BackOffMin.Ticks, nameof(BackOffMin));
        ArgumentOutOfRangeException.ThrowIfLessThan(BackOffMax, BackOffMin);
        ArgumentOutOfRangeException.ThrowIfNegative(OutcomesKept);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(OutcomesKept, ClientSession.WindowMax);
    }
}
