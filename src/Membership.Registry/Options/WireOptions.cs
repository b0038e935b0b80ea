using System.Net;
using System.Security.Cryptography.X509Certificates;
using Membership.Protocol.Frames;
using Membership.Replication;
using Membership.Replication.Certificates;

namespace Membership.Registry.Wire;

/// <summary>Configures the client endpoint's address, TLS and limits.</summary>
/// <remarks>Source of the defaults: reference/limits.md. Immutable.</remarks>
public sealed record WireOptions
{
    internal const int UsualWorkBurst = 40_000;

    private const int UsualMutationsPerSecond = 60;
    private const int UsualMutationsBurst = 600;

    /// <summary>Creates options with default limits scaled to this process's memory and open file limits.</summary>
    public WireOptions()
        : this(ProcessResources.Own)
    {
    }

    internal WireOptions(ProcessResources process)
    {
        // The other files are for the runtime, the data folder and the other replicas.
        var files = Math.Max(process.OpenFiles / 2, process.OpenFiles - 1024);
        ConnectionsMax = (int)Math.Clamp(Math.Min(process.HeapBytes / (128 << 10), files), 16, 1_000_000);
        ConnectionsPerSourceMax = ConnectionsMax / 2;
        InFlightPerSourceMax = (int)Math.Clamp(process.HeapBytes / (32 << 10), 1024, 65_536);
        UnansweredBytesMax = Math.Min(process.BufferBytes, 256L << 20);
    }

    /// <summary>The listen address. Use port 0 to pick a free port, and read it from <c>RegistryServer.EndPoint</c>.</summary>
    public required IPEndPoint EndPoint { get; init; }

    /// <summary>
    /// The <c>host:port</c> that other replicas advertise to their clients for failover to this one. Set it behind NAT, or to match the name in the
    /// certificate. If null, <see cref="EndPoint"/> is advertised, with a wildcard address replaced by the address that other replicas use for this one.
    /// </summary>
    public string? ClientAddress { get; init; }

    /// <summary>
    /// The server certificate, including its private key. With a certificate, the endpoint accepts only TLS 1.2 and 1.3. TLS is off if both this and
    /// <see cref="CertificateFiles"/> are null.
    /// </summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Loads the server certificate and its intermediates from files, and reloads them when they change.</summary>
    public CertificateFiles? CertificateFiles { get; init; }

    /// <summary>True when the endpoint uses TLS.</summary>
    internal bool HasTls => Certificate is not null || CertificateFiles is not null;

    /// <summary>
    /// The maximum number of connections, at least 1. At the limit, a new client evicts the oldest connection that is unauthenticated or exceeds its caller's
    /// share. That connection must be older than <see cref="StallTimeout"/>, or come from a source with more connections than the new client's. Otherwise, the
    /// new client gets <see cref="Code.Overloaded"/> and is disconnected.
    /// </summary>
    public int ConnectionsMax { get; init; }

    /// <summary>
    /// The maximum number of connections per source (an IPv4 address or IPv6 /64 network), at least 1. It is enforced in the same way as
    /// <see cref="ConnectionsMax"/>.
    /// </summary>
    public int ConnectionsPerSourceMax { get; init; }

    /// <summary>
    /// The maximum number of in-flight requests per source, at least 1. Additional requests get <see cref="Code.Overloaded"/>. A request is in flight until its
    /// response is sent, and HTTP streams do not count.
    /// </summary>
    public int InFlightPerSourceMax { get; init; }

    /// <summary>
    /// The per-minute rate and burst size for invalid signatures and tokens from one source at this replica, from 1 to 60 million. A source that exceeds it is
    /// throttled to 100 token checks per second for ten minutes. An admin token skips the wait if it was the last valid token on its connection, but join
    /// tokens and join keys never do.
    /// </summary>
    public int FailedCredentialsPerMinute { get; init; } = 1_000;

    /// <summary>
    /// The maximum number of in-flight requests per TCP connection, at least 1. At the limit, the endpoint stops reading from the connection until it has sent
    /// a response. For HTTP, the web server's limits apply instead.
    /// </summary>
    public int InFlightMax { get; init; } = 64;

    /// <summary>
    /// The memory budget in bytes for all request and response buffers, at least 1. A frame counts from its first byte until its response is sent.
    /// Unauthenticated connections may use half of the budget, and an eighth is reserved for admins. When it is exhausted, responses up to 4 KiB still pass, as
    /// does a request of that size on a connection with nothing else in flight.
    /// </summary>
    public long UnansweredBytesMax { get; init; }

    /// <summary>The maximum frame size in bytes once a connection has presented a valid credential, from 1 to <c>Frame.BytesMax</c> (4 MiB).</summary>
    public int FrameBytesMax { get; init; } = Frame.BytesMax;

    /// <summary>The maximum frame size in bytes until a connection presents a valid credential, from 1 to <see cref="FrameBytesMax"/>.</summary>
    public int AnonymousFrameBytesMax { get; init; } = Frame.AnonymousBytesMax;

    /// <summary>The sustained writes per second allowed for a node, across all its connections to this replica, from 1 to 10 million.</summary>
    public int NodeMutationsPerSecond { get; init; } = UsualMutationsPerSecond;

    /// <summary>The number of writes that a node may send in a burst, at least 1.</summary>
    public int NodeMutationsBurst { get; init; } = UsualMutationsBurst;

    /// <summary>
    /// The sustained work units per second allowed for a node or network admin token across the cluster, at least 1. A unit is one step, one changed record or
    /// 1 KiB, and rejected transactions and dry runs are charged too. Raising <see cref="NodeMutationsPerSecond"/> above its default adds four units per extra
    /// write.
    /// </summary>
    public int CallerWorkPerSecond { get; init; } = 125;

    /// <summary>
    /// The work units that a node or network admin token may use in a burst, at least 1. Raising <see cref="NodeMutationsBurst"/> above its default adds four
    /// units per extra write. A burst is also limited to 4 096 audit records, which scales up once the work limit exceeds 40 000. For example, 80 000 allows
    /// 8 192 records.
    /// </summary>
    public int CallerWorkBurst { get; init; } = UsualWorkBurst;

    /// <summary>How long a connection stays open with no complete frame received and no response pending.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a client may leave a response unread before its connection is aborted.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Validates the options.</summary>
    /// <exception cref="ArgumentException">An option is invalid. The message names each invalid option and describes valid values.</exception>
    internal void Validate()
    {
        var problems = OptionRules.FindProblems(this).ToArray();
        if (problems.Length > 0) throw new ArgumentException(string.Join(' ', problems));
    }

    /// <summary>Returns the limits of work in force. A host that has raised the limits of nodes keeps what it has allowed.</summary>
    internal (int PerSecond, int Burst) GetWorkLimits()
    {
        return (Add(CallerWorkPerSecond, NodeMutationsPerSecond - UsualMutationsPerSecond), Add(CallerWorkBurst, NodeMutationsBurst - UsualMutationsBurst));

        static int Add(int units, int mutations) => (int)Math.Min(units + (4L * Math.Max(0, mutations)), int.MaxValue);
    }
}
