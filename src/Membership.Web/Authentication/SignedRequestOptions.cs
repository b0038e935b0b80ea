using Membership.Client;
using Microsoft.AspNetCore.Authentication;

namespace Membership.Web;

/// <summary>Options shared by the node signature and member certificate authentication schemes.</summary>
public abstract class SignedRequestOptions : AuthenticationSchemeOptions
{
    private protected SignedRequestOptions()
    {
    }

    /// <summary>
    /// The host names that nodes use for this service, such as <c>vpn.example.com</c>, optionally with a port. Requests signed for any other host are rejected,
    /// so another service cannot replay its requests here. An empty list accepts only loopback names.
    /// </summary>
    public IList<string> Hosts { get; } = [];

    /// <summary>The maximum request body size in bytes. Defaults to 1 MiB. The whole body is read before the route handler runs.</summary>
    public int BodyBytesMax { get; set; } = 1 << 20;

    /// <summary>
    /// Turns off replay protection for GET and HEAD requests. This makes them cheaper, but anyone who captures one can replay it and read the response until
    /// the signature is two minutes old. Defaults to false.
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

/// <summary>Configures the authentication scheme that verifies requests on a replica, against the node's current key.</summary>
public sealed class NodeSignatureOptions : SignedRequestOptions
{
    /// <summary>The name of the scheme.</summary>
    public const string Scheme = "NodeSignature";
}

/// <summary>Configures the authentication scheme that verifies membership certificates at a gateway.</summary>
public sealed class MemberCertificateOptions : SignedRequestOptions
{
    /// <summary>The name of the scheme.</summary>
    public const string Scheme = "MemberCertificate";

    /// <summary>
    /// The registry to fetch verification keys from, or null for the host's <see cref="IMembership"/>. The client may be anonymous, but must use TLS.
    /// </summary>
    public IMembership? Registry { get; set; }

    /// <summary>
    /// How long verification keys are cached, and therefore how long a revoked key may still work. It ranges from 10 s to one hour, and defaults to 5 minutes.
    /// </summary>
    public TimeSpan KeysRefreshInterval { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>How long an expired certificate is still accepted, to allow for clock skew. Defaults to 30 s, with a maximum of 5 minutes.</summary>
    public TimeSpan ClockSkew { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How many signatures this process keeps for replay protection, at least 16. Defaults to 1 048 576. One node may use up to 1/16 of them and one network
    /// 4/5, after which their requests are rejected.
    /// </summary>
    public int SignaturesMax { get; set; } = 1 << 20;

    /// <summary>
    /// Records a signature in a store shared by all gateway instances. The callback receives an id and its expiry time, and must atomically add the id or
    /// return false if it already exists. If null, a signature can be used once on each instance.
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
