using System.Net;
using Membership.Protocol.Commands;
using Membership.Registry.Admission;
using Membership.Registry.Requests;

namespace Membership.Registry;

/// <summary>The origin of a request.</summary>
/// <param name="Address">
/// The client's address, by which the rate limits apply. Null for a caller within the process, which counts as loopback and has no rate limits.
/// </param>
/// <param name="IsEncrypted">True when the connection uses TLS.</param>
public sealed record RequestSource(IPAddress? Address, bool IsEncrypted)
{
    /// <summary>A caller within the process.</summary>
    public static RequestSource InProcess { get; } = new(null, IsEncrypted: false);

    /// <summary>The budgets of a further port, whose options differ from those of the handlers; null for every other source.</summary>
    internal Budgets? BudgetsOfPort { get; init; }

    /// <summary>True for a request at the host's own endpoint, if <see cref="RegistryOptions.LimitOwnEndpoint"/> is off.</summary>
    internal bool IsLimitedByHost { get; init; }

    /// <summary>The history of the connection; null for a request that the host passes to the handlers.</summary>
    internal ConnectionHistory? History { get; init; }

    /// <summary>The connection's part in the connection limits; null if it is not counted.</summary>
    internal SourceLease? Lease { get; init; }

    /// <summary>Cancelled when a TCP client closes its side of the connection.</summary>
    internal CancellationToken Closed { get; init; }

    /// <summary>The order among the requests of this source.</summary>
    internal RequestOrder Order { get; init; } = RequestOrder.None;

    /// <summary>The remembered signer; null unless the request came over a TLS connection of the wire protocol.</summary>
    internal ConnectionSigner? Signer { get; init; }

    /// <summary>Sends a response that is not the last one to its request. Null when each request has exactly one response.</summary>
    internal Func<ReadOnlyMemory<byte>, ValueTask>? SendPage { get; init; }

    /// <summary>The host's JSON for the peers in a stream; null for that of the protocol.</summary>
    internal PeerRendering? Rendering { get; init; }

    /// <summary>The conditions under which a host's route has admitted the request. A stream checks them before each page.</summary>
    internal IReadOnlyList<MemberCondition> Conditions { get; init; } = [];

    /// <summary>Called when the request is admitted as a stream, so that it stops counting as an in-flight request; null for no call.</summary>
    internal Action? OnStream { get; init; }

    /// <summary>True when no third party can have read the request on its way.</summary>
    internal bool IsPrivate => IsEncrypted || Address is null || IPAddress.IsLoopback(Address);

    /// <summary>Returns true when tokens and join keys are accepted from this source.</summary>
    internal bool MayCarrySecrets(RegistryOptions options) => IsPrivate || options.InsecurePlaintext;
}
