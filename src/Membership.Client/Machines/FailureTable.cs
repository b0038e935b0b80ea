using System.Net;

namespace Membership.Client;

/// <summary>What a failed request tells a <see cref="MachineClient"/>.</summary>
[Flags]
internal enum Meaning
{
    None = 0,

    /// <summary>The same request would be rejected again.</summary>
    Lasting = 1,

    /// <summary>A host has sent the response, and not a proxy in front of it.</summary>
    FromHost = 1 << 1,

    /// <summary>The registry rejects the request, and would do so again.</summary>
    Denied = Lasting | FromHost,

    /// <summary>The machine is suspended or awaits approval. It keeps its short retries, because they renew its lease.</summary>
    Waiting = 1 << 2,

    /// <summary>On a stream: the node or its membership is gone. On a host's own route, the code may be about another node.</summary>
    EndsAccess = 1 << 3,

    /// <summary>On any route: the registry has no node with the key that signed.</summary>
    UnknownSigner = 1 << 4,

    /// <summary>The host sheds load. Moving on at once would only cost another busy host a handshake.</summary>
    Busy = 1 << 5,

    /// <summary>Something other than a host has reported success, such as a maintenance page or a captive portal.</summary>
    FalseSuccess = 1 << 6,

    /// <summary>A stream has broken. Proxies close streams routinely, so that says nothing about the address.</summary>
    Routine = 1 << 7,

    /// <summary>The next request on this connection would fail too.</summary>
    BadConnection = 1 << 8,

    /// <summary>Another address of the host's name may work, and the HTTP handler won't try it by itself.</summary>
    BadAddress = 1 << 9,

    BadPath = BadConnection | BadAddress,
}

/// <summary>Says what each failure means to a <see cref="MachineClient"/>. <see cref="MachineStage"/> says how its state changes as a result.</summary>
internal static class FailureTable
{
    private const string RetryDelayKey = "Retry-After";
    private const string WaitsKey = "Membership.Denied";
    private const string NodeKey = "Membership.Node";

    private static Meaning MeaningOf(Exception failure) => failure switch
    {
        // An error code that this release does not know may come from a gateway instead of a host.
        MembershipRequestException { Code: null } => Meaning.Lasting | Meaning.BadPath,
        MembershipRequestException { Code: { } code } => MeaningOf(code),

        // A response without a code is from a proxy, or from the host's own middleware.
        HttpRequestException { StatusCode: HttpStatusCode.Forbidden } => Meaning.Lasting | Meaning.BadPath,
        HttpRequestException { StatusCode: < HttpStatusCode.Ambiguous } => Meaning.FalseSuccess | Meaning.BadPath,
        HttpRequestException { StatusCode: not null } => Meaning.BadPath,
        HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => Meaning.BadPath,

        // The connection is closed, so it can't be used again. If it never opened, the handler has already tried the name's other addresses.
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError } => Meaning.None,
        HttpRequestException => Meaning.BadAddress,
        IOException => Meaning.Routine,

        // A timeout, or content that can't be parsed.
        _ => Meaning.BadPath,
    };

    private static Meaning MeaningOf(Code code) => code switch
    {
        Code.UnknownSigner or Code.StaleCredential => Meaning.Denied | Meaning.EndsAccess | Meaning.UnknownSigner,
        _ when PeerSource.EndsAccess(code) => Meaning.Denied | Meaning.EndsAccess,
        Code.Suspended or Code.ApprovalPending => Meaning.Denied | Meaning.Waiting,
        Code.WrongCluster => Meaning.Denied | Meaning.BadAddress,
        Code.Unavailable => Meaning.FromHost | Meaning.BadAddress,
        Code.Overloaded => Meaning.FromHost | Meaning.Busy,
        _ when code.Row() is { IsAboutClock: true } or { HttpStatus: 429 or >= 500 } => Meaning.FromHost,
        _ => Meaning.Denied,
    };

    extension(Exception failure)
    {
        /// <summary>The delay before the next attempt that a host or a proxy has asked for; null for none.</summary>
        public TimeSpan? RetryDelay
        {
            get => failure.Data[RetryDelayKey] as TimeSpan? ?? (failure as MembershipRequestException)?.RetryAfter;
            set => failure.Data[RetryDelayKey] = value;
        }

        /// <summary>The node that a rejection names: one that waits for approval, or one that has replaced the signer's key. Otherwise null.</summary>
        public NodeId? NamedNode
        {
            get => failure.Data[NodeKey] as NodeId?;
            set => failure.Data[NodeKey] = value;
        }

        /// <summary>True when only an admin or a new join key can end the rejection.</summary>
        public bool IsFinal => failure.Means(Meaning.Denied) && !failure.Means(Meaning.Waiting);

        /// <summary>
        /// True when a published value, or both the enrolment and the stream, were rejected for good, so that the next attempt can wait for minutes.
        /// </summary>
        public bool WaitsForAdmin
        {
            get => failure.Data[WaitsKey] is true;
            set => failure.Data[WaitsKey] = value;
        }

        public bool Means(Meaning all) => MeaningOf(failure).HasFlag(all);

        /// <summary>Returns true when another host would respond the same. A 401 or 404 can be one host's wrong clock, registry or routes.</summary>
        /// <param name="status">The response's status, which is 200 for an error within a stream; null without a response.</param>
        public bool IsSameAtEveryHost(HttpStatusCode? status) => failure.Means(Meaning.FromHost) && (int?)status is >= 400 and < 500 and not (401 or 404);
    }
}
