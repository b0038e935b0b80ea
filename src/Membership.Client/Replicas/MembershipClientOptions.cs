using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Configures a client's connections, timeouts and retries.</summary>
public sealed record MembershipClientOptions
{
    private Uncompared<bool> _hasChosenLimit;

    /// <summary>
    /// The id of the cluster to call. Any other cluster rejects the requests with <c>wrong_cluster</c>, whatever the credential. To keep that check meaningful,
    /// the client never asks a server for the id.
    /// </summary>
    public required string Cluster { get; set; }

    /// <summary>The replicas to connect to, at least one. The client picks one at random and stays with it for as long as it serves requests.</summary>
    public required IReadOnlyList<ReplicaEndPoint> Replicas { get; set; }

    /// <summary>
    /// Whether the client discovers other replicas from those it connects to, and fails over to them when none of <see cref="Replicas"/> is available. Defaults
    /// to true. <see cref="Tls"/> also applies to discovered replicas. If tokens reach the configured replicas only over TLS or loopback, they are never sent
    /// to discovered ones in plaintext.
    /// </summary>
    public bool LearnsReplicas { get; set; } = true;

    /// <summary>The TLS settings. Defaults to null, which means plaintext.</summary>
    public ClientTls? Tls { get; set; }

    /// <summary>Whether tokens and join keys may be sent to another machine without TLS. Defaults to false.</summary>
    public bool AllowPlaintextTokens { get; set; }

    /// <summary>
    /// The number of connections per replica, from 1 (the default) to 64. With more than one, writes may be reordered, as with <see cref="AnyOrder"/>.
    /// </summary>
    public int ConnectionsPerReplica { get; set; } = 1;

    /// <summary>
    /// Whether concurrent writes may be applied in any order. Defaults to false, which preserves call order. Enable it when independent callers share the
    /// client, so that their writes do not wait for each other.
    /// </summary>
    public bool AnyOrder { get; set; }

    /// <summary>
    /// The overall request timeout, including retries. Defaults to 30 s. Writes over 64 KiB get an extra 4 s per MB, but no write gets more than
    /// <see cref="RepeatLimit"/>.
    /// </summary>
    /// <remarks>
    /// A timeout that you set covers the whole call. The default excludes the wait behind the caller's own writes, as long as those keep getting outcomes.
    /// </remarks>
    public TimeSpan RequestLimit { get; set => (field, _hasChosenLimit) = (value, new(true)); } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the oldest request on a connection may wait for a response before the client closes that connection. Defaults to 5 s. Requests over 64 KiB get
    /// an extra 4 s per MB.
    /// </summary>
    public TimeSpan AnswerLimit { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The connect timeout, including the TLS handshake. Defaults to 2 s.</summary>
    public TimeSpan ConnectLimit { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>The initial retry delay, used once every replica has been tried. Defaults to 50 ms, and doubles with each further delay.</summary>
    public TimeSpan BackOffMin { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum retry delay. Defaults to 1 s.</summary>
    public TimeSpan BackOffMax { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How many of this client's recent outcomes the cluster retains for <see cref="MembershipClient.RepeatAsync"/>, from 0 to 1000. Defaults to 64. If
    /// deduplication memory runs low, the client releases the outcomes it has already received.
    /// </summary>
    public int OutcomesKept { get; set; } = 64;

    /// <summary>The clock for request timestamps, timeouts and retry delays. Defaults to the system clock.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>
    /// The retry window for a write: 120 s from the first attempt. Replicas reject older writes and retain outcomes for 180 s, so a retry is never applied
    /// twice.
    /// </summary>
    public static TimeSpan RepeatLimit => TimeSpan.FromSeconds(120);

    /// <summary>False when requests without a signature may go to any cluster.</summary>
    internal bool NamesCluster { get; init; } = true;

    /// <summary>True when the caller has set <see cref="RequestLimit"/>.</summary>
    internal bool HasChosenLimit => _hasChosenLimit.Value;

    internal BackOff NewBackOff() => new(BackOffMin, BackOffMax, TimeProvider);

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
