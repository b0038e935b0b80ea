using System.Net;
using System.Security.Cryptography.X509Certificates;
using Membership.Protocol.Frames;
using Membership.Replication;
using Membership.Replication.Certificates;

namespace Membership.Registry.Wire;

/// <summary>The address and the limits of the endpoint for clients.</summary>
/// <remarks>Source of the defaults: reference/limits.md. Immutable.</remarks>
public sealed record WireOptions
{
    internal const int UsualWorkBurst = 40_000;

    private const int UsualMutationsPerSecond = 60;
    private const int UsualMutationsBurst = 600;

    /// <summary>Creates options whose default limits follow the memory and the open files that this process may use.</summary>
    public WireOptions()
        : this(ProcessResources.Own)
    {
    }

    internal WireOptions(ProcessResources process)
    {
        // The other files are for the runtime, the data folder and the other replicas.
        var files = Math.Max(process.OpenFiles / 2, process.OpenFiles - 1024);
        ConnectionsMax = (int)Math.Clamp(Math.Min(process.HeapBytes / (128 << 10), files), 16, 10_000);
        ConnectionsPerSourceMax = ConnectionsMax / 2;
        InFlightPerSourceMax = (int)Math.Clamp(process.HeapBytes / (32 << 10), 1024, 65_536);
        UnansweredBytesMax = Math.Min(process.BufferBytes, 256L << 20);
    }

    /// <summary>The address to listen on. Port 0 chooses a free port, which <c>RegistryServer.EndPoint</c> returns.</summary>
    public required IPEndPoint EndPoint { get; init; }

    /// <summary>
    /// The address for clients as <c>host:port</c>, when it differs from <see cref="EndPoint"/>: for example behind address translation, or to match the name
    /// in the certificate. Other replicas send this address to their clients, which connect to it when their own replica fails. Null to use
    /// <see cref="EndPoint"/>. When the endpoint listens on all addresses of the machine, clients receive the address at which the other replicas reach this
    /// replica.
    /// </summary>
    public string? ClientAddress { get; init; }

    /// <summary>
    /// The certificate with its private key. The endpoint then accepts only TLS 1.2 and 1.3. Null for no TLS, unless <see cref="CertificateFiles"/> is set.
    /// </summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The certificate in files, with the intermediate certificates. The files are read again after each change.</summary>
    public CertificateFiles? CertificateFiles { get; init; }

    /// <summary>True when the endpoint uses TLS.</summary>
    internal bool HasTls => Certificate is not null || CertificateFiles is not null;

    /// <summary>
    /// The largest number of connections, 1 or more. At this number, the replica makes room for a new client: it closes the oldest connection that has shown no
    /// credential, or that exceeds its caller's share. It does so only if that connection is older than <see cref="StallTimeout"/>, or if its source has more
    /// connections than the source of the new client. Otherwise the new client receives <see cref="Code.Overloaded"/> and is disconnected.
    /// </summary>
    public int ConnectionsMax { get; init; }

    /// <summary>
    /// The largest number of connections from one source, 1 or more. A source is an IPv4 address or an IPv6 network of 64 bits. A further client
    /// is treated as at <see cref="ConnectionsMax"/>.
    /// </summary>
    public int ConnectionsPerSourceMax { get; init; }

    /// <summary>
    /// The largest number of unanswered requests from one source, 1 or more. A request counts until its answer is sent. The answer to a further request is
    /// <see cref="Code.Overloaded"/>. A stream over HTTP does not count.
    /// </summary>
    public int InFlightPerSourceMax { get; init; }

    /// <summary>
    /// The number of signatures and tokens of one source that may fail at this replica, at once and then in each minute, 1 to 60 million. Beyond this rate, the
    /// replica checks only 100 tokens a second from this source for ten minutes. An admin token is not delayed if it was the last valid token on the same
    /// connection. A join token or a join key always waits for its check.
    /// </summary>
    public int FailedCredentialsPerMinute { get; init; } = 1_000;

    /// <summary>
    /// The largest number of unanswered requests of one TCP connection, 1 or more. At this number, the endpoint reads no further request until an answer is
    /// sent. Over HTTP, the web server limits the requests of a connection.
    /// </summary>
    public int InFlightMax { get; init; } = 64;

    /// <summary>
    /// The largest memory in bytes for requests and answers of all clients, 1 or more. A frame counts from its first byte until its answer is sent.
    /// Connections without a valid credential may use half of it, and an eighth is left to admins.
    /// Even when this memory is used up, a connection without other unanswered requests may send a request of up to 4 KiB. An answer of up to 4 KiB is always
    /// sent.
    /// </summary>
    public long UnansweredBytesMax { get; init; }

    /// <summary>The largest frame in bytes on a connection that has shown a valid credential, 1 to <c>Frame.BytesMax</c> (4 MiB).</summary>
    public int FrameBytesMax { get; init; } = Frame.BytesMax;

    /// <summary>The largest frame in bytes on a connection that has not shown a valid credential yet, 1 to <see cref="FrameBytesMax"/>.</summary>
    public int AnonymousFrameBytesMax { get; init; } = Frame.AnonymousBytesMax;

    /// <summary>The average number of mutations that a node may send in a second, over all its connections to this replica. 1 to 10 million.</summary>
    public int NodeMutationsPerSecond { get; init; } = UsualMutationsPerSecond;

    /// <summary>The number of mutations that a node may send at once after a pause, 1 or more.</summary>
    public int NodeMutationsBurst { get; init; } = UsualMutationsBurst;

    /// <summary>
    /// The average units of work that a node or a network's admin token may cause in a second, over all replicas, 1 or more. A unit is one step, one changed
    /// record or 1 KiB. Rejected transactions and dry runs count, too. If you raise <see cref="NodeMutationsPerSecond"/> above its default, this limit rises by
    /// four times the difference.
    /// </summary>
    public int CallerWorkPerSecond { get; init; } = 125;

    /// <summary>
    /// The units of work that a node or a network's admin token may cause at once after a pause, 1 or more. If you raise <see cref="NodeMutationsBurst"/> above
    /// its default, this limit rises by four times the difference. A caller may also add only 4 096 audit records at once. If the limit of work is above
    /// 40 000, this number rises in proportion: 80 000 allows 8 192 records.
    /// </summary>
    public int CallerWorkBurst { get; init; } = UsualWorkBurst;

    /// <summary>
    /// The time after which an idle connection is closed. A connection is idle while it receives no complete frame and has no pending answer.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The time after which a connection is aborted because its client does not read an answer.</summary>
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
