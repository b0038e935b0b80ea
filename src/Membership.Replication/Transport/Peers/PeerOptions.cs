namespace Membership.Replication.Transport;

/// <summary>The network, the time limits and the size limits of the peer channel.</summary>
internal sealed record PeerOptions
{
    /// <summary>The network between replicas.</summary>
    public IReplicaNetwork Network { get; init; } = TcpNetwork.Instance;

    /// <summary>The time limit for opening a connection.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time limit for each of the two steps of a handshake: TLS, and the exchange of preambles. It is long enough for an overloaded machine. Callers have
    /// shorter limits of their own. When a caller gives up, the attempt continues in the background.
    /// </summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time limit for calls, except for forwarded batches, which have their own deadline. It is extended while large batches are being transferred.
    /// </summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time for which a question to all peers waits for their answers.</summary>
    public TimeSpan AnswerTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time for which a client still waits for an answer after the deadline of a forwarded batch. After this time it closes the connection.
    /// </summary>
    public TimeSpan ForwardGrace { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The back-off after the first failed connection attempt. It doubles with each further attempt.</summary>
    public TimeSpan BackOffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum back-off between connection attempts.</summary>
    public TimeSpan BackOffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum number of connections from identified callers, and also of those in their handshake. <see cref="ConnectionPlaces"/> decides which
    /// connection is closed. A reader needs one connection. The limit has room for a second one, because a broken connection stays open for a while.
    /// </summary>
    public int ConnectionsMax { get; init; } = 64 + 2 * Limits.Production.ReadersMax;

    /// <summary>
    /// The maximum number of concurrent requests on a connection. When this number is reached, the server reads no further request until it has answered one.
    /// </summary>
    public int RequestsPerConnectionMax { get; init; } = 256;

    /// <summary>The maximum number of concurrent calls of a client. Further ones are refused.</summary>
    public int CallsMax { get; init; } = 1024;

    /// <summary>The maximum number of proposals that wait in a forwarder. Further ones are refused.</summary>
    public int ForwardsWaitingMax { get; init; } = 65_536;

    /// <summary>The maximum number of concurrent batches of a forwarder.</summary>
    public int ForwardBatchesInFlightMax { get; init; } = 4;
}

/// <summary>Calculates the time that a large change needs in addition to the usual time limits. The limits themselves are meant for small changes.</summary>
internal static class TransferTime
{
    // The additional time for each byte on a link with 1 MB/s. It covers the transfer to the leader, the transfers from there to both followers, and a
    // reserve.
    private const double SecondsPerByte = 4e-6;

    // Changes up to this size need no additional time.
    private const int SmallBytesMax = 64 << 10;

    /// <summary>Returns the additional time for a change of this size; zero for a small change.</summary>
    public static TimeSpan Of(long bytes) => bytes <= SmallBytesMax ? TimeSpan.Zero : TimeSpan.FromSeconds(bytes * SecondsPerByte);
}
