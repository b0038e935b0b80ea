using Membership.Client;
using Microsoft.AspNetCore.Authentication;

namespace Membership.Web;

/// <summary>The options of both schemes for signed requests.</summary>
public abstract class SignedRequestOptions : AuthenticationSchemeOptions
{
    private protected SignedRequestOptions()
    {
    }

    /// <summary>
    /// The names under which nodes reach this service, such as <c>vpn.example.com</c>, each with or without a port. A request for another host is refused,
    /// so that another service cannot pass on the requests that it receives. While the list is empty, only the names of loopback are accepted.
    /// </summary>
    public IList<string> Hosts { get; } = [];

    /// <summary>The size of the largest body, by default 1 MiB. The whole body is read before the route runs.</summary>
    public int BodyBytesMax { get; set; } = 1 << 20;

    /// <summary>
    /// True accepts the signature of a GET or HEAD request again, until it is two minutes old. Such requests are then cheaper, but a party that has recorded
    /// one can read its answer, too. Default false.
    /// </summary>
    public bool AllowReplayedReads { get; set; }

    /// <inheritdoc/>
    public override void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BodyBytesMax);
        if (Hosts.Any(host => string.IsNullOrEmpty(host) || host.AsSpan().ContainsAny("*/; ")))
            throw new ArgumentException("Each entry of Hosts is one name or address, such as vpn.example.com, without a scheme or a wildcard.");
    }
}

/// <summary>The options of the scheme that checks the current key of a node at a replica.</summary>
public sealed class NodeSignatureOptions : SignedRequestOptions
{
    /// <summary>The name of the scheme.</summary>
    public const string Scheme = "NodeSignature";
}

/// <summary>The options of the scheme that checks certificates of membership at a gateway.</summary>
public sealed class MemberCertificateOptions : SignedRequestOptions
{
    /// <summary>The name of the scheme.</summary>
    public const string Scheme = "MemberCertificate";

    /// <summary>The registry that publishes the keys; null for the host's <see cref="IMembership"/>. An anonymous client is enough, but it needs TLS.</summary>
    public IMembership? Registry { get; set; }

    /// <summary>The age at which the keys are fetched again, from 10 s to an hour; default 5 minutes. A revoked key works for this long.</summary>
    public TimeSpan KeysRefreshInterval { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>The time for which a certificate is accepted after its expiry, because clocks differ. It is at most 5 minutes; default 30 s.</summary>
    public TimeSpan ClockSkew { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of signatures that this process remembers, at least 16; default 1 048 576. One node can have a sixteenth of them, and one network
    /// four fifths. Further requests are refused.
    /// </summary>
    public int SignaturesMax { get; set; } = 1 << 20;

    /// <summary>
    /// Records a signature in a store that all instances of the gateway share. It gets an id and the time until which to keep it, and atomically returns
    /// false if the id is there already. With null, each instance accepts a signature once.
    /// </summary>
    public Func<string, DateTimeOffset, CancellationToken, ValueTask<bool>>? TryRecordSignature { get; set; }

    /// <inheritdoc/>
    public override void Validate()
    {
        base.Validate();
        ArgumentOutOfRangeException.ThrowIfLessThan(KeysRefreshInterval, TimeSpan.FromSeconds(10));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(KeysRefreshInterval, TimeSpan.FromHours(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(ClockSkew, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ClockSkew, TimeSpan.FromMinutes(5));
        ArgumentOutOfRangeException.ThrowIfLessThan(SignaturesMax, 16);
    }
}
