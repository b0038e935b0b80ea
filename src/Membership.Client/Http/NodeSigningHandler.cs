using System.Globalization;
using System.Security.Cryptography;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Signs the requests of an <see cref="HttpClient"/> with a node's key, as HTTP Message Signatures (RFC 9421) with a digest of the body.</summary>
/// <remarks>
/// A server accepts each signature once, so put a handler for retries outside of this one, and turn off the inner handler's <c>AllowAutoRedirect</c>. The
/// body is buffered. The signature does not hide the request or protect the response, so use TLS. Thread-safe.
/// </remarks>
public sealed class NodeSigningHandler : DelegatingHandler
{
    private const string Label = "node";

    private readonly NodeKey _key;

    /// <summary>Creates a handler for <c>AddHttpMessageHandler</c>, which sets the inner handler.</summary>
    /// <param name="key">The node's current key, which the caller disposes.</param>
    public NodeSigningHandler(NodeKey key) => _key = key ?? throw new ArgumentNullException(nameof(key));

    /// <summary>Creates a handler for the constructor of <see cref="HttpClient"/>.</summary>
    /// <param name="key">The node's current key, which the caller disposes.</param>
    /// <param name="innerHandler">Sends the requests, for example a <see cref="SocketsHttpHandler"/>.</param>
    public NodeSigningHandler(NodeKey key, HttpMessageHandler innerHandler)
        : this(key) => InnerHandler = innerHandler;

    /// <summary>Returns the node's current <see cref="IssuedCertificate.Token"/> for a request to a gateway; null for requests without one.</summary>
    public Func<string>? Certificate { get; init; }

    /// <summary>The clock for the time of each signature.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        await SignAsync(request, _key, cancellationToken).ConfigureAwait(false);
        return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the signature of a key, without sending the request.</summary>
    internal async Task SignAsync(HttpRequestMessage request, NodeKey key, CancellationToken cancel)
    {
        if (request.Content is { } content)
        {
            var body = await content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false);
            Set(request, SignatureBase.DigestHeader, $"sha-256=:{Convert.ToBase64String(SHA256.HashData(body))}:");
        }

        if (Certificate is not null) Set(request, SignatureBase.CertificateHeader, Certificate());
        Sign(request, key);
    }

    /// <summary>Rejects a synchronous request, which would otherwise leave without a signature.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{nameof(NodeSigningHandler)} signs only asynchronous requests. Call SendAsync.");

    private void Sign(HttpRequestMessage request, NodeKey key)
    {
        var uri = request.RequestUri is { IsAbsoluteUri: true } absolute ? absolute : throw new InvalidOperationException("The request needs an absolute address.");
        var host = request.Headers.Host ?? FormattableString.Invariant($"{(uri.HostNameType == UriHostNameType.Dns ? uri.IdnHost : uri.Host)}:{uri.Port}");
        List<(string Name, string Value)> components =
        [
            ("@method", request.Method.Method), ("@authority", SignatureBase.AuthorityOf(host, uri.Scheme)), ("@path", uri.AbsolutePath),
            ("@query", uri.Query is "" ? "?" : uri.Query),
        ];
        foreach (var name in SignatureBase.Headers)
        {
            if (request.Headers.NonValidated.TryGetValues(name, out var values) || request.Content?.Headers.NonValidated.TryGetValues(name, out values) is true)
                components.Add((name, values.ToString().Trim()));
        }

        // The nonce distinguishes equal requests of the same second.
        var (names, nonce) = (string.Join(' ', components.Select(static part => $"\"{part.Name}\"")), RandomNumberGenerator.GetHexString(32, lowercase: true));
        var parameters = string.Create(
            CultureInfo.InvariantCulture,
            $"({names});created={Time.GetUtcNow().ToUnixTimeSeconds()};nonce=\"{nonce}\";keyid=\"{key.PublicKey}\";alg=\"ed25519\"");
        Set(request, SignatureBase.InputHeader, $"{Label}={parameters}");
        Set(request, SignatureBase.SignatureHeader, $"{Label}=:{Convert.ToBase64String(key.Sign(SignatureBase.Of(components, parameters)))}:");
    }

    // A retry passes the same message again.
    private static void Set(HttpRequestMessage request, string name, string value)
    {
        request.Headers.Remove(name);
        request.Headers.Add(name, value);
    }
}
